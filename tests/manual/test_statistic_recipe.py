"""The example in "Add a statistic" of CONTRIBUTING.md compiles as a file of the plugin.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import shlex
import textwrap
from pathlib import Path

import commands
import compilations
import kafkatest

ROOT = Path(kafkatest.ROOT)
FOLDER = ROOT / 'plugin' / 'statistics'


def code_blocks():
    page = (ROOT / 'CONTRIBUTING.md').read_text('utf-8')
    recipe = re.search(r'^## Add a statistic\n(.*?)^## ', page, re.M | re.S)[1]
    return [textwrap.dedent(block) for block in re.findall(r'^ *```c\n(.*?)^ *```', recipe, re.M | re.S)]


def test_the_example_and_its_row_compile_without_a_warning(build_dir, tmp_path):
    example, row = code_blocks()
    source = tmp_path / 'timeouts.c'
    source.write_text(f'{example}\nconst kafka_statistic statistics[] = {{\n{row}}};\n', 'utf-8')

    # A precompiled header would stand in for the headers that the example lacks.
    entries = compilations.without_precompiled_header(build_dir)
    model = next(entry for entry in entries if Path(entry['file']).resolve() == (FOLDER / 'statistics.c').resolve())
    words = shlex.split(model['command'])
    compiler = words[: words.index('-o')]

    commands.run(*compiler, '-iquote', FOLDER, '-Werror', '-fsyntax-only', source, cwd=model['directory'])
