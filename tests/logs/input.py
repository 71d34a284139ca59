#!/usr/bin/env python3
"""Checks the options of kafkashark-log, and what it does with files that are damaged, can't be read or are no logs.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import os
import pty
import shutil
import subprocess
import sys

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path.insert(0, os.path.join(HERE, '..', 'lib'))
import kafkalogs
import kafkarecords
import kafkatest

PROGRAM = sys.argv[1]
NOBODY = 65534


def check_options(report, logs, work):
    """Parts of a directory, in order of time."""
    capture = os.path.join(work, 'options.pcapng')
    code, _ = kafkalogs.convert(PROGRAM, '-o', capture, '--sort', '--topic', 'orders', '--topic', 'payments',
                                '--offset', '10-40', os.path.join(logs, 'kafka-4.4.0'))
    rows = kafkatest.fields(capture, ['kafka.log.topic', 'frame.time_epoch', 'kafka.record.offset'])
    times = [float(row[1][0]) for row in rows]
    report.check(code == 0 and {row[0][0] for row in rows} == {'orders', 'payments'} and times == sorted(times) and
                 all(any(10 <= int(offset) <= 40 for offset in row[2]) for row in rows if row[2] != ['']),
                 'with options: %s' % rows[:5])


def check_twice(report, logs, work):
    """A file that several paths lead to is written once."""
    folder, capture, counts = os.path.join(logs, 'kafka-4.4.0', 'orders-0'), os.path.join(work, 'twice.pcapng'), []
    for paths in [folder], [folder, folder + '/../orders-0', os.path.join(folder, '%020d.log' % 0)]:
        kafkalogs.convert(PROGRAM, '-o', capture, *paths)
        counts.append(len(kafkatest.fields(capture, ['frame.number'])))
    report.check(counts[0] == counts[1] > 0, 'once: %d packets, twice: %d' % tuple(counts))


def check_old_formats(report, logs, work):
    """Compressed messages don't tell their first offset, and those of format 0 no time."""
    capture = os.path.join(work, 'old.pcapng')
    for offset, folder in ((83, 'kafka-0.10.2.2/ships-0'), (313, 'kafka-1.1.1/labels-0')):
        kafkalogs.convert(PROGRAM, '-o', capture, '--offset', str(offset), os.path.join(logs, folder))
        rows = kafkatest.fields(capture, ['kafka.record.offset'])
        report.check(len(rows) == 1 and rows[0][0][0] == str(offset), '%s at %d: %s' % (folder, offset, rows))
    counts = []
    for options in ([], ['--from', '2000-01-01T00:00:00']):
        kafkalogs.convert(PROGRAM, '-o', capture, *options, os.path.join(logs, 'kafka-0.8.2.2', 'mills-0'))
        counts.append(len(kafkatest.fields(capture, ['frame.number'])))
    report.check(counts[0] == counts[1] > 0, 'without a time: %d batches, %d of them wanted' % tuple(counts))


def check_times(report, work):
    """A batch with records from 14:40 to 15:40 is wanted if any of them may be."""
    path, capture = os.path.join(work, 'times.log'), os.path.join(work, 'times.pcapng')
    first, last = 1797000000000, 1797003600000          # 2026-12-11T14:40:00 and an hour later
    for attributes, options, expected in (
            (0, ['--until', '2026-12-11T14:50:00'], 1), (0, ['--until', '2026-12-11T14:30:00'], 0),
            (0, ['--from', '2026-12-11T15:30:00'], 1), (0, ['--from', '2026-12-11T15:50:00'], 0),
            (kafkarecords.LOG_APPEND_TIME, ['--until', '2026-12-11T14:50:00'], 0)):
        with open(path, 'wb') as file:
            file.write(kafkarecords.batch([kafkarecords.record(0, None, b''),
                                           kafkarecords.record(1, None, b'', timestamp_delta=last - first)],
                                          attributes, base_timestamp=first, max_timestamp=last))
        kafkalogs.convert(PROGRAM, '-o', capture, *options, path)
        count = len(kafkatest.fields(capture, ['frame.number']))
        os.remove(capture)                              # An empty selection would leave it as it is.
        report.check(count == expected, '%s, attributes %d: %d batches' % (options, attributes, count))


