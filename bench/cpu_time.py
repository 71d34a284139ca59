"""The part of bench/run that compares CPU times, which cache misses raise beyond what the instructions say.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import concurrent.futures
import os
import statistics
from collections.abc import Sequence

import counting
import kafkarecords
import kafkatraffic

ROUNDS = 5
MESSAGES, CLIENTS = 20_000, 8
MODES = {'plain': [], '-V': ['-V']}
AIM = 1.3  # of -V

Variant = tuple[str, Sequence[str]]  # a set of plugins of counting.Bench, and options for tshark


def write_small_messages(path: str) -> None:
    """Each record is produced in a request of its own, and then fetched."""
    net = kafkatraffic.Traffic()
    clients = [(net.connect(f'writer-{i}').metadata(), net.connect(f'reader-{i}').metadata()) for i in range(CLIENTS)]
    for offset in range(MESSAGES // 4):
        writer, reader = clients[offset % CLIENTS]
        records = [kafkarecords.record(0, b'order-%d' % offset, b'{"id":"order-%d","count":7,"kind":"rye"}' % offset)]
        writer.stream(True, writer.produce_bytes(kafkarecords.batch(records)))
        writer.answer(Responses=[{'Name': 'orders', 'PartitionResponses': [{'BaseOffset': offset}]}])
        reader.fetch(offset, Records=kafkarecords.batch(records, base_offset=offset), HighWatermark=offset + 1)
    net.write(path)


def seconds(bench: counting.Bench, variants: Sequence[Variant], path: str) -> list[float]:
    """The variants take turns on one processor, so that a change of the machine's speed affects all of them."""
    pinning = 'taskset', '-c', str(max(os.sched_getaffinity(0)))

    def run(variant: Variant) -> float:
        usage = bench.run(variant[0], ['-r', path, *variant[1]], before=pinning)[1]
        return float(usage.ru_utime + usage.ru_stime)

    with concurrent.futures.ThreadPoolExecutor(len(variants)) as pool:
        return list(pool.map(run, variants))


def measure(bench: counting.Bench, empty: str) -> None:
    """Print the ratios. They have no limit, because they depend on the processor's caches."""
    write_small_messages(path := os.path.join(bench.folder, 'small.pcap'))
    print(f"\nCPU time for {MESSAGES} small messages without the start-up, divided by the built-in dissector's")
    for mode, options in MODES.items():
        pair, ratios = [('without', options), ('with', options)], []
        for _ in range(ROUNDS):
            whole, start = seconds(bench, pair, path), seconds(bench, pair, empty)
            ratios.append((whole[1] - start[1]) / (whole[0] - start[0]))
        spread = f'{min(ratios):.2f} to {max(ratios):.2f} in {ROUNDS} pairs'
        print(
            f'  {mode:9} {statistics.median(ratios):.2f} ({spread})' + f'; the aim is {AIM}' * (mode == '-V'),
            flush=True,
        )
