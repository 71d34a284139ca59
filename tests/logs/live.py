#!/usr/bin/env python3
"""Checks that kafkashark-log follows a log that a broker writes, and that Wireshark has it as an interface.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import os
import shutil
import signal
import struct
import subprocess
import sys
import tarfile
import tempfile

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'lib'))
import kafkarecords
import kafkatest
from polling import wait_for_poll
from waiting import TIMEOUT, running, wait_until

PROGRAM = sys.argv[1]
PARTITION = 'logs/kafka-4.4.0/orders-0'
PARTITIONS = PARTITION, 'logs/kafka-4.4.0/payments-1'
NOBODY = 65534
ENHANCED_PACKET_BLOCK = 6


def batches(capture):
    return [tuple(values[0] for values in row)
            for row in kafkatest.fields(capture, ['kafka.log.file', 'kafka.log.position', 'kafka.log.size'])]


def wait_for_packets(capture, number, process):
    """Counts the complete blocks itself, because tshark fails on a file that ends within one."""
    def written():
        with open(capture, 'rb') as file:
            data, position, found = file.read(), 0, 0
        while position + 8 <= len(data):
            kind, length = struct.unpack_from('=II', data, position)
            position += length
            found += kind == ENHANCED_PACKET_BLOCK and position <= len(data)
        return found
    wait_until(lambda: os.path.exists(capture) and written() >= number, '%d packets in %s' % (number, capture), process)


def check_growth(report, work, whole):
    """Segments grow and are added, and none of their batches is missed, doubled or cut."""
    folder, capture = os.path.join(work, 'growing', 'orders-0'), os.path.join(work, 'growing.pcapng')
    os.makedirs(folder)
    segments = sorted(name for name in os.listdir(whole) if name.endswith('.log'))
    with open(capture, 'wb') as output, running([PROGRAM, '--follow', os.path.join(work, 'growing')], stdout=output,
                                                stderr=subprocess.PIPE) as process:
        for name in segments:
            with open(os.path.join(whole, name), 'rb') as source, open(os.path.join(folder, name), 'wb') as target:
                octets = source.read()
                for begin in range(0, len(octets), 1 + len(octets) // 2):       # ends within a batch
                    size = os.path.getsize(capture)
                    target.write(octets[begin:begin + 1 + len(octets) // 2])
                    target.flush()
                    wait_until(lambda: os.path.getsize(capture) > size, 'the next packets of ' + name, process)
        os.rename(os.path.join(folder, segments[0]), os.path.join(folder, segments[0] + '.deleted'))
        wait_for_poll(os.path.dirname(folder))
        process.send_signal(signal.SIGTERM)
        complaint = process.communicate(timeout=TIMEOUT)[1]
    report.check(process.returncode == 0 and not complaint, 'exit code %d, %s' % (process.returncode, complaint))

    expected = os.path.join(work, 'whole.pcapng')
    subprocess.run([PROGRAM, '-o', expected, whole], check=True)
    places = [[(os.path.basename(path), *place) for path, *place in batches(path)] for path in (capture, expected)]
    report.check(len(places[1]) > 5 and places[0] == places[1], 'followed: %s, at once: %s' % tuple(places))


def count(capture):
    return len(kafkatest.fields(capture, ['frame.number'])) if os.path.getsize(capture) else 0


def check_changes(report, work):
    """What brokers do with a segment while it is followed: how many packets there are before and after."""
    batches = [kafkarecords.batch([kafkarecords.record(0, b'', b'value %d' % i)], base_offset=i) for i in range(20)]
    folder, capture = os.path.join(work, 'changing'), os.path.join(work, 'changing.pcapng')
    path = os.path.join(folder, 't-0', '0.log')

    def write(octets, position=0, length=None):
        with open(path, 'r+b' if os.path.exists(path) else 'wb') as file:
            if length is not None:
                file.truncate(length)
            file.seek(position)
            file.write(octets)

    def compact():
        """The log cleaner's new segment lacks some batches; the broker has added one to it."""
        with open(path + '.swap', 'wb') as file:
            file.write(b''.join(batches[1:10:2] + batches[10:11]))
        os.rename(path + '.swap', path)

    def create_again():
        os.rename(os.path.dirname(path), os.path.join(folder, 't-0.%032x-delete' % 1))
        os.mkdir(os.path.dirname(path))
        write(b''.join(batches[:5]))

    def create_later():
        """The new folder has the inode of the old one: file systems use them again."""
        os.remove(path)
        os.rename(os.path.dirname(path), folder + '-away')
        wait_for_poll(folder)
        os.rename(folder + '-away', os.path.dirname(path))
        write(b''.join(others[:5]))

    size = len(batches[0])
    others = [kafkarecords.batch([kafkarecords.record(0, b'', b'other %d' % i)], base_offset=i) for i in range(5, 15)]
    damaged = b''.join(batches[:5])
    damaged = damaged[:2 * size - 10] + bytes(60) + damaged[2 * size + 50:]     # a lost sector of two batches
    for name, before, change, packets, options in (
            ('behind damaged ones', damaged, lambda: write(b''.join(batches[5:7]), 5 * size), (4, 6), []),
            ('preallocated', b''.join(batches[:2]) + bytes(65536),
             lambda: write(b''.join(batches[2:4]), 2 * size), (2, 4), []),
            ('cut and written anew', b''.join(batches[:10]), lambda: write(b''.join(others), 5 * size, 5 * size),
             (10, 20), []),
            ('renamed as it is deleted', b''.join(batches[:10]),
             lambda: os.rename(os.path.dirname(path), os.path.join(folder, 't-0.%032x-delete' % 1)), (10, 10), []),
            ('compacted', b''.join(batches[:10]), compact, (10, 11), []),
            ('compacted, only new ones', b''.join(batches[:10]), compact, (0, 1), ['--only-new']),
            ('topic deleted and created again', b''.join(batches[:10]), create_again, (10, 15), []),
            ('topic created again a while later', b''.join(batches[:10]), create_later, (10, 15), []),
            ('only new ones, the first half written', batches[0] + batches[1][:40],
             lambda: write(batches[1][40:] + batches[2], size + 40), (0, 2), ['--only-new'])):
        shutil.rmtree(folder, ignore_errors=True)
        os.makedirs(os.path.dirname(path))
        write(before)
        with running([PROGRAM, '--follow', '-o', capture, *options, folder], stderr=subprocess.PIPE) as process:
            wait_for_packets(capture, packets[0], process)
            wait_for_poll(folder)
            found = [count(capture)]
            change()
            wait_for_packets(capture, packets[1], process)
            wait_for_poll(folder)
            process.terminate()
            complaint = process.communicate(timeout=TIMEOUT)[1]
        found.append(count(capture))
        os.remove(capture)
        report.check(tuple(found) == packets and not complaint, '%s: %s packets, not %s; %s' % (
            name, found, packets, complaint))