def check_headers(report, logs, work):
    """Only headers: the same batches, without their records, in smaller packets; statistics count as before."""
    folder, rows, tables = os.path.join(logs, 'kafka-4.4.0', 'orders-0'), [], []
    for options in ([], ['--headers']):
        capture = os.path.join(work, 'headers%d.pcapng' % len(options))
        kafkalogs.convert(PROGRAM, '-o', capture, *options, folder)
        rows.append(kafkatest.fields(capture, ['frame.time_epoch', '_ws.col.Info', 'kafka.record_batch.records_count']))
        tables.append(kafkatest.tshark('-q', '-r', capture, '-z', 'kafka,tree'))
    found = kafkatest.fields(capture, ['frame.cap_len', 'kafka.record.value'])
    report.check(len(rows[0]) > 20 and [row[::2] for row in rows[0]] == [row[::2] for row in rows[1]] and
                 all(whole[1][0] in cut[1][0] for whole, cut in zip(*rows)),
                 'headers: %s, not %s' % (rows[1][:3], rows[0][:3]))
    report.check(all(int(row[0][0]) < 300 and not row[1] for row in found), 'with records: %s' % found[:3])
    report.check(tables[0] == tables[1], 'statistics of headers: %s, not %s' % (tables[1], tables[0]))


def check_wishes(report, logs, work):
    """What can't match anything is told."""
    capture = os.path.join(work, 'wishes.pcapng')
    for options, expected, words in (
            (['--topic', 'orders,payments'], 0, ''),
            (['--topic', 'nope'], 1, 'topic nope'), (['--topic', 'bücher'], 1, 'topic b'),
            (['--topic', 'ord*,*ments'], 0, ''), (['--topic', 'nope*'], 1, 'topic nope'),
            (['--topic', 'orders,nope'], 1, 'topic nope'),
            (['--partition', '77'], 1, 'partition 77'), (['--partition', '-3'], 2, '--partition -3'),
            (['--offset', '-5'], 2, '--offset -5'), (['--only-new'], 2, '--follow'),
            (['--from', '2026-12-18T00:00:00', '--until', '2026-12-17T00:00:00'], 2, 'later')):
        code, complaint = kafkalogs.convert(PROGRAM, '-o', capture, *options, os.path.join(logs, 'kafka-4.4.0'))
        report.check(code == expected and words in complaint and bool(words) == bool(complaint),
                     '%s: exit code %d, %s' % (options, code, complaint))
        if 'orders' not in options[-1]:
            report.check(os.path.getsize(capture) == size, '%s: the capture that was there is lost' % options)
        else:
            size = os.path.getsize(capture)
            topics = {row[0][0] for row in kafkatest.fields(capture, ['kafka.log.topic'])}
            report.check(topics == set(options[-1].split(',')) - {'nope'}, '%s: %s' % (options, topics))


def check_folders(report, logs, work):
    """Only the names that Kafka gives to those it deletes or moves keep them out. Folders without logs are told."""
    root, capture = os.path.join(work, 'folders'), os.path.join(work, 'folders.pcapng')
    for name in ('before-delete/orders-0', 'kafka-future/orders-0', 'orders-0.%032x-delete' % 1,
                 'orders-1.%032x-future' % 1):
        shutil.copytree(os.path.join(logs, 'kafka-4.4.0', 'orders-0'), os.path.join(root, name))
    os.mkdir(os.path.join(root, 'empty'))
    code, complaint = kafkalogs.convert(PROGRAM, '-o', capture, root)
    folders = {os.path.relpath(os.path.dirname(row[0][0]), root)
               for row in kafkatest.fields(capture, ['kafka.log.file'])}
    report.check(code == 0 and not complaint and folders == {'before-delete/orders-0', 'kafka-future/orders-0'},
                 'folders: exit code %d, %s, %s' % (code, complaint, folders))
    size = os.path.getsize(capture)
    for names, is_written in (['empty'], False), (['empty', 'before-delete'], True):
        code, complaint = kafkalogs.convert(PROGRAM, '-o', capture, *[os.path.join(root, name) for name in names])
        report.check(code == 1 and 'empty: no log segments there' in complaint and complaint.count('\n') == 1 and
                     (os.path.getsize(capture) != size) == is_written, '%s: exit code %d, %s' % (
                         names, code, complaint))


