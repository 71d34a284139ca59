"""The part of bench/run that compares CPU times, which cache misses raise beyond what the instructions say.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import concurrent.futures
import os
import statistics
from collections.abc import Mapping, Sequence

import counting
import kafkarecords
import kafkatraffic

ROUNDS = 5
CLIENTS = 8
MESSAGES = {1: 20_000, 100: 2_000}  # by the number of records in a batch
AIM = 1.3  # of -V

Variant = tuple[str, Sequence[str]]  # a set of plugins of counting.Bench, and options for tshark


def write_messages(path: str, batch_size: int) -> None:
    """Each batch is produced in a request of its own, and then fetched."""
    net = kafkatraffic.Traffic()
    clients = [(net.connect(f'writer-{i}').metadata(), net.connect(f'reader-{i}').metadata()) for i in range(CLIENTS)]
    for number in range(MESSAGES[batch_size] // 4):
        writer, reader = clients[number % CLIENTS]
        offset = number * batch_size
        keys = [b'order-%d' % (offset + i) for i in range(batch_size)]
        records = [
            kafkarecords.record(i, key, b'{"id":"%s","count":7,"kind":"rye"}' % key) for i, key in enumerate(keys)
        ]
        writer.stream(True, writer.produce_bytes(kafkarecords.batch(records)))
        writer.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'BaseOffset': offset}]}])
        reader.fetch(offset, Records=kafkarecords.batch(records, base_offset=offset), HighWatermark=offset + batch_size)
    net.write(path)


def seconds(bench: counting.Bench, variants: Sequence[Variant], path: str) -> list[float]:
    """The variants take turns on one processor, so that a change of the machine's speed affects all of them."""
    pinning = 'taskset', '-c', str(max(os.sched_getaffinity(0)))

    def run(variant: Variant) -> float:
        usage = bench.run(variant[0], ['-r', path, *variant[1]], before=pinning)[1]
        return float(usage.ru_utime + usage.ru_stime)

    with concurrent.futures.ThreadPoolExecutor(len(variants)) as pool:
        return list(pool.map(run, variants))


def ratio(bench: counting.Bench, options: Sequence[str], path: str, empty: str) -> float:
    pair = [('without', options), ('with', options)]
    whole, start = seconds(bench, pair, path), seconds(bench, pair, empty)
    return (whole[1] - start[1]) / (whole[0] - start[0])


def measure(bench: counting.Bench, empty: str, modes: Mapping[str, Sequence[str]]) -> None:
    """Print the ratios. They have no limit, because they depend on the processor's caches."""
    for batch_size, messages in MESSAGES.items():
        write_messages(path := os.path.join(bench.folder, 'timed.pcap'), batch_size)
        print(
            f"\n{messages} messages, batches of {batch_size}: CPU time without the start-up, divided by the built-in's"
        )
        for mode, options in modes.items():
            ratios = [ratio(bench, options, path, empty) for _ in range(ROUNDS)]
            spread = f'{min(ratios):.2f} to {max(ratios):.2f} in {ROUNDS} pairs'
            aim = f'; the aim is {AIM}' * (mode == '-V')
            print(f'  {mode:9} {statistics.median(ratios):.2f} ({spread}){aim}', flush=True)
