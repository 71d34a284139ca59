"""Every file compiles without the precompiled header, which would hide a missing include.

The header changes nothing from the line on at which a file includes it anyway. Most files have the same lines before
that one, so only one file is compiled for each such beginning.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: quick

import functools
import os
import re
import shlex
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

import compilations
import kafkatest

ROOT = Path(kafkatest.ROOT)
PRECOMPILED = '#include <epan/packet.h>'
COMMENT = re.compile(r'/\*.*?\*/', re.DOTALL)
GUARD = re.compile(r'\A\s*#ifndef (\w+)\n(#define \1\n.*)#endif\s*\Z', re.DOTALL)


@functools.cache
def lines_of(path):
    text = GUARD.sub(r'\2', COMMENT.sub('', path.read_text('utf-8')))
    return [line.strip() for line in text.splitlines() if line.strip()]


def expanded(path, folders, seen):
    """Yield the lines of a file, with the lines of the project's headers in place of their includes."""
    seen.add(path)
    for line in lines_of(path):
        include = re.fullmatch(r'#include "(.*)"', line)
        places = [Path(folder, include[1]) for folder in (path.parent, *folders)] if include else []
        header = next((place.resolve() for place in places if place.exists()), None)
        if not header:
            yield line
        elif header not in seen:
            yield from expanded(header, folders, seen)


def beginning(entry):
    """The lines that come before the precompiled header. Returns the file's name if it may never include that."""
    folders = [word[2:] for word in shlex.split(entry['command']) if word.startswith('-I')]
    lines, conditions = [], 0
    for line in expanded(Path(entry['file']), folders, set()):
        conditions += bool(re.match(r'#\s*if', line)) - bool(re.match(r'#\s*endif', line))
        if line == PRECOMPILED and conditions == 0:
            return tuple(line for line in lines if not re.fullmatch(r'#define \w+_H', line))
        lines.append(line)
    return entry['file']


def errors_of(entry):
    command = [*shlex.split(entry['command']), '-fsyntax-only']
    run = subprocess.run(command, cwd=entry['directory'], env=kafkatest.ENVIRONMENT, capture_output=True, text=True)
    return run.stderr if run.returncode else ''


def errors(entries):
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        return ''.join(pool.map(errors_of, {beginning(entry): entry for entry in entries}.values()))


@pytest.fixture(scope='module')
def entries(build_dir):
    """The commands of the hand-written files in the plugin's library."""
    return [
        entry
        for entry in compilations.without_precompiled_header(build_dir)
        if 'kafka-written.dir' in entry['command']
        and any(Path(entry['file']).resolve().is_relative_to(ROOT / folder) for folder in ('plugin', 'diagnosis'))
    ]


def test_no_include_is_missing(entries):
    assert len(entries) > 300
    if text := errors(entries):
        pytest.fail(text, pytrace=False)


def test_no_other_header_is_precompiled(build_dir):
    """beginning() knows only this one."""
    for header in build_dir.glob('plugin/CMakeFiles/*/cmake_pch.h'):
        assert re.findall(r'#include .*', header.read_text('utf-8')) == [PRECOMPILED]


USE = 'tvbuff_t *kafka_bytes(void);'


@pytest.mark.parametrize(
    'text',
    [
        USE,
        f'{USE}\n{PRECOMPILED}',
        f'#include "incomplete.h"\n{PRECOMPILED}',
        f'#ifdef _WIN32\n{PRECOMPILED}\n#endif\n{USE}',
    ],
    ids=['missing', 'too late', 'missing in a header', 'only on another system'],
)
def test_a_missing_include_is_found_among_correct_files(entries, tmp_path, text):
    (tmp_path / 'incomplete.h').write_text(f'#ifndef INCOMPLETE_H\n#define INCOMPLETE_H\n{USE}\n#endif\n')
    correct, model, planted = f'{PRECOMPILED}\n{USE}', entries[0], []
    for name, content in ('first.c', correct), ('faulty.c', text), ('last.c', correct):
        (path := tmp_path / name).write_text(content + '\n')
        words = [str(path) if word == model['file'] else word for word in shlex.split(model['command'])]
        planted.append(model | {'file': str(path), 'command': shlex.join(words)})
    found = errors(planted)
    assert 'faulty.c' in found and 'tvbuff_t' in found and 'first.c' not in found