def check_overwriting(report, logs, work):
    """A broker's files stay as they are if the shell gives the first of them to -o; captures are written anew."""
    folder = os.path.join(work, 'precious')
    shutil.copytree(os.path.join(logs, 'kafka-4.4.0', 'orders-0'), folder)
    paths = [os.path.join(folder, name) for name in sorted(os.listdir(folder))]
    with open(paths[0], 'wb'):                      # an index without entries
        pass

    def contents():
        return [open(path, 'rb').read() for path in paths]

    before = contents()
    for i, path in enumerate(paths):
        code, complaint = kafkalogs.convert(PROGRAM, '-o', path, *(paths[i + 1:] or [folder]))
        report.check(code == 1 and path in complaint, '-o %s: exit code %d, %s' % (path, code, complaint))
    report.check(contents() == before, 'overwritten')
    capture = os.path.join(work, 'again.pcapng')
    with open(capture, 'wb'):                       # as mktemp makes it
        pass
    for _ in range(2):
        code, complaint = kafkalogs.convert(PROGRAM, '-o', capture, folder)
        report.check(code == 0 and os.path.getsize(capture) > 9999, 'again: exit code %d, %s' % (code, complaint))


def check_output_among_inputs(report, logs, work):
    """A capture in the folder that is read is no log, whatever its name is."""
    folder = os.path.join(work, 'among', 'orders-0')
    shutil.copytree(os.path.join(logs, 'kafka-4.4.0', 'orders-0'), folder)
    capture, sizes = os.path.join(folder, 'out.log'), []
    for _ in range(2):
        code, complaint = kafkalogs.convert(PROGRAM, '-o', capture, folder)
        sizes.append(os.path.getsize(capture))
        report.check(code == 0 and not complaint and sizes[0] == sizes[-1] > 9999, '-o out.log: %d, %s, %s bytes' % (
            code, complaint, sizes))


