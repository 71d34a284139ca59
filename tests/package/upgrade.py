#!/usr/bin/env python3
"""Checks that a build folder which is used again after Wireshark was upgraded builds for the new series and installs it
where that looks for plugins, however CMake finds Wireshark; and that an installation without a new build says so.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import os
import re
import subprocess
import sys
import tempfile

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import kafkatest

BUILD = os.environ.get('KAFKASHARK_BUILD', os.path.join(kafkatest.ROOT, 'build'))
NEXT = '9.9'


def read(*path):
    with open(os.path.join(*path), encoding='utf-8') as file:
        return file.read()


def write(text, *path):
    os.makedirs(os.path.dirname(os.path.join(*path)), exist_ok=True)
    with open(os.path.join(*path), 'w', encoding='utf-8') as file:
        file.write(text)


def cmake_package(folder, is_upgraded):
    """Wireshark's package for CMake, but maybe with another version. Options for CMake; None: there is no package."""
    real = re.search(r'^Wireshark_DIR:PATH=(/.*)', read(BUILD, 'CMakeCache.txt'), re.M)
    if not real:
        return None
    write('include(%s/WiresharkConfig.cmake)\n' % real[1] + is_upgraded * (
        'set(Wireshark_VERSION %s.0)\nset(Wireshark_PLUGIN_INSTALL_DIR /lib/plugins/%s)\n' % (NEXT, NEXT)),
          folder, 'WiresharkConfig.cmake')
    return ['-DWireshark_DIR=%s' % folder]


def pkg_config(folder, is_upgraded):
    """The same for pkg-config."""
    real = subprocess.run(['pkg-config', '--variable=pcfiledir', 'wireshark'], stdout=subprocess.PIPE, text=True,
                          check=True).stdout.strip()
    text = read(real, 'wireshark.pc')
    if is_upgraded:
        text = re.sub('^Version:.*', 'Version: %s.0' % NEXT, text, flags=re.M)
        text = re.sub('^plugindir=.*', 'plugindir=/lib/plugins/%s' % NEXT, text, flags=re.M)
    write(text, folder, 'wireshark.pc')
    os.environ['PKG_CONFIG_PATH'] = folder
    return ['-DCMAKE_DISABLE_FIND_PACKAGE_Wireshark=ON']


def check_build(report, find):
    name = find.__name__
    with tempfile.TemporaryDirectory() as work:
        build = os.path.join(work, 'build')
        for is_upgraded in (False, True):
            options = find(os.path.join(work, 'wireshark'), is_upgraded)
            if options is None:
                return
            subprocess.run(['cmake', '-S', kafkatest.ROOT, '-B', build, '-DBUILD_TESTING=OFF',
                            '-DKAFKASHARK_PROFILE_DIR=/own', *options], check=True, stdout=subprocess.DEVNULL)
            if not is_upgraded:
                write('', build, 'plugins', '4.0', 'epan', 'kafkashark.so')
        installation = read(build, 'plugin', 'cmake_install.cmake')
        report.check('[[/lib/plugins/%s/epan]]' % NEXT in installation, '%s: the old folder' % name)
        report.check('"/own/Kafka"' in installation, "%s: not the user's own folder for profiles" % name)
        report.check('%s.0' % NEXT in read(build, 'compile_commands.json'), '%s: nothing is compiled anew' % name)
        report.check(not os.path.exists(os.path.join(build, 'plugins', '4.0')), '%s: the old plugin is left' % name)


def main():
    report = kafkatest.Report()
    check_build(report, cmake_package)
    check_build(report, pkg_config)
    said = subprocess.run(['cmake', '-Dwireshark_series=%s' % NEXT, '-P',
                           os.path.join(kafkatest.ROOT, 'cmake', 'Installed.cmake')], stderr=subprocess.PIPE, text=True,
                          check=True).stderr
    report.check('built for Wireshark %s' % NEXT in said, 'an installation for another series says "%s"' % said)
    report.end()


if __name__ == '__main__':
    main()
