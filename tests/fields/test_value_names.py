"""The name of a value matches what its number matches. Wireshark cannot do that for negative ones, so tshark warns.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

import pytest

import commands
import kafkatest
from kafkatraffic import Traffic, batch

ADVICE = re.compile(r'Compare (\S+) with (-\d+) instead of "(.*)"')


@pytest.fixture(scope='module')
def capture(tmp_path_factory):
    """Frames 4 and 6 have acks=all. Frame 5 has the error -1, and frame 7 has the error 6."""
    net = Traffic()
    net.connect().produce(batch(), error=-1).produce(batch(), error=6)
    path = tmp_path_factory.mktemp('names') / 'errors.pcap'
    net.write(path)
    return path


def filtered(capture, condition):
    text, log = kafkatest.tshark('-r', capture, '-Y', condition, '-Tfields', '-eframe.number', stderr=True)
    return text.split(), ADVICE.findall(log)


@pytest.mark.parametrize(
    ('condition', 'frames'),
    [
        ('kafka.required_acks == -1', ['4', '6']),
        ('kafka.required_acks != -1', []),
        ('kafka.error == -1', ['5']),
        ('kafka.error == "NOT_LEADER_OR_FOLLOWER"', ['7']),
        ('kafka.error in {-1, NOT_LEADER_OR_FOLLOWER}', ['5', '7']),
        ('kafka.topic_name == "ALL"', []),
    ],
)
def test_forms_that_work_have_no_warning(capture, condition, frames):
    assert filtered(capture, condition) == (frames, [])


@pytest.mark.parametrize(
    ('condition', 'field', 'name'),
    [
        ('kafka.required_acks != "ALL"', 'kafka.required_acks', 'ALL'),
        ('kafka.required_acks eq "all"', 'kafka.required_acks', 'all'),
        ('kafka.required_acks=="Full ISR"', 'kafka.required_acks', 'Full ISR'),
        ('tcp && kafka.produce_request.acks == "ALL"', 'kafka.produce_request.acks', 'ALL'),
        ('any kafka.error == UNKNOWN_SERVER_ERROR', 'kafka.error', 'UNKNOWN_SERVER_ERROR'),
        ('kafka.error in {6, "UNKNOWN_SERVER_ERROR"}', 'kafka.error', 'UNKNOWN_SERVER_ERROR'),
    ],
)
def test_the_name_of_a_negative_value_has_a_warning(capture, condition, field, name):
    assert filtered(capture, condition)[1] == [(field, '-1', name)]


@pytest.mark.parametrize('field', ['kafka.required_acks', 'kafka.produce_request.acks'])
def test_the_command_passes_the_warning_on(capture, field):
    result = commands.run(commands.KAFKASHARK, 'messages', capture, '-Y', f'{field} != "ALL"')
    assert ADVICE.findall(result.stderr) == [(field, '-1', 'ALL')]
