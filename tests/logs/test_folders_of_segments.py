"""A command that reads captures is given a broker's files.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import shutil

import pytest

import commands
from kafkatraffic import batch

ADVICE = 'It has Kafka log segments: kafkashark log turns a folder of them into a capture'


def refusal(command, path):
    return commands.run(commands.KAFKASHARK, command, path, status=1).stderr


def folder_with(tmp_path, name, content):
    path = tmp_path / 'data' / name
    path.parent.mkdir(parents=True)
    path.write_bytes(content)
    return tmp_path / 'data'


@pytest.mark.parametrize('command', ['records', 'diagnose', 'list', 'explain'])
def test_each_command_names_the_way(tmp_path, command):
    assert ADVICE in refusal(command, folder_with(tmp_path, f'{0:020}.log', batch()))


@pytest.mark.parametrize('name', [f'orders-0/{0:020}.log', 'orders.log'], ids=['log directory', 'renamed'])
def test_a_folder_and_its_archive_get_the_advice(tmp_path, name):
    folder = folder_with(tmp_path, name, batch())
    assert ADVICE in refusal('records', folder)
    assert ADVICE in refusal('records', shutil.make_archive(str(folder), 'gztar', folder))


def test_the_text_logs_of_a_broker_are_no_segments(tmp_path):
    folder = folder_with(tmp_path, 'logs/server.log', b'[2026-03-02 10:15:00,000] INFO Kafka Server started\n')
    assert refusal('records', folder).endswith('Subfolders are only read if they are named\n')
