"""All statistics that print JSON lines return a name from the wire as it was sent, on one line.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import pytest

from kafkatraffic import Traffic, batch

NAME = 'a "quoted" </script> é'


def printed(folder, statistic):
    net = Traffic()
    client = net.connect(NAME)
    client.produce(batch())
    client.produce(batch(), error=29)
    return net.run(folder, f'-qzkafka,{statistic}')


@pytest.mark.parametrize('statistic', ['messages', 'records', 'findings', 'outcomes', 'clients,json', 'follow,json'])
def test_a_name_survives(tmp_path, statistic):
    assert {json.loads(line).get('client_id') for line in printed(tmp_path, statistic).splitlines()} - {None} == {NAME}


def test_a_name_in_a_finding_cannot_end_a_script_element(tmp_path):
    text = printed(tmp_path, 'findings')
    assert '<\\/script>' in text
    assert '</' not in text
