#!/usr/bin/env python3
"""Checks that a user can install the plugin that somebody else has built, that tshark then loads it, and that nothing
is left after it was removed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: quick

import os
import shutil
import subprocess
import sys
import tempfile

sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import kafkatest

NOBODY = 65534
BUILD = os.environ.get('KAFKASHARK_BUILD', os.path.join(kafkatest.ROOT, 'build'))


def main():
    report = kafkatest.Report()
    kafkatest.require_plugin()
    user = {'user': NOBODY, 'group': NOBODY, 'extra_groups': []} if os.geteuid() == 0 else {}
    with tempfile.TemporaryDirectory() as home:
        # Copies, since the user may have no access to this folder.
        shutil.copytree(os.path.join(kafkatest.ROOT, 'scripts'), os.path.join(home, 'scripts'))
        script = os.path.join(home, 'scripts', 'install-personal')
        shutil.copytree(os.path.join(kafkatest.ROOT, 'profile'), os.path.join(home, 'profile'))
        build = shutil.copytree(os.path.join(BUILD, 'plugins'), os.path.join(home, 'build', 'plugins'))
        os.mkdir(os.path.join(home, 'build', 'log'))
        shutil.copy(os.path.join(BUILD, 'log', 'kafkashark-log'), os.path.join(home, 'build', 'log'))
        if user:
            os.chown(home, NOBODY, NOBODY)
        environment = {name: value for name, value in os.environ.items()
                       if not name.startswith(('WIRESHARK_', 'XDG_'))}
        environment.update(HOME=home, KAFKASHARK_BUILD=os.path.dirname(build))
        os.mkdir(os.path.join(home, '.wireshark'), 0o777)       # Wireshark uses it if ~/.config/wireshark is not there
        os.chmod(os.path.join(home, '.wireshark'), 0o777)

        def run(*command, **more):
            return subprocess.run(command, env=dict(environment, **more), stdout=subprocess.PIPE,
                                  stderr=subprocess.STDOUT, cwd='/', encoding='utf-8', check=False, **user)

        before = run('tshark', '-G', 'plugins').stdout
        report.check('kafkashark.so' not in before, 'the plugin is there before it is installed')
        installed = run(script)
        report.check(installed.returncode == 0, 'install-personal: %s' % installed.stdout)
        report.check(not os.path.exists(os.path.join(home, '.config')), "the user's settings are hidden by new ones")
        capture = shutil.copy(kafkatest.captures()['java44-consume-classic'], home)
        line = run('tshark', '-C', 'Kafka', '-r', capture, '-Y', 'frame.number == 12').stdout
        report.check('java-consumer 127.0.0.1:9092 33.8 FindCoordinator v6 Response COORDINATOR_NOT' in
                     ' '.join(line.split()), 'with the profile, tshark prints %s' % line)
        # Wireshark runs every extcap program in its global folder for them, which a build without any lacks.
        interfaces = run('tshark', '-D', WIRESHARK_EXTCAP_DIR=os.path.join(home, '.wireshark')).stdout
        report.check('Kafka log directory' in interfaces, 'the interface is not listed')
        with open(os.path.join(home, 'tshark'), 'w', encoding='utf-8') as file:
            file.write('#!/bin/sh\necho "TShark (Wireshark) 9.9.1"\n')
        os.chmod(file.name, 0o755)
        said = run(script, PATH='%s:%s' % (home, environment['PATH'])).stdout
        report.check('Wireshark 9.9 does not load it' in said and 'does not load it' not in installed.stdout,
                     'after an upgrade, install-personal says %s' % said)
        after = run('tshark', '-G', 'plugins').stdout
        report.check('%s/' % home in after and 'kafkashark.so' in after, 'tshark loads %s' % after)

        # The target is for those who may write to the build folder.
        target = ['cmake', '--build', BUILD, '--target', 'uninstall-personal']
        removed = subprocess.run(target if os.access(BUILD, os.W_OK) else [script, '--remove'], env=environment,
                                 stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding='utf-8', check=False)
        report.check(removed.returncode == 0, 'uninstall-personal: %s' % removed.stdout)
        left = [os.path.join(folder, name) for folder, folders, names in os.walk(home) for name in names + folders
                if '/.local/lib/' in folder + '/' or '/profiles/' in folder + '/']
        report.check(not left, 'left in the home folder: %s' % ', '.join(left))
    report.end()


if __name__ == '__main__':
    main()
