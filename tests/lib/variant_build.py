"""One unoptimized build of the plugin for all tests that need other generated code, or no diagnosis.

Only the files that differ from the last variant are compiled again. ctest runs these tests one after another.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# The module kafkatest is not imported here, because a test may have to choose this build before it imports that.
MAIN_BUILD = Path(os.environ.get('KAFKASHARK_BUILD') or ROOT / 'build').resolve()
SOURCE = MAIN_BUILD / 'variant/source'
BUILD = MAIN_BUILD / 'variant/build'
GENERATED = SOURCE / 'generated'  # The test lets kafka-gen fill this folder.
VARIABLES = {'KAFKASHARK_BUILD': str(BUILD)}  # With these, scripts/tshark loads the variant.

SOURCE.mkdir(parents=True, exist_ok=True)


def compile_plugin(*, has_diagnosis):
    for name in 'CMakeLists.txt', 'CHANGELOG.md', 'cmake', 'diagnosis', 'generator', 'plugin', 'schemas':
        if not (SOURCE / name).exists():
            (SOURCE / name).symlink_to(ROOT / name)
    options = ['-GNinja', '-UWireshark_DIR', '-DKAFKASHARK_WERROR=ON', '-DCMAKE_BUILD_TYPE=None']
    # A build without the diagnosis has only the plugin anyway.
    options += [f'-DKAFKASHARK_DIAGNOSIS={has_diagnosis}', f'-DKAFKASHARK_PLUGIN_ONLY={has_diagnosis}']
    subprocess.run(['cmake', '-S', SOURCE, '-B', BUILD, *options], check=True)
    subprocess.run(['cmake', '--build', BUILD], check=True)
    subprocess.run([ROOT / 'scripts/tshark', '--check'], env=os.environ | VARIABLES, check=True)
