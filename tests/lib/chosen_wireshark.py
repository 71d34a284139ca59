"""Lets the tests and the benchmarks use the Wireshark that KAFKASHARK_TSHARK has chosen for the build.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import os
import shutil
import subprocess
from pathlib import Path


def prepend(variable, folder):
    others = [one for one in os.environ.get(variable, '').split(os.pathsep) if one]
    os.environ[variable] = os.pathsep.join([str(folder), *others])


def put_first():
    """Make the chosen installation the one that PATH, pkg-config and CMake find.

    The variable is then unset, because tests set it themselves, to run sharkd or a script in place of tshark.
    """
    program = Path(shutil.which(os.environ.get('KAFKASHARK_TSHARK', '')) or '').resolve()
    prefix = program.parent.parent
    if program.name != 'tshark' or not (prefix / 'include/wireshark').is_dir():
        return
    del os.environ['KAFKASHARK_TSHARK']
    if prefix == Path('/usr'):  # Its folder would also choose the compiler.
        return
    prepend('PATH', program.parent)
    for description in prefix.glob('lib*/**/pkgconfig/wireshark.pc'):
        prepend('PKG_CONFIG_PATH', description.parent)


def variable(name):
    """Return a variable of wireshark.pc."""
    return subprocess.check_output(['pkg-config', f'--variable={name}', 'wireshark'], text=True).strip()


def plugin_folder():
    """Return the folder of the plugins for all users. In Wireshark 5.0, `plugindir` is relative to the prefix."""
    return Path(variable('prefix'), variable('plugindir'))