def check_changes_while_sorted(report, work):
    """Segments that are cleaned or cut before their batches are written: these are left out, and a line tells."""
    for name, change in (('cleaned', lambda path: os.rename(path + '.swap', path)),
                         ('cut', lambda path: os.truncate(path, 100))):
        folder = os.path.join(work, name)
        paths = [os.path.join(folder, 't-%d' % partition, '%020d.log' % 0) for partition in range(2)]
        for partition, path in enumerate(paths):
            batches = [kafkarecords.batch([kafkarecords.record(0, b'', b'%04d' % i * 200)], base_offset=i,
                                          max_timestamp=1000 * (2 * i + partition)) for i in range(300)]
            os.makedirs(os.path.dirname(path))
            for suffix, chosen in ('', batches), ('.swap', batches[1::3]):
                with open(path + suffix, 'wb') as file:
                    file.write(b''.join(chosen))
        capture = os.path.join(folder, 'sorted.pcapng')
        with subprocess.Popen([PROGRAM, '--sort', folder], stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            octets = process.stdout.read(100)       # it has read all, and waits until more of its output is read
            change(paths[0])
            octets += process.stdout.read()
            complaint = process.stderr.read().decode()
        with open(capture, 'wb') as file:
            file.write(octets)
        rows = kafkatest.fields(capture, ['kafka.log.partition', 'kafka.record.offset', 'kafka.record.value'])
        whole = [row for row in rows if row[0] == ['1']]
        report.check(process.returncode == 1 and complaint.count('\n') == 1 and paths[0] in complaint,
                     '%s: exit code %d, %s' % (name, process.returncode, complaint[:300]))
        report.check(len(whole) == 300 and len(whole) < len(rows) < 600 and
                     all(len(row[1]) == 1 and row[2][0].startswith((b'%04d' % int(row[1][0])).hex()) for row in rows),
                     '%s: %d packets, %d of the other partition, %s' % (name, len(rows), len(whole), rows[-1]))


def check_sparse(report, work):
    """A file that takes no space on the disk, but claims a batch of a GiB, makes no capture of that size."""
    path, capture = os.path.join(work, 'sparse.log'), os.path.join(work, 'sparse.pcapng')
    with open(path, 'wb') as file:
        file.write(kafkarecords.batch([kafkarecords.record(0, b'', b'')], length=(1 << 30) - 12))
        file.truncate(1 << 30)
    code, complaint = kafkalogs.convert(PROGRAM, '-o', capture, path)
    rows = kafkatest.fields(capture, ['kafka.record_batch.records_count'])
    report.check(code == 0 and os.path.getsize(capture) < 9999 and rows == [[['1']]], 'sparse: %d, %s, %d bytes, %s' % (
        code, complaint, os.path.getsize(capture), rows))


def check_damaged_numbers(report, work):
    """Long values are full of what looks like headers: batches that are damaged cost no other."""
    path, capture = os.path.join(work, 'numbers.log'), os.path.join(work, 'numbers.pcapng')
    records = [kafkarecords.record(i, None, i.to_bytes(8, 'big')) for i in range(200)]
    batches = [kafkarecords.batch(records, base_offset=200 * i) for i in range(1000)]
    size = len(batches[0])
    for numbers, damage in ([100], bytes(512)), ([0], bytes(512)), (range(0, 1000, 10), b'\xff' * 61):
        octets = bytearray(b''.join(batches))
        for number in numbers:
            octets[number * size:number * size + len(damage)] = damage
        with open(path, 'wb') as file:
            file.write(octets)
        code, complaint = kafkalogs.convert(PROGRAM, '--headers', '-o', capture, path)
        found = len(kafkatest.fields(capture, ['frame.number']))
        told = all('%d bytes from %d on are no records' % (size, number * size) in complaint for number in numbers)
        report.check(code == 0 and found == len(batches) - len(numbers) and told, '%s damaged: %d, %d packets, %s' % (
            numbers, code, found, complaint[:300]))


def check_bad_input(report, logs, work):
    """What is no log, cannot be read or is damaged gets a line; the rest is whole."""
    source = os.path.join(logs, 'kafka-4.4.0', 'orders-0', '00000000000000000000.log')
    folder = os.path.join(work, 'bad', 'orders-0')
    os.makedirs(folder)
    with open(source, 'rb') as file:
        octets = file.read()
    first = 12 + int.from_bytes(octets[8:12], 'big')
    cases = {
        'empty': b'',
        'text': b'not a log\n' * 20,
        'torn': octets[:first + 100],
        'zeros': octets[:first] + bytes(5000),
        'zeros, text': bytes(5000) + b'not a log\n' * 20,
        'noise': octets[:first] + b'\xff' * 777 + octets[first:],
        'gap': octets[:first] + bytes(4096) + octets[first:],
        'long gap': octets[:first] + bytes(3 << 20) + octets[first:],
        'length': octets[:first + 9] + b'\x01' + octets[first + 10:],       # of the second batch: 64 KiB more
        'beginning': b'\xff' * 50 + octets[50:],
        'magic': octets[:first + 16] + b'\x07' + octets[first + 17:],
    }
    second = 12 + int.from_bytes(octets[first + 8:first + 12], 'big')
    for name, content in cases.items():
        with open(os.path.join(folder, name), 'wb') as file:
            file.write(content)
    with open(os.path.join(folder, 'hole'), 'wb') as file:
        file.write(octets[:first])
        file.seek(3 << 20, os.SEEK_CUR)
        file.write(octets[first:])
    whole, capture = os.path.join(work, 'whole.pcapng'), os.path.join(work, 'bad.pcapng')
    kafkalogs.convert(PROGRAM, '-o', whole, source)
    batches = len(kafkatest.fields(whole, ['frame.number']))
    for name, packets, words in (
            ('empty', 0, ''), ('text', 0, '200 bytes from 0 on are no records'), ('torn', 2, 'is torn'),
            ('zeros', 1, ''), ('zeros, text', 0, '5200 bytes from 0 on are no records'),
            ('noise', batches, '777 bytes from %d on' % first), ('gap', batches, '4096 bytes from %d on' % first),
            ('long gap', batches, '3145728 bytes from %d on' % first),
            ('hole', batches, '3145728 bytes from %d on' % first),
            ('length', batches - 1, '%d bytes from %d on' % (second, first)),
            ('beginning', batches - 1, '%d bytes from 0 on' % first),
            ('magic', batches - 1, '%d bytes from %d on' % (second, first))):
        code, complaint = kafkalogs.convert(PROGRAM, '-o', capture, os.path.join(folder, name))
        count = len(kafkatest.fields(capture, ['frame.number']))
        os.remove(capture)
        report.check(code == 0 and count == packets and words in complaint and bool(words) == bool(complaint),
                     '%s: %d packets, exit code %d, %s' % (name, count, code, complaint))
    for arguments, expected in ((['-o', capture, folder + '/none'], 1), (['-o', capture], 2),
                                (['-o', capture, '--offset', '9-1', folder], 2), (['-o', '/nowhere/x', source], 1),
                                (['-o', os.path.join(folder, 'torn'), folder + '/torn'], 1)):
        code, complaint = kafkalogs.convert(PROGRAM, *arguments)
        report.check(code == expected and complaint.startswith('kafkashark-log: '), '%s: exit code %d, %s' % (
            arguments, code, complaint))


def check_damaged_copies(report, logs, work):
    """One wrong bit in the first batch of a deleted segment or a tiered copy hides neither that batch nor others."""
    folder, capture = os.path.join(work, 'copies', 'orders-0'), os.path.join(work, 'copies.pcapng')
    os.makedirs(folder)
    with open(os.path.join(logs, 'kafka-4.4.0', 'orders-0', '%020d.log' % 0), 'rb') as file:
        octets = bytearray(file.read())
    batches = len(list(kafkarecords.batches(octets)))
    for name, position, packets, words in (('%020d.log.deleted' % 0, 100, batches, ''), ('LOG', 100, batches, ''),
                                           ('%020d.log.deleted' % 0, 16, batches - 1, 'are no records')):
        path = os.path.join(folder, name)
        with open(path, 'wb') as file:
            file.write(octets[:position] + bytes([octets[position] ^ 4]) + octets[position + 1:])
        code, complaint = kafkalogs.convert(PROGRAM, '--all', '-o', capture, folder)
        os.remove(path)
        counts = [len(kafkatest.fields(capture, ['frame.number'], *options))
                  for options in ([], ['-Y', 'kafka.expert.bad_crc'])]
        report.check(code == 0 and counts == [packets, int(not words)] and words in complaint and
                     bool(words) == bool(complaint), '%s, byte %d: %d, %s, not %d packets, %s' % (
                         name, position, code, counts, packets, complaint))


def check_odd_files(report, logs, work):
    """Files of other programs, odd names and a folder without permission don't keep the program from the rest."""
    source = os.path.join(logs, 'kafka-4.4.0', 'orders-0')
    folder, capture = os.path.join(work, 'odd'), os.path.join(work, 'odd.pcapng')
    without = shutil.ignore_patterns('leader-epoch-checkpoint')
    shutil.copytree(source, os.path.join(folder, 'orders-0'), ignore=without)
    shutil.copytree(source, os.path.join(folder, 'closed-0'))
    odd = os.fsencode(folder) + b'/sp ace\n\xff\xc3\x28"-7'
    shutil.copytree(os.fsencode(os.path.join(folder, 'orders-0')), odd)
    for name, content in (('notes.txt', b'todo: nothing\n'), ('picture.png', b'\x89PNG\r\n\x1a\n' + bytes(range(256))),
                          ('zeros', bytes(999)), ('pro\x1b[31mgram.log', b'12:00 INFO started\n' * 99)):
        with open(os.path.join(folder, name), 'wb') as file:
            file.write(content)
    for name in 'pipe.log', 'cleaner-offset-checkpoint', 'orders-0/leader-epoch-checkpoint', 'orders-0/%020d.log' % 999:
        os.mkfifo(os.path.join(folder, name))
    elsewhere = os.path.join(work, 'elsewhere')
    shutil.copytree(source, elsewhere, ignore=without)
    for target, name in (elsewhere, 'linked-5'), (folder, '../elsewhere/back'), ('orders-0', 'again-3'):
        os.symlink(target, os.path.join(folder, name))
    program = shutil.copy(PROGRAM, work)  # The other user may be unable to enter the checkout.
    subprocess.run(['chmod', '-R', 'a+rX', folder, elsewhere, program], check=True)
    os.chmod(os.path.join(folder, 'closed-0'), 0)
    with open(capture, 'wb') as output:             # root may read everything
        run = subprocess.run([program, '--all', folder], stdout=output, stderr=subprocess.PIPE,
                             env=kafkatest.ENVIRONMENT,
                             **({'user': NOBODY, 'group': NOBODY, 'extra_groups': []} if os.getuid() == 0 else {}))
    os.chmod(os.path.join(folder, 'closed-0'), 0o755)
    lines = run.stderr.decode('utf-8', 'replace').splitlines()
    report.check(run.returncode == 1 and len(lines) == 2 and 'closed-0' in lines[0] and
                 'pro\\x1b[31mgram.log' in lines[1], 'odd files: exit code %d, %s' % (run.returncode, lines))
    rows = kafkatest.fields(capture, ['kafka.log.partition', 'kafka.log.content', 'kafka.record.offset'])
    partitions = [[row[1:] for row in rows if row[0] == [number]] for number in ('0', '5', '7')]
    report.check(len(partitions[0]) > 20 and partitions == [partitions[0]] * 3 and len(rows) == 3 * len(partitions[0]),
                 '%d packets, %s of the partitions' % (len(rows), list(map(len, partitions))))


def check_progress(report, logs, work):
    """On a terminal one sees how far the program is, and messages have lines of their own."""
    path = os.path.join(work, 'large.log')
    with open(os.path.join(logs, 'kafka-4.4.0', 'orders-0', '%020d.log' % 0), 'rb') as file:
        octets = file.read()
    with open(path, 'wb') as file:
        for _ in range(10000):
            file.write(octets)
    for capture, code, end in ((os.path.join(work, 'large.pcapng'), 0, '\r    \r'),
                               ('/dev/full', 1, '\r    \rkafkashark-log: /dev/full: No space left on device\r\n')):
        terminal, other_end = pty.openpty()
        with subprocess.Popen([PROGRAM, '--headers', '-o', capture, path], stderr=other_end,
                              env=kafkatest.ENVIRONMENT) as process:
            os.close(other_end)
            text = b''
            while True:
                try:
                    text += os.read(terminal, 4096)
                except OSError:                     # how a terminal ends
                    break
        os.close(terminal)
        text = text.decode()
        numbers = [int(part[:-1]) for part in text.split('\r') if part.endswith('%')]
        report.check(process.returncode == code and numbers == sorted(numbers) and numbers[0] == 0 and
                     numbers[-1] <= 100 and end in text, 'progress: %s' % text)


def check_version(report, logs, work):
    """Of packets that a newer program has written only the version is read."""
    capture, name = os.path.join(work, 'version.pcapng'), b'kafkashark.log\0\0\0\0'
    kafkalogs.convert(PROGRAM, '-o', capture, os.path.join(logs, 'kafka-4.4.0', 'payments-1'))
    with open(capture, 'rb') as file:
        octets = file.read()
    with open(capture, 'wb') as file:
        file.write(octets.replace(name + b'\1', name + b'\2'))
    rows = kafkatest.fields(capture, ['kafka.log.version', 'kafka.log.content', 'kafka.log.topic', 'kafka.undecoded'])
    report.check(rows and all(row[:3] == [['2'], [], []] and len(row[3]) == 1 for row in rows), 'version 2: %s' % rows)


def check_merged(report, work):
    """Beside the capture of the same minute, each batch that a client has sent is in the log, too."""
    rows = kafkatest.fields(kafkalogs.beside_capture(PROGRAM, work), ['kafka.log.partition', 'kafka.record_batch.crc'],
                            '-Y', 'kafka.log.topic == "txn-t" || kafka.produce_request')
    sent, written = ({crc for place, crcs in rows for crc in crcs if bool(place) == is_log} for is_log in (False, True))
    report.check(len(written) == 6 and len(sent & written) == 4,       # the markers of both partitions are the same
                  'sent: %s, in the log: %s' % (sent, written))


def main():
    report = kafkatest.Report()
    with kafkalogs.unpacked('logs') as work:
        logs = os.path.join(work, 'logs')
        check_options(report, logs, work)
        check_twice(report, logs, work)
        check_old_formats(report, logs, work)
        check_times(report, work)
        check_headers(report, logs, work)
        check_wishes(report, logs, work)
        check_folders(report, logs, work)
        check_overwriting(report, logs, work)
        check_output_among_inputs(report, logs, work)
        check_changes_while_sorted(report, work)
        check_sparse(report, work)
        check_damaged_numbers(report, work)
        check_bad_input(report, logs, work)
        check_damaged_copies(report, logs, work)
        check_odd_files(report, logs, work)
        check_progress(report, logs, work)
        check_version(report, logs, work)
        check_merged(report, work)
    report.end()


if __name__ == '__main__':
    main()
