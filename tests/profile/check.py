#!/usr/bin/env python3
"""Checks that what was made for the built-in Kafka dissector works unchanged.

All filter names of the built-in dissector, of each release in tests/fields/, are used: by `tshark -T fields`, by a Lua
script as fields and as display filters, and by a profile as columns and colour rules; so are the built-in's names of
values. The same captures are read with the built-in dissector and with the plugin. Where the built-in reads a message
without a complaint, both must say the same. differences.tsv has the exceptions, and why the built-in is wrong there.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import collections
import os
import re
import shutil
import sys
import tempfile
import xml.etree.ElementTree as ElementTree

HERE = os.path.dirname(os.path.realpath(__file__))
sys.path[:0] = [os.path.join(HERE, '..', folder) for folder in ('lib', 'oracle')]
import archive
import builtin
import casefiles
import kafkatest

RUNS = 'random-1', 'random-2', 'smallest'       # of the oracle: messages of all versions
CAPTURES = 'franz-go-1.22', 'kafkajs-2.2.4', 'old-1.1.1-mixed-formats'
COLOURED = 'kafkajs-2.2.4'

MESSAGE = re.compile(r'(\w+) v\d+ (Request|Response)')          # in the Info column
OLD_FORMATS = 'message formats 0 and 1'
# In an ApiVersions response the built-in complains of each API that it does not know, and reads on.
HARMLESS = {'kafka.unknown_api_key', 'kafka.unsupported_api_version'}


def value(text):
    """What a value says: the built-in has a text for null."""
    return kafkatest.time(text.replace('[ Null ]', ''))


class Dissector:
    """The built-in dissector or the plugin, and the ways to ask for fields: each gives (frame, filter) -> values."""

    def __init__(self, folder, environment):
        self.folder, self.environment = folder, dict(environment, KAFKASHARK_HOME=folder)
        os.makedirs(os.path.join(folder, 'wireshark', 'profiles', 'old'))
        registered = {line.split('\t')[2] for line in self.tshark('-G', 'fields').split('\n') if line.startswith('F\t')}
        self.names = [name for name in builtin.names() if name in registered]

    def tshark(self, *arguments):
        return kafkatest.tshark(*arguments, environment=self.environment)

    def write(self, name, lines):
        path = os.path.join(self.folder, name)
        with open(path, 'w', encoding='utf-8') as file:
            file.writelines(line + '\n' for line in lines)
        return path

    def fields(self, path):
        rows = kafkatest.fields(path, self.names, environment=self.environment)
        # A single empty value can't be told from none.
        return {(frame, name): cell for frame, row in enumerate(rows, 1) for name, cell in zip(self.names, row)
                if any(map(value, cell))}

    def listener(self, path, filters=()):
        """A Lua script. Filters have no values."""
        script = shutil.copy(os.path.join(HERE, 'listener.lua'), self.folder)
        heard = {}
        for line in self.tshark('-q', '-r', path, '-X', 'lua_script:' + script, '-X', 'lua_script1:' + self.write(
                'filters', [*self.names, *filters])).split('\n')[:-1]:
            frame, name, values = line.split('\t')
            heard[int(frame), name] = values.split('\x1f')
        return heard

    def columns(self, path):
        self.write('wireshark/profiles/old/preferences', ['gui.column.format: ' + ', '.join(
            '"%s", "%%Cus:%s:0:U"' % (name, name) for name in self.names)])
        packets = ElementTree.fromstring(self.tshark('-C', 'old', '-2', '-r', path, '-T', 'psml')).findall('packet')
        # Wireshark leaves out empty values at the beginning.
        return {(frame, name): [text for text in section.text.split(',') if value(text)]
                for frame, packet in enumerate(packets, 1) for name, section in zip(self.names, packet)
                if section.text and any(map(value, section.text.split(',')))}

    def colours(self, path, names):
        """Frame -> the first of the rules that it passes; there is one for each name."""
        self.write('wireshark/profiles/old/colorfilters', ['@%s@%s@[65535,65535,65535][0,0,0]' % (name, name)
                                                           for name in names])
        text = self.tshark('-C', 'old', '--color', '-r', path, '-T', 'fields', '-e', 'frame.coloring_rule.name')
        return dict(enumerate(text.split('\n')[:-1], 1))


class Comparison:
    def __init__(self, report, old, new):
        self.report, self.old, self.new = report, old, new
        release = re.search(r'\d+\.\d+', old.tshark('--version'))[0]
        self.differences = [line for line in builtin.differences() if release in line.releases]
        self.compared = set()           # names that the built-in finds
        self.found = set()              # names that the plugin finds
        rows = [line.split('\t') for line in old.tshark('-G', 'values').split('\n') if line.startswith('V\tkafka.')]
        self.value_filters = sorted({'%s == "%s"' % (row[1], row[3]) for row in rows})      # kafka.error == "No Error"

    def messages(self, path):
        """Frame -> its messages, of the frames that the built-in reads without a complaint."""
        complaints = [name for name in self.old.names if builtin.names()[name] == 'FT_NONE']
        read = {}
        said = kafkatest.fields(path, ['kafka.len', '_ws.malformed', '_ws.short', *complaints],
                                environment=self.old.environment)
        known = kafkatest.fields(path, ['_ws.col.Info', 'kafka.message_magic'], environment=self.new.environment)
        for frame, ((size, malformed, short, *faults), (info, formats)) in enumerate(zip(said, known), 1):
            messages = [' '.join(message) for message in MESSAGE.findall(' '.join(info))]
            harmless = HARMLESS if {message.split()[0] for message in messages} == {'ApiVersions'} else set()
            if size and not malformed and not short and not any(
                    fault for name, fault in zip(complaints, faults) if name not in harmless):
                read[frame] = messages + [OLD_FORMATS] * bool({'0', '1'}.intersection(formats))
        return read

    def compare(self, where, read, old, new):
        """What both say of the frames that the built-in can read is the same, or the table has the reason."""
        self.found.update(name for _, name in new)
        for frame, name in sorted(old.keys() | new.keys()):
            if frame not in read or name.split()[0] not in self.old.names:
                continue
            was, now = ([value(text) for text in values] if values is not None else None
                        for values in (old.get((frame, name)), new.get((frame, name))))
            if was is not None:
                self.compared.add(name)
            if was != now:
                reasons = [line for line in self.differences if line.explains(name.split()[0], read[frame], was, now)]
                for line in reasons:
                    line.needed = True
                self.report.check(reasons, '%s, frame %d, %s: %s was %s, and is %s' % (
                    where, frame, ', '.join(read[frame]), name, was, now))

    def check_capture(self, path, where, is_real):
        read = self.messages(path)
        filters = self.value_filters if is_real else []
        self.compare(where + ', -T fields', read, self.old.fields(path), self.new.fields(path))
        self.compare(where + ', Lua', read, self.old.listener(path, filters), self.new.listener(path, filters))
        if is_real:
            self.compare(where + ', columns', read, self.old.columns(path), self.new.columns(path))

    def check_colours(self, path):
        """Both colour what their filters find. Rules that are rarely met come first, so that each gets its turn."""
        frequency = collections.Counter(name for _, name in self.new.listener(path))
        for dissector in self.old, self.new:
            names = sorted(dissector.names, key=lambda name: (frequency[name], name))
            found = dissector.listener(path)
            for frame, rule in dissector.colours(path, names).items():
                wanted = next((name for name in names if (frame, name) in found), '')
                self.report.check(rule == wanted, 'colours: the rule of frame %d is %s, not %s' % (frame, rule, wanted))

    def check_exports(self, path):
        """What -T fields finds is in PDML, and so in JSON, too."""
        found = collections.defaultdict(set)
        for frame, name in self.new.fields(path):
            found[frame].add(name)
        for frame, packet in enumerate(kafkatest.packets(path), 1):
            missing = found[frame] - {item.name for layer in packet.layers for item in (layer, *layer.walk())}
            self.report.check(not missing, 'PDML, frame %d: %s are missing' % (frame, sorted(missing)))

    def check_port(self, path):
        """A port that the profile has in Decode As is Kafka's, and 9092 still is. Responses alone are not recognized."""
        capture = kafkatest.Capture()
        for port in 21212, 9092:
            capture.connection(port, late=True).response(bytes.fromhex('00000001 0000 00000000'))
        capture.write(path)
        for dissector in self.old, self.new:
            dissector.write('wireshark/profiles/old/decode_as_entries',
                            ['decode_as_entry: tcp.port,21212,(none),Kafka'])
            found = kafkatest.fields(path, ['tcp.srcport'], '-C', 'old', '-Y', 'kafka.request_missing',
                                     environment=dissector.environment)
            self.report.check(found == [[['21212']], [['9092']]], 'Decode As: there is Kafka on %s' % found)

    def check_faults(self, path):
        """Both find the faults in builtin.case by the names there."""
        capture = kafkatest.Capture()
        faults = casefiles.read(os.path.join(casefiles.FOLDER, 'builtin.case'))
        for case in faults:
            casefiles.send(capture, case)
        capture.write(path)
        for dissector, names in (self.old, self.compared), (self.new, self.found):
            found = dissector.listener(path)
            for message in (message for case in faults for message in case.messages):
                for where, name, _, _ in message.expected:
                    if (message.frame, name) in found:
                        names.add(name)
                    elif name in dissector.names and not self.reasons(name):
                        self.report.check(False, '%s: %s is not found' % (where, name))

    def reasons(self, name):
        return [line for line in self.differences if name in line.names]

    def check_names(self):
        """Each name was found by both, and each line of the table was needed."""
        for name in builtin.names():
            reasons = self.reasons(name)
            if name in self.old.names and name not in self.compared:
                for line in reasons:
                    line.needed = True
                self.report.check(reasons, 'the built-in never finds %s: this test proves nothing' % name)
            self.report.check(name in self.found or reasons, 'the plugin never finds %s' % name)
        for line in self.differences:
            self.report.check(line.needed, 'no longer needed: %s' % line.text)


def main():
    kafkatest.require_lua()
    report = kafkatest.Report()
    os.umask(0o022)                     # tshark may run as another user
    with tempfile.TemporaryDirectory() as work:
        os.chmod(work, 0o755)
        comparison = Comparison(report, Dissector(os.path.join(work, 'built-in'), kafkatest.BUILTIN),
                                Dissector(os.path.join(work, 'plugin'), {}))
        for name in CAPTURES:
            comparison.check_capture(kafkatest.captures()[name], name, True)
        for name in RUNS:
            run = os.path.join(work, name)
            archive.unpack(os.path.join(kafkatest.ROOT, 'pcaps', 'oracle', name + '.tar.xz'), run)
            comparison.check_capture(os.path.join(run, 'cases.pcap'), name, False)
        comparison.check_colours(kafkatest.captures()[COLOURED])
        comparison.check_exports(kafkatest.captures()[COLOURED])
        comparison.check_port(os.path.join(work, 'port.pcap'))
        comparison.check_faults(os.path.join(work, 'faults.pcap'))
    comparison.check_names()
    report.end()


if __name__ == '__main__':
    main()
