"""With --allow-empty, it is a result that nothing was written, if the capture can show that.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

from pathlib import Path

import pytest

import kafkashark
import kafkatest
from kafkashark.capture import recordings, writing
from kafkashark.capture.segments import RAW_IP

TOPICS = '--topic', 'orders', '--topic', 'dead'


def test_no_effects(app, rerun, stored):
    app.start()
    assert 'pass --allow-empty' in app.failure()
    app.golden('--effects', '--allow-empty', '--update', stored)
    assert stored.read_text() == '# kafkashark golden --effects --allow-empty, format 2, level 4\n'
    assert app.golden('--check', stored).stderr == ''
    app.golden('--update', stored)
    assert '+wrote to orders' in rerun.write('k=v').golden('--check', stored, status=1).stdout


def test_one_of_several_topics(app, stored):
    app.write('k=v')
    assert 'pass --allow-empty' in app.failure(*TOPICS)
    app.golden('--effects', '--allow-empty', *TOPICS, '--update', stored)
    assert app.golden('--check', stored).stderr == ''
    assert '+wrote to dead' in app.write('k=v', topic='dead').golden('--check', stored, status=1).stdout


def test_function(app, monkeypatch):
    monkeypatch.setenv('KAFKASHARK_TSHARK', kafkatest.TSHARK)
    app.start().traffic.write(app.path)
    assert kafkashark.golden_text(app.path, allow_empty=True).count('\n') == 1


def test_an_unnamed_topic_may_be_the_selected_one(app):
    assert '--topic-names' in app.write('k=v', topic=bytes(range(16))).failure('--allow-empty', '--topic', 'dead')


def test_an_unanswered_write_is_not_nothing(app):
    assert 'does not show whether' in app.write('k=v', error=None).failure('--allow-empty')


def test_a_part_of_a_transaction_is_not_nothing(app, rerun):
    assert 'must begin and end' in app.write('k=v', epoch=0).failure('--allow-empty')
    assert app.end(committed=False).effects('--allow-empty') == []
    assert 'must begin and end' in rerun.end().failure('--allow-empty')


def test_a_capture_without_messages_fails(app):
    assert 'no Kafka messages' in app.failure('--allow-empty')


@pytest.mark.parametrize(('tag', 'status'), [('', 2), (recordings.INCOMPLETE_TAG, 2), (recordings.NO_TRAFFIC_TAG, 0)])
def test_only_a_complete_recording_may_lack_packets(golden, tmp_path, tag, status):
    capture = tmp_path / 'empty.pcapng'
    capture.write_bytes(writing.section_block(writing.comment_option(tag)) + writing.interface_block(RAW_IP))
    golden(capture, '--effects', '--allow-empty', status=status)
    assert 'no packets' in golden(capture, '--effects', status=2).stderr


def test_other_kinds_refuse_the_option(golden):
    capture = Path(kafkatest.ROOT, 'pcaps/demo.pcap')
    assert 'only to a text of --effects' in golden(capture, '--stable', '--allow-empty', status=2).stderr
