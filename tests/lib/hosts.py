"""Traffic between any hosts, over IPv4 or IPv6.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import ipaddress
import json
import struct

import replaying
from kafkatraffic import ACK, RST, SYN, Traffic


class Hosts(Traffic):
    def __init__(self, path):
        super().__init__()
        self.path = path
        self.addresses = {}  # of the client and the server, by their ports

    def dial(self, host, server, port=9092, client_id='app', late=False):
        self.addresses[50000 + len(self.frames), port] = [ipaddress.ip_address(one).packed for one in (host, server)]
        return self.connect(client_id, port=port, late=late)

    def dial_in_vain(self, host, server):
        client = self.dial(host, server, late=True)
        self.add(True, client.ports, 999, 0, SYN)
        self.add(False, client.ports, 0, 1000, RST | ACK)

    def readdressed(self, frame):
        tcp = frame[34:]
        ports = struct.unpack_from('>HH', tcp)
        both = b''.join(self.addresses.get(ports) or reversed(self.addresses[ports[::-1]]))
        if len(both) == 8:
            return frame[:26] + both + tcp
        return frame[:12] + b'\x86\xdd' + struct.pack('>IHBB', 6 << 28, len(tcp), 6, 64) + both + tcp

    def save(self):
        written = Traffic()
        written.frames = [self.readdressed(frame) for frame in self.frames]
        written.pauses = self.pauses
        written.write(self.path)
        return str(self.path)

    def output(self, *options):
        return replaying.run('--only-pass', *options, self.save())

    def lines(self, *options):
        return [json.loads(line) for line in self.output(*options).splitlines()]

    def findings(self):
        return [line for line in self.lines('-zkafka,findings') if 'cause' in line]

    def alarms(self):
        return [one for one in self.findings() if one['severity'] != 'note']

    def page(self):
        return ' '.join(self.output('-zkafka,diagnosis').split())

    def rows(self, *options):
        return [(row['client'], row['records']) for row in self.lines(*options, '-zkafka,clients,json')]
