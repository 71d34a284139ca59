"""Builds traffic with an outage, and reads its page.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json

import audit
import replaying
from client_steps import run, writing
from kafkatraffic import Traffic, batch

NO_COORDINATOR, NOT_COORDINATOR, NOT_ENOUGH_REPLICAS, STORAGE_ERROR = 15, 16, 19, 56
OTHER_CLUSTER = '10.0.9.9'


class Scene(Traffic):
    def __init__(self, folder):
        super().__init__()
        self.path = folder / 'traffic.pcap'

    def output(self, statistic):
        self.write(self.path)
        assert audit.audit(self.path) == []
        return replaying.run('--only-pass', f'-zkafka,{statistic}', self.path)

    def page(self):
        return ' '.join(self.output('diagnosis').split())

    def lines(self, statistic):
        return [json.loads(line) for line in self.output(statistic).splitlines()]

    def row(self, client_id):
        [row] = [row for row in self.lines('clients,json') if row['client_id'] == client_id]
        return row


def lose_the_broker(net, has_metadata=True, error=0, by_client=False):
    """The broker of "door" stops after 10 s for good. Another producer on the host uses another cluster."""
    door, bystander = net.connect('door'), net.connect('bystander', OTHER_CLUSTER)
    if has_metadata:
        door.metadata()
    run(net, 10, writing(door), writing(bystander))
    if error:
        door.produce(batch(), error=error)
    door.close(by_client)
    run(net, 30, net.refuse, writing(bystander))
