"""The source archives have every folder that the plugin is compiled from.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import runpy
import tomllib
from pathlib import Path

import kafkatest

ROOT = Path(kafkatest.ROOT)


def test_archives_have_the_folders_of_the_plugin(build_dir):
    commands = json.loads((build_dir / 'compile_commands.json').read_text(encoding='utf-8'))
    sources = [Path(command['file']).resolve() for command in commands if 'kafka-written.dir' in command['command']]
    folders = {source.relative_to(ROOT).parts[0] for source in sources if build_dir.resolve() not in source.parents}
    assert folders >= {'plugin', 'diagnosis'}

    project = tomllib.loads((ROOT / 'pyproject.toml').read_text(encoding='utf-8'))
    assert folders <= set(project['tool']['hatch']['build']['targets']['sdist']['only-include'])
    assert folders <= set(runpy.run_path(str(ROOT / 'packaging' / 'bundle.py'))['SOURCE_FILES'])