def check_own_output(report, work, whole):
    """What is written into the folder that is followed is not read again."""
    folder = os.path.join(work, 'own', 'orders-0')
    shutil.copytree(whole, folder)
    capture = os.path.join(folder, 'out.log')
    for options, output in (['-o', capture], None), ([], capture):
        with open(output or os.devnull, 'wb') as file, running(
                [PROGRAM, '--follow', *options, folder], stdout=file, stderr=subprocess.PIPE) as process:
            wait_until(lambda: os.path.exists(capture) and os.path.getsize(capture) > 9999, 'the packets', process)
            wait_for_poll(folder)
            process.terminate()
            complaint = process.stderr.read()
        files = {row[0][0] for row in kafkatest.fields(capture, ['kafka.log.file'])}
        report.check(files and capture not in files and not complaint, 'own output: %s, %s' % (files, complaint))


def check_large_cut(report, work):
    """A follower cuts off more than is remembered of each batch: hardly any of the others is written again."""
    batch = kafkarecords.batch([kafkarecords.record(0, None, b'value')])
    path, capture = os.path.join(work, 'long.log'), os.path.join(work, 'long.pcapng')
    with open(path, 'wb') as file:
        file.write(b''.join(offset.to_bytes(8, 'big') + batch[8:] for offset in range(5000)))
    with running([PROGRAM, '--follow', '-o', capture, path]) as process:
        wait_for_packets(capture, 5000, process)
        with open(path, 'r+b') as file:
            file.truncate(3000 * len(batch))
            file.seek(0, os.SEEK_END)
            file.write((3000).to_bytes(8, 'big') + batch[8:])
        wait_for_packets(capture, 5001, process)
        process.terminate()
    report.check(5000 < count(capture) < 5100, 'after a large cut: %d packets' % count(capture))


