"""The exports that a cross-build reads from Wireshark's headers are those that its libraries have.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import runpy
import subprocess
import sys
from pathlib import Path

import pytest

import chosen_wireshark
import kafkatest

CROSS = Path(kafkatest.ROOT, 'packaging/cross')
SOURCE = runpy.run_path(str(CROSS / 'wireshark_source.py'))
HEADER = """
#define WS_DLL_PUBLIC \\
    extern int in_a_macro;
/* WS_DLL_PUBLIC void in_a_comment(void); */
WS_DLL_PUBLIC
const char *function(int (*callback)(void), ...) G_GNUC_PRINTF(1, 2);
WS_DEPRECATED_X("Use function(); not this")
WS_DLL_PUBLIC WS_DEPRECATED_X("Use function()") void old(void);
WS_DLL_PUBLIC const struct names table[256];
WS_DLL_PUBLIC int number, other;
WS_DLL_PUBLIC void (*pointer)(int value);
extern void private(void);
"""


def symbols(path, option):
    """Map each dynamic symbol to its kind, which is T for a defined function."""
    rows = subprocess.check_output(['nm', '-D', option, path], text=True).splitlines()
    return {row.split()[-1]: row.split()[-2] for row in rows}


def test_functions_and_variables_are_told_apart(tmp_path):
    (tmp_path / 'sample.h').write_text(HEADER)
    variables = {f'{name} DATA' for name in ('table', 'number', 'other', 'pointer')}
    assert SOURCE['exports'](tmp_path) == {'function', 'old', *variables}


@pytest.mark.parametrize('library', SOURCE['FOLDERS'])
def test_each_import_of_the_plugin_is_assigned_to_its_library(library):
    (plugin,) = Path(kafkatest.BUILD).glob('plugins/*/epan/kafkashark.so')
    # An installation lacks sequence_analysis.h, which the source has.
    imports = {name for name in symbols(plugin, '--undefined-only') if not re.search('seq(uence)?_analysis', name)}
    real = symbols(Path(chosen_wireshark.variable('libdir'), f'{library}.so'), '--defined-only')
    headers = Path(chosen_wireshark.variable('includedir'), 'wireshark', SOURCE['FOLDERS'][library])
    found = {line for line in SOURCE['exports'](headers) if line.split()[0] in imports}
    assert found
    assert found == {name if kind == 'T' else f'{name} DATA' for name, kind in real.items() if name in imports}


def test_the_version_is_that_of_the_project(tmp_path):
    (tmp_path / 'epan').mkdir()
    (tmp_path / 'epan/packet.h').touch()
    parts = {'MAJOR': 5, 'MINOR': 0, 'PATCH': 12, 'BUILD': 0}
    (tmp_path / 'CMakeLists.txt').write_text(''.join(f'set(PROJECT_{name}_VERSION {parts[name]})\n' for name in parts))
    assert SOURCE['version_of'](tmp_path) == '5.0.12'


@pytest.mark.parametrize(
    ('options', 'message'),
    [
        (['--source', '.'], 'is not an unpacked source release of Wireshark'),
        (['--series', '5.0'], 'Wireshark 5.0 needs --source'),
    ],
)
def test_a_missing_source_is_named_before_any_download(tmp_path, options, message):
    command = sys.executable, '-B', CROSS / 'make_packages.py', '--output', tmp_path, '--windows', *options
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert (done.returncode, list(tmp_path.iterdir())) == (2, [])
    assert message in done.stderr
