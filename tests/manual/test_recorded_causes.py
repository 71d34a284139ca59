"""Each cause of the network and of nodes is found in a recorded incident, as pcaps/incidents/README.md says.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import csv
import json
import re
from pathlib import Path

import kafkatest
import replaying

FOLDER = Path(kafkatest.ROOT, 'pcaps', 'incidents')
AREAS = {'The network', 'Nodes and partitions'}


def test_causes_of_the_network_and_of_nodes_have_a_recorded_incident():
    rows = csv.DictReader((FOLDER / 'truth.tsv').read_text('utf-8').splitlines(), delimiter='\t')
    listed = kafkatest.tshark('-qr', kafkatest.captures()['demo'], '-zkafka,causes').splitlines()
    causes = [cause for cause in map(json.loads, listed) if cause['area'] in AREAS]
    assert {cause['area'] for cause in causes} == AREAS

    notes = dict(re.findall(r'`(\w+)` (?:is )?in (\d+)', (FOLDER / 'README.md').read_text('utf-8')))
    assert {cause['cause'] for cause in causes} - {row['cause'] for row in rows} == set(notes)
    for cause, number in notes.items():
        (capture,) = FOLDER.glob(f'{number}-*')
        assert cause in {finding['cause'] for finding in replaying.findings(capture)}
