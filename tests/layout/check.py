#!/usr/bin/env python3
"""Checks that source folders are layers, in the order of ARCHITECTURE.md.

    check.py [TREE]...          generator, plugin and diagnosis, if not told otherwise

ARCHITECTURE.md or the tree's own README.md has a table for each tree, below a heading that names it (`generator/`). The
first column names its folders, and the files beside them, in order. A file may include and use what is in its own folder
and in those above it; files may not depend on each other in a circle of any length, where X.c and X.h are one file; and
every file must be in one of the folders.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: quick

import collections
import os
import pathlib
import re
import sys
import tempfile

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import kafkatest

Need = collections.namedtuple('Need', 'path line what needed')     # "emit/emit.c", 12, 'includes …', "emit/part.h"

COMMENT_OR_TEXT = re.compile(r'/\*.*?\*/|//[^\n]*|"(?:\\.|[^"\\\n])*"', re.S)
INCLUDE = re.compile(r'^\s*#\s*include\s+"([^"]+)"', re.M)
FUNCTION = re.compile(r'^([^\n{};()]*)\n([a-z_]\w*)\(', re.M)          # the type has a line of its own
VARIABLE = re.compile(r'^((?:\w+[ *]+)+)([a-z_]\w*)(?:\[[^]\n]*\])*(?: =|;)', re.M)
BODY = re.compile(r'^\{$.*?^\}$', re.M | re.S)


def without_comments(text):
    """The code alone; every line stays where it is."""
    return COMMENT_OR_TEXT.sub(lambda match: re.sub(r'[^\n]', ' ', match[0]), text)


def line_of(text, position):
    return text.count('\n', 0, position) + 1


def layers(architecture, tree):
    """The first column of the tree's table: "model/", "main.c"."""
    section = re.search(r'^#[^\n]*`%s/`[^\n]*\n(.*?)(?=^#|\Z)' % re.escape(tree), architecture, re.M | re.S)
    return re.findall(r'^\| `([^`]+)` *\|', section[1], re.M) if section else []


class Tree:
    def __init__(self, root, name):
        self.name = name
        self.texts = {str(path.relative_to(root / name)): path.read_text()
                      for path in sorted((root / name).rglob('*.[ch]'))}
        self.code = {path: without_comments(text) for path, text in self.texts.items()}
        self.includes = {path: list(self.find_includes(path)) for path in self.texts}
        self.needs = collections.defaultdict(dict)              # module -> module that it needs -> Need
        for path in self.texts:
            self.add_includes(path)
            self.add_uses(path)

    def find_includes(self, path):
        """(included path, line) of all that is in this tree; generated headers are not."""
        for match in INCLUDE.finditer(self.texts[path]):
            for place in (os.path.join(os.path.dirname(path), match[1]), match[1].removeprefix(self.name + '/')):
                if os.path.normpath(place) in self.texts:
                    yield os.path.normpath(place), line_of(self.texts[path], match.start(1))
                    break

    def reachable_headers(self, path):
        found, waiting = set(), [path]
        while waiting:
            for included, _ in self.includes[waiting.pop()]:
                if included not in found:
                    found.add(included)
                    waiting.append(included)
        return found

    def add_need(self, path, needed, line, what):
        module, other = os.path.splitext(path)[0], os.path.splitext(needed)[0]
        if module != other:
            self.needs[module].setdefault(other, Need(path, line, what, needed))

    def add_includes(self, path):
        for included, line in self.includes[path]:
            self.add_need(path, included, line, 'includes "%s"' % included)

    def definitions(self):
        """Name -> the .c file that defines this function or variable for others."""
        if not hasattr(self, 'defined'):
            self.defined = {match[2]: path for path, code in self.code.items() if path.endswith('.c')
                            for pattern in (FUNCTION, VARIABLE) for match in pattern.finditer(code)
                            if not re.search(r'\b(static|extern|typedef|return)\b', match[1])}
        return self.defined

    def add_uses(self, path):
        """What a header declares may be defined in another file than the one it is named after."""
        declared = {name for header in {path, *self.reachable_headers(path)} if header.endswith('.h')
                    for name in re.findall(r'\b[a-z_]\w*\b', self.code[header])}
        code = self.code[path]
        for start, part in [(0, code)] if path.endswith('.c') else [(m.start(), m[0]) for m in BODY.finditer(code)]:
            for match in re.finditer(r'(?<![.\w])(?<!->)[a-z_]\w*\b', part):
                if match[0] in declared and match[0] in self.definitions():
                    self.add_need(path, self.defined[match[0]], line_of(code, start + match.start()),
                                  'uses %s of %s' % (match[0], self.defined[match[0]]))

    def faults(self, order):
        """What is wrong, each with its file and line."""
        rank = {name: number for number, name in enumerate(order)}

        def layer(path):
            return os.path.dirname(path) + '/' if os.path.dirname(path) else os.path.splitext(path)[0] + '.c'

        for path in self.texts:
            if layer(path) not in rank:
                yield '%s/%s:1: in none of the folders that are listed for %s/' % (self.name, path, self.name)
        for needs in self.needs.values():
            for need in needs.values():
                here, there = layer(need.path), layer(need.needed)
                if here in rank and there in rank and rank[there] > rank[here]:
                    yield '%s/%s:%d: %s, but %s comes after %s in the table of layers' % (
                        self.name, need.path, need.line, need.what, there, here)
        for circle in self.circles():
            yield 'files that need each other:\n' + '\n'.join(
                '    %s/%s:%d: %s' % (self.name, need.path, need.line, need.what) for need in circle)

    def circles(self):
        """Lists of Needs, each leading to the file of the next one and the last one to the first."""
        left = {module: dict(needs) for module, needs in self.needs.items()}
        while True:
            ends = [module for module, needs in left.items() if not any(other in left for other in needs)]
            for module in ends:
                del left[module]
            if ends:
                continue
            if not left:
                return
            # Everything left leads on to something left: following that must come back.
            way = [next(iter(left))]
            while way.count(way[-1]) < 2:
                way.append(next(other for other in left[way[-1]] if other in left))
            way = way[way.index(way[-1]):]
            yield [left[module][other] for module, other in zip(way, way[1:])]
            del left[way[0]][way[1]]


