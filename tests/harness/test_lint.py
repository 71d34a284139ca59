"""scripts/lint reports a planted fault for each linter, in a small project of its own.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

import kafkatest

UNTYPED = 'def double(value):\n    return 2 * value\n'
FAULTS = {
    'format.c': ('int  value;\n', 'clang-format-violations'),
    'null.c': ('int\nget(void)\n{\n    int *p = 0;\n    return *p;\n}\n', 'core.NullDereference'),
    'alone.h': ('static inline int\nsame(int a)\n{\n    return a == a;\n}\n', 'misc-redundant-expression'),
    'paired.h': ('static inline int\nsame(int a)\n{\n    return a == a;\n}\n', 'misc-redundant-expression'),
    'tests/unused.py': ('import os\n', 'F401'),
    'tests/format.py': ('value=1\n', '+++'),
    'python/untyped.py': (UNTYPED, 'no-untyped-def'),
    'unquoted': ('#!/bin/sh\necho $1\n', 'SC2086'),
}


@pytest.fixture
def lint(tmp_path, build_dir, require_tool):
    for tool in ('clang-format-19', 'clang-tidy-19', 'shellcheck'):
        require_tool(tool)
    for folder in ('scripts', 'build', 'python', 'tests'):
        (tmp_path / folder).mkdir()
    for name in ('scripts/lint', '.clang-format', '.clang-tidy', '.mypy.ini', '.ruff.toml', '.shellcheckrc'):
        shutil.copy(Path(kafkatest.ROOT, name), tmp_path / name)
    (tmp_path / 'build/python').symlink_to(build_dir / 'python')
    commands = [{'directory': str(tmp_path), 'file': 'null.c', 'command': 'cc -c null.c'}]
    (tmp_path / 'build/compile_commands.json').write_text(json.dumps(commands))

    def run(files, *arguments, exempt=''):
        for name, text in {**files, '.lint-exempt': 'scripts/lint\n' + exempt}.items():
            (tmp_path / name).write_text(text)
        environment = dict(kafkatest.ENVIRONMENT, KAFKASHARK_BUILD=str(tmp_path / 'build'))
        command = [sys.executable, tmp_path / 'scripts/lint', *arguments]
        return subprocess.run(command, env=environment, capture_output=True, text=True)

    return run


def test_each_linter_reports_its_fault(lint):
    result = lint({name: text for name, (text, _) in FAULTS.items()} | {'paired.c': '#include "paired.h"\n'})
    assert result.returncode == 1
    for name, (_, finding) in FAULTS.items():
        assert any(name in line and finding in line for line in result.stdout.splitlines()), name


def test_moved_exempt_file_and_untyped_test_pass(lint):
    result = lint({'new.c': 'int  value;\n', 'tests/untyped.py': UNTYPED}, exempt='old.c -> new.c\n')
    assert result.returncode == 0, result.stdout


def test_fix_leaves_exempt_files_alone(lint, tmp_path):
    assert lint({'old.c': 'int  value;\n', 'new.c': 'int  value;\n'}, '--fix', exempt='old.c\n').returncode == 0
    assert (tmp_path / 'old.c').read_text() == 'int  value;\n'
    assert (tmp_path / 'new.c').read_text() == 'int value;\n'


def test_stale_and_duplicated_exemptions_fail(lint):
    result = lint({'a.c': '', 'b.c': ''}, exempt='deleted.c\na.c\na.c -> b.c\n')
    assert result.returncode == 1
    assert 'deleted.c does not exist' in result.stdout
    assert 'a.c is listed 2 times' in result.stdout
