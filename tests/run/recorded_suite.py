"""Runs a small pytest suite under `kafkashark run`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re
import sys
from xml.etree import ElementTree

import kafkatest

PYTEST = [sys.executable, '-m', 'pytest', '-p', 'kafkashark.pytest_plugin']
PRELUDE = """import multiprocessing, os, pathlib, subprocess, sys, threading, time
import confluent_kafka, pytest
import mock_broker, mock_registry
from small_client import *
def write(key): Producer(dial(PLAIN)).produce(key)
def program(key): return [sys.executable, '-c', f'from small_client import *; Producer(dial({PLAIN})).produce({key!r})']
def wait_for(name):
    deadline = time.monotonic() + 300
    while not os.path.exists(name):
        assert time.monotonic() < deadline
        time.sleep(0.01)
"""


class Suite:
    def __init__(self, run, plain):
        self.run = run
        self.plain = plain
        path = f'{kafkatest.ROOT}/python:{run.environment["PYTHONPATH"]}'
        self.variables = {'PYTHONPATH': path, 'KAFKASHARK_TSHARK': kafkatest.TSHARK}
        self.variables['PYTEST_DISABLE_PLUGIN_AUTOLOAD'] = '1'
        self.launcher = [run.launcher, 'run', '--']
        self.report = ''

    def save(self, source):
        (self.run.folder / 'test_shop.py').write_text(f'PLAIN = {self.plain}\n{PRELUDE}{source}')

    def start(self, *options, status=0):
        """Run pytest, and return the message of each failed test."""
        command = [*self.launcher, *PYTEST, '--junitxml=report.xml', *options]
        self.report = self.run.execute(command, status=status, variables=self.variables).stdout
        cases = ElementTree.parse(self.run.folder / 'report.xml').iterfind('.//testcase[failure]')
        return {case.get('name'): case.find('failure').get('message') for case in cases}

    def update(self, source, *options, status=0):
        self.save(source)
        return self.start('--kafka-update', *options, status=status)

    def texts(self):
        files = self.run.folder.glob('__kafka_golden__/*/*.txt')
        return {file.stem: file.read_text().splitlines()[1:] for file in files}

    def keys(self):
        return {name: re.findall(r'"(\w+)" in partition', '\n'.join(lines)) for name, lines in self.texts().items()}
