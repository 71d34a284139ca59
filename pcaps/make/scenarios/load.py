"""A broker under load, for bench/load. The capture is too large to be committed.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import json
import os
import re
from pathlib import Path

from lab import scenario
from lab.bench import Lab

TOPICS = {'wide': (300, 16384), 'bulk': (13, 1_000_000)}  # partitions and batch.size


def run_clients(lab: Lab, topic: str, records: int) -> dict[str, int]:
    """Produces and consumes the records of a topic. Returns the clients' counts, and the size of the broker's logs."""
    partitions, batch_size = TOPICS[topic]
    output = lab.java('Load', topic, partitions, records, batch_size, seconds=900)
    produced, consumed = re.findall(r'produced (\d+) consumed (\d+)', output)[0]
    size = sum(log.stat().st_size for log in Path(lab.folder).glob(f'**/{topic}-*/*.log'))
    return {'produced': int(produced), 'consumed': int(consumed), 'bytes': size}


def load(lab: Lab) -> None:
    """313 partitions, batches of up to 1 MB, an MTU of 1500; LOAD_MB in the environment sets the size (400), and the
    capture's comment has the clients' totals"""
    records = int(os.environ.get('LOAD_MB', '400')) * 1000 // (2 * len(TOPICS))  # each crosses the wire twice
    lab.run(['ip', 'link', 'set', 'lo', 'mtu', '1500', 'gso_max_segs', '1'])
    with lab.broker('single.properties'):
        lab.java('Topics', *(f'{topic}:{partitions}' for topic, (partitions, _) in TOPICS.items()))
        expected = sum(partitions for partitions, _ in TOPICS.values())
        lab.wait_until(lambda: len(list(Path(lab.folder).glob('**/partition.metadata'))) > expected, 'all logs', 120)
        with lab.recording(bulk=True) as capture:
            totals = {topic: run_clients(lab, topic, records) for topic in TOPICS}
    lab.run(['editcap', '--capture-comment', json.dumps(totals), capture, capture + 'ng'])
    Path(capture).unlink()


scenario('java44-load', jars='kafka-4.4')(load)