def faults_of(root, tree):
    pages = [root / 'ARCHITECTURE.md', root / tree / 'README.md']
    order = layers(''.join(page.read_text() for page in pages if page.exists()), tree)
    return list(Tree(root, tree).faults(order)) if order else ['ARCHITECTURE.md has no table for %s/' % tree]


# A tree without a fault, and what makes one of it.
SOUND = {
    'ARCHITECTURE.md': '# T\n| `x/` | |\n## Of `t/`\n| folder | |\n|---|---|\n| `low/` | |\n| `high/` | |\n| `main.c` | |\n',
    't/low/a.h': 'int a(void);\nextern int size;\n',
    't/low/a.c': '#include "a.h"\n\nint size = 1;\n\nint\na(void)\n{\n    return size; /* b() */\n}\n',
    't/high/b.h': '#include "low/a.h"\n\nint b(void);\nint c(void);\n',
    't/high/b.c': '#include "b.h"\n\nint\nb(void)\n{\n    return a() + c();\n}\n',
    't/high/c.c': '#include "generated.h"\n\nint\nc(void)\n{\n    return 1;\n}\n',
    't/main.c': '#include "high/b.h"\n\nint\nmain(void)\n{\n    return b();\n}\n',
}
FAULTS = {
    'an include the wrong way': (
        {'t/low/a.c': '#include "a.h"\n#include "high/b.h"\n'}, 't/low/a.c:2: includes "high/b.h", but high/'),
    'a use the wrong way': (
        {'t/low/a.c': '#include "a.h"\n\nint\na(void)\n{\n    return c();\n}\n', 't/low/a.h': 'int a(void);\nint c(void);\n'},
        't/low/a.c:6: uses c of high/c.c, but high/'),
    'a circle of includes': (
        {'t/low/a.h': '#include "d.h"\n', 't/low/d.h': '#include "a.h"\n'}, 't/low/d.h:1: includes "low/a.h"'),
    'a circle of uses': (
        {'t/high/c.c': '#include "b.h"\n\nint\nc(void)\n{\n    return b();\n}\n'}, 't/high/b.c:6: uses c of high/c.c'),
    'a circle of three files through an inline function': (
        {'t/low/d.h': 'int f(void);\n\nstatic inline int\nd(void)\n{\n    return f();\n}\n',
         't/low/e.h': '#include "d.h"\n', 't/low/f.c': '#include "e.h"\n\nint\nf(void)\n{\n    return 1;\n}\n'},
        't/low/d.h:6: uses f of low/f.c'),
    'a circle of nine files': (
        {'t/low/%d.h' % i: '#include "%d.h"\n' % ((i + 1) % 9) for i in range(9)}, 't/low/8.h:1: includes "low/0.h"'),
    'an include the wrong way that names the tree': (
        {'t/low/a.c': '#include "a.h"\n#include "t/high/b.h"\n'}, 't/low/a.c:2: includes "high/b.h", but high/'),
    'a file in no known folder': ({'t/new/d.c': ''}, 't/new/d.c:1: in none'),
    'a file beside the folders': ({'t/d.c': ''}, 't/d.c:1: in none'),
}


def test_itself(report):
    for name, (changes, expected) in [('no fault', ({}, None)), *FAULTS.items()]:
        with tempfile.TemporaryDirectory() as folder:
            for path, text in {**SOUND, **changes}.items():
                file = pathlib.Path(folder, path)
                file.parent.mkdir(parents=True, exist_ok=True)
                file.write_text(text)
            found = '\n'.join(faults_of(pathlib.Path(folder), 't'))
        report.check(expected in found if expected else not found, 'of %s this test says "%s"' % (name, found))


def main():
    report = kafkatest.Report()
    test_itself(report)
    for tree in sys.argv[1:] or ('generator', 'plugin', 'diagnosis'):
        faults = faults_of(pathlib.Path(kafkatest.ROOT), tree)
        report.check(not faults, '\n'.join(faults))
    report.end()


if __name__ == '__main__':
    main()
