"""A long Avro string is cut at the end of its label, and the name of its field stays as it is.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import re

import pytest

import kafkarecords
import kafkatest
from traffic import Traffic, avro, with_id


@pytest.mark.parametrize('text', ['n' * 200, 'n' * 5000, 'é' * 300], ids=['fits', 'long', 'not ASCII'])
def test_every_output_has_the_same_label(tmp_path, text):
    traffic, path = Traffic(), str(tmp_path / 'traffic.pcap')
    traffic.call('/schemas/ids/1', {'schema': avro('note', 'string')})
    traffic.produce('t', with_id(1, kafkarecords.varint(len(text.encode())) + text.encode()))
    traffic.write(path)
    tree = kafkatest.tshark('-r', path, '-Ykafka', '-Okafka')
    label = re.search(r'^ +(note: .*)', tree, re.M)[1]
    assert label == f'note: "{text}"' if len(text) == 200 else re.fullmatch(rf'note: "{text[0]}{{100,}}\.\.\.', label)
    assert not re.search(r'\[(truncated|…)]', tree)
    assert label in [item.label for item in kafkatest.packets(path, '-Ykafka')[0].messages()[0].walk()]
    assert kafkatest.tshark('-r', path, '-Ykafka', '-Tfields', '-ekafka.avro.string') == text + '\n'
