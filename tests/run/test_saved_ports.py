"""`run` saves failed connections on the ports on which the diagnosis reports them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import kafkatest
from kafkashark.commands.run.selection import USUAL_PORTS
from kafkatraffic import Traffic


def test_run_and_the_plugin_have_the_same_usual_ports(tmp_path):
    net = Traffic()
    for port in {port + step for port in [*USUAL_PORTS, 39092] for step in (-1, 0, 1)}:
        net.refuse(port=port)
    net.write(tmp_path / 'refused.pcap')
    lines = map(json.loads, kafkatest.tshark('-qr', str(tmp_path / 'refused.pcap'), '-zkafka,outcomes').splitlines())
    assert {int(line['broker'].split(':')[1]) for line in lines if line['type'] == 'peer'} == USUAL_PORTS
