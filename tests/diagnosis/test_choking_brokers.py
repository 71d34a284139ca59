"""A broker may never answer a request that breaks a rule, as with a Produce request whose records are null.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

import pytest

from kafkatraffic import Client, batch
from scenes import Scene

INVALID_RECORD = 87
VIOLATION = 'protocol_violation'


@pytest.fixture
def net(tmp_path: Path) -> Scene:
    return Scene(tmp_path)


def wait_in_vain(client: Client, records: bytes | None, closes: bool = True) -> None:
    client.stream(True, client.produce_bytes(records))
    client.control(False)
    client.capture.pause(15000)
    if closes:
        client.close()
    else:
        client.control(False)


def problems(net: Scene) -> list[str]:
    found = net.lines('findings')
    return sorted(one['cause'] for one in found if one['severity'] != 'note' and 'symptom_of' not in one)


@pytest.mark.parametrize('closes', [True, False])
def test_null_records_explain_their_missing_response(net: Scene, closes: bool) -> None:
    wait_in_vain(net.connect().produce(batch()), None, closes)
    assert problems(net) == [VIOLATION]
    assert 'could not write to orders for 15 s' in net.lines('findings')[0]['harm']


@pytest.mark.parametrize(('closes', 'silence'), [(True, 'unanswered'), (False, 'no_progress')])
@pytest.mark.parametrize('records', [batch(), None], ids=['sound', 'the same violation'])
def test_an_answered_violation_explains_no_later_silence(
    net: Scene, records: bytes | None, closes: bool, silence: str
) -> None:
    wait_in_vain(net.connect().produce(None, error=INVALID_RECORD).produce(batch()), records, closes)
    assert problems(net) == sorted([VIOLATION, silence])


def test_a_violation_explains_no_silence_on_another_connection(net: Scene) -> None:
    wait_in_vain(net.connect(), None)
    wait_in_vain(net.connect(), batch())
    unanswered = [one.get('symptom_of', '') for one in net.lines('findings') if one['cause'] == 'unanswered']
    assert sorted(unanswered) == ['', VIOLATION]