def check_memory(report, work):
    """What is kept of batches does not grow with their number."""
    batch, peaks = kafkarecords.batch([kafkarecords.record(0, None, b'')]), []
    path, capture = os.path.join(work, 'many.log'), os.path.join(work, 'many.pcapng')
    for number in (1000, 500000):
        with open(path, 'wb') as file:
            file.write(b''.join(offset.to_bytes(8, 'big') + batch[8:] for offset in range(number)))
        with running([PROGRAM, '--follow', '-o', capture, '--offset', str(number - 1), path]) as process:
            wait_for_packets(capture, 1, process)
            with open('/proc/%d/status' % process.pid, encoding='ascii') as file:
                peaks.append(next(int(line.split()[1]) for line in file if line.startswith('VmHWM')))
            process.terminate()
        report.check(count(capture) == 1, 'the last of %d batches is missing' % number)
        os.remove(capture)
    report.check(peaks[1] < peaks[0] + 8192, 'memory for 1000 and 500,000 batches: %s KiB' % peaks)


def check_end_of_reader(report, whole):
    """The program ends with what reads its packets, also if the broker writes nothing more."""
    with running([PROGRAM, '--follow', whole], stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        process.stdout.read(100)
        wait_for_poll(whole)                        # all of the log is written
        process.stdout.close()
        process.wait(TIMEOUT)
        complaint = process.stderr.read()
    report.check(process.returncode == 0 and not complaint, 'without a reader: exit code %s, %s' % (
        process.returncode, complaint))


def check_permissions(report, work, whole):
    """What can't be read is told; there is nothing to wait for if that is all."""
    folder = os.path.join(work, 'closed', 'orders-0')
    shutil.copytree(whole, folder)
    os.chmod(os.path.dirname(folder), 0o755)
    segments = sorted(os.path.join(folder, name) for name in os.listdir(folder) if name.endswith('.log'))
    user = {'user': NOBODY, 'group': NOBODY, 'extra_groups': []} if os.getuid() == 0 else {}
    program = shutil.copy(PROGRAM, work)  # The other user may be unable to enter the checkout.
    os.chmod(program, 0o755)
    for path in segments:
        os.chmod(path, 0)
    for arguments in (['--follow', folder], ['--capture', '--fifo', '/dev/null', '--folder', os.path.dirname(folder)]):
        run = subprocess.run([program, *arguments], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True,
                             timeout=TIMEOUT, check=False, **user)
        report.check(run.returncode == 1 and arguments[-1] in run.stderr, '%s: %d, %s' % (
            arguments, run.returncode, run.stderr))
    os.chmod(segments[0], 0o644)
    with running([program, '--follow', folder], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True,
                 **user) as process:
        lines = [process.stderr.readline() for _ in segments[1:]]
        wait_for_poll(folder)
        process.terminate()
        rest = process.stderr.read()
    report.check(all(path in line for path, line in zip(segments[1:], lines)) and not rest, 'closed: %s, %s' % (
        lines, rest))


def check_interface(report, work, whole):
    """Wireshark lists the interface, and captures from it."""
    folder = os.path.join(work, 'extcap')
    os.mkdir(folder)
    os.chmod(folder, 0o755)                     # whatever the umask is
    shutil.copy(PROGRAM, folder)
    place = {'WIRESHARK_EXTCAP_DIR': folder}
    listing = kafkatest.tshark('-D', environment=place)
    report.check('kafkashark-log (Kafka log directory)' in listing, 'not listed: %s' % listing)
    for options, expected in (({'folder': whole}, ['orders'] * 3),
                              ({'folder': os.path.dirname(whole), 'topic': 'payments, orders',
                                'from': '2026-12-17T06:56:58'}, ['orders'] * 5 + ['payments'])):
        chosen = [word for name, value in options.items()
                  for word in ('-o', 'extcap.kafkashark_log.%s:%s' % (name, value))]
        text, complaint = kafkatest.tshark('-i', 'kafkashark-log', *chosen, '-a', 'packets:%d' % len(expected), '-T',
                                           'fields', '-e', 'kafka.log.topic', environment=place, stderr=True)
        report.check(text.split() == expected and 'rror' not in complaint, 'captured: %s, %s' % (text, complaint))


def main():
    report = kafkatest.Report()
    with tempfile.TemporaryDirectory() as work:
        with tarfile.open(os.path.join(HERE, 'logs.tar.xz')) as archive:
            archive.extractall(work, [member for member in archive if member.name.startswith(PARTITIONS)])
        subprocess.run(['chmod', '-R', 'a+rX', work], check=True)
        whole = os.path.join(work, PARTITION)
        check_growth(report, work, whole)
        check_changes(report, work)
        check_own_output(report, work, whole)
        check_large_cut(report, work)
        check_memory(report, work)
        check_end_of_reader(report, whole)
        check_permissions(report, work, whole)
        check_interface(report, work, whole)
    report.end()


if __name__ == '__main__':
    main()
