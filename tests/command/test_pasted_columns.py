"""A number in a quoted column beside a message does not become a part of that message.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import struct

import pytest

from kafkashark.pasted.text import read_dumps
from kafkatest import framed

REQUEST = framed(struct.pack('>hhih4s', 18, 0, 6, 4, b'loom'))
RESPONSE = framed(struct.pack('>ihi3h', 6, 0, 1, 3, 0, 9))


@pytest.mark.parametrize('line', ['"{}","132"', '"001","{}"', '"00000006","{}"', '"1797526297000","{}"', '"132","{}"'])
def test_column_of_numbers(messages, line):
    lines, _ = messages(f'{line.format(REQUEST.hex())}\n{line.format(RESPONSE.hex())}')
    assert [message['direction'] for message in lines] == ['request', 'response']


@pytest.mark.parametrize('cut', [3, 8, 21])
def test_strings_may_divide_a_message_anywhere(cut):
    digits = REQUEST.hex()
    (dump,) = read_dumps(f'"{digits[:cut]}"\n"{digits[cut:]}"')
    assert dump.data == REQUEST
