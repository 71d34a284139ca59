"""The diagnosis names a limit of its own when the traffic exceeds it.

SPDX-License-Identifier: GPL-2.0-or-later
"""

from pathlib import Path

import pytest

from kafkatraffic import Traffic, batch

MAX_OUTSTANDING = 4096


def page(net: Traffic, folder: Path, *options: str) -> str:
    return ' '.join(net.run(folder, '-q', '-zkafka,diagnosis', *options).split())


@pytest.mark.parametrize('excess', [0, 1])
def test_request_above_the_maximum_size_names_the_preference(tmp_path: Path, excess: int) -> None:
    net = Traffic()
    client = net.connect().metadata()
    request = client.produce_bytes(batch(size=100000))  # A request within one segment is decoded at any size.
    client.stream(True, request)
    client.answer().metadata()
    text = page(net, tmp_path, f'-okafka.max_message_size:{len(request) - 4 - excess}')
    assert ('raise the preference kafka.max_message_size' in text) == bool(excess)
    assert 'library' not in text


@pytest.mark.parametrize('excess', [0, 7])
def test_count_of_outstanding_requests_says_that_it_is_capped(tmp_path: Path, excess: int) -> None:
    net = Traffic()
    client = net.connect().metadata()
    for _ in range(MAX_OUTSTANDING + excess):
        client.ask('Metadata', 4)
    client.close(by_client=False)
    text = page(net, tmp_path)
    assert (f'more than {MAX_OUTSTANDING} outstanding requests, so counts of them are capped' in text) == bool(excess)
