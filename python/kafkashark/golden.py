"""Writes the Kafka messages of a capture as text, for regression tests of a client or broker: docs/regression-tests.md.

This module has the command line, --exact, and format 1 of the plain text, which only --check still needs. The current
texts are written by golden_plain and golden_stable.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import argparse
import collections
import contextlib
import decimal
import difflib
import os
import re
import sys
import tempfile
import xml.etree.ElementTree as ElementTree
from collections.abc import Iterator

from . import golden_findings, golden_format, golden_labels, golden_plain, golden_secrets, golden_stable, golden_tree
from . import options as common_options, program, reading, runner, system, tls_passes
from .golden_tree import ID, WIDTH, label, mark_uuids, normalized_value as value
from .inputs import Inputs
from .program import Failure
from .terminal import Progress

DESCRIPTION = 'Print the Kafka messages of a capture as text that is stable across test runs.'
EXAMPLES = """examples:
  kafkashark golden test.pcap --stable >expected.txt
  kafkashark golden test.pcap --check expected.txt"""
STATUSES = 'exit status: 0 on success, 1 if --check finds a difference, 2 if an input could not be read'


def dissect(capture: str, *options: str) -> str:
    """Return what tshark prints in two passes. Naming a preference of the plugin makes it fail without the plugin."""
    with system.default_settings() as settings:     # the same text for everyone, whatever their preferences
        run = runner.Tshark(capture, ['-2', '-okafka.headers_only:FALSE', *options], variables=settings | {'TZ': 'UTC'})
        with run.output() as output:
            text = output.read()
    if run.status:
        raise Failure(run.message)
    return text.decode('utf-8', 'replace')


# ------------------------------------------------------------------------------------------------------- as it is shown
# Layers that are not ours, so that their text is another matter.
OTHERS = re.compile(r'Frame \d+: |Ethernet II, |Linux cooked capture|Internet Protocol Version \d, |'
                    r'Transmission Control Protocol, |Transport Layer Security|\[\d+ Reassembled TCP Segments ')

# What Wireshark's releases write in ways of their own. Of bytes those before 4.4 show the first 36; a label that is too
# long has another mark since then, and not the same length; from 4.6 on a time is in a unit that fits, and a large
# floating-point number has an exponent. One in JSON has the exponent that was written, before 4.4. Text of Kafka's that
# looks alike, 1.7976931348623157E308, is as it is.
LONG_BYTES = re.compile(r'^([^:]*?)(?: \[…\])?: ([0-9a-f]{72})[0-9a-f]+…?$')
CUT = re.compile(r'^([^:]*?) \[(?:truncated|…)\]: (.{,150}).*')
DURATION = re.compile(r': (\d+\.\d+) (milli|micro|nano)seconds\]$')
EXPONENT = re.compile(r'(?<=: )-?\d(?:\.\d+)?e\+\d+$|(?<=Number value: )-?\d(?:\.\d+)?[eE]\+?\d+$')
SMALLER = {'milli': 3, 'micro': 6, 'nano': 9}


def as_by_all_releases(line):
    """A line as Wireshark 4.0 has it, whichever release has written it."""
    line = LONG_BYTES.sub(r'\1: \2…', line)
    line = CUT.sub(r'\1 [truncated]: \2', line)
    line = DURATION.sub(lambda time: ': %.9f seconds]' % decimal.Decimal(time[1]).scaleb(-SMALLER[time[2]]), line)
    line = EXPONENT.sub(lambda number: '{:f}'.format(decimal.Decimal(number[0])), line)
    return line.replace('<UNKNOWN> Message Type', '<UNKNOWN>')      # the dissector of Protobuf


def layers(lines):
    """The layers of a frame that are ours, each a list of lines."""
    found = []
    for line in lines:
        if line.startswith(' ') and found:
            found[-1].append(line)
        else:
            found.append([line])
    return [layer for layer in found if not OTHERS.match(layer[0])]


def frames(capture, options):
    """For each frame a line with its number and the Info column, and its layers, as Wireshark shows them."""
    text = dissect(capture, *options, '-P', '-O', 'kafka', '-o', 'gui.column.format:"No.","%m","Info","%i"',
                   '-okafka.malformed_values:TRUE')
    text = golden_format.HISTORY_OF_RECORDS.sub('', golden_format.VIOLATION_LINES.sub('', text))
    text = golden_format.with_numbered_tags(golden_format.RECORD_LENGTH_LINES.sub('', text))
    for frame in text.split('\n\n'):
        summary, *rest = frame.strip('\n').split('\n')
        if summary:
            yield (re.sub(r'^ *(\d+) ', r'frame \1: ', summary),
                   layers([as_by_all_releases(line) for line in rest if not line.startswith(golden_format.NEWER_LINES)]))


def exact(capture, options):
    """The lines of a capture's text, with all that Wireshark shows."""
    return [line for summary, shown in frames(capture, options)
            for line in (summary, *('    ' + line for layer in shown for line in layer))]


# ------------------------------------------------------------------------------------------------------------- format 1
# Fields by the last part of their filter names.
LEFT_OUT = re.compile(r'(\w+_)?(len|length|size|tagged_fields|correlation_id|crc|timestamp_delta|throttle_time)|'
                      r'pair')                  # the bearer token of OAUTHBEARER


def below(item):
    """The items below one that say something."""
    return [child for child in item if child.get('hide') != 'yes' and child.get('size') != '0' and
            not LEFT_OUT.fullmatch(child.get('name').split('.')[-1]) and not golden_format.is_newer_expert(child)]


def tree(item):
    """The lines of an item and of those below. What has only values below is one line, if that is not too long."""
    name, shown, _ = label(item)
    items = below(item)
    if not items:
        return ['%s: %s' % (name, value(item)) if shown else name]
    if not any(map(below, items)):
        values = [value(child) if label(child)[0] == name else '%s: %s' % (label(child)[0], value(child))
                  for child in items]
        line = '%s: %s' % (name, ', '.join(values))
        if len(ID.sub('ID', line)) <= WIDTH:
            return [line]
    return [name, *('    ' + line for child in items for line in tree(child))]


def message(client, layer):
    """The lines of a message: what it is, and its fields."""
    kind = re.match(r'(?:Kafka(?: 0\.7)?, )?(.*? (?:Request|Response)\b|.*)', layer.get('showname'))
    lines = ['%s: %s' % (client, kind[1])]
    for item in below(layer):
        if item.get('name') not in ('', 'kafka.request_header', 'kafka.response_header'):
            lines += ['    ' + line for field in below(item) or [item] for line in tree(field)]
    return lines


def find(element, name):
    """The value of the first field of this name, or None."""
    found = element.find(".//field[@name='%s']" % name)
    return None if found is None else found.get('show')


def exchanges(connection):
    """The messages of a connection, each request with its response."""
    found, waiting = [], {}
    for layer in connection:
        correlation = find(layer, 'kafka.correlation_id')
        if layer.find("field[@name='kafka.request_header']") is not None:
            waiting[correlation] = [layer]
            found.append(waiting[correlation])
        elif correlation in waiting:
            waiting.pop(correlation).append(layer)
        else:
            found.append([layer])
    return found


def packets(capture: str, options: list[str], cut_mark: str | None = None) -> ElementTree.Element:
    """Return the dissection of a capture as PDML. For `cut_mark`, see golden_labels."""
    text = dissect(capture, *options, '-T', 'pdml', '-J', 'tcp exported_pdu kafka')
    text = re.sub('[\x00-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]', '\ufffd', text)
    pdml = golden_format.join_record_lengths(ElementTree.fromstring(text.encode('utf-8')))
    if cut_mark:
        golden_labels.cut_items(pdml, cut_mark)
    return pdml


def conceal(pdml: ElementTree.Element) -> int:
    return golden_secrets.conceal(pdml.findall("packet/proto[@name='kafka']"))


def connections(pdml):
    """(client ID, Kafka's layers) of each connection, in the order of the client IDs."""
    streams = collections.defaultdict(list)
    for packet in pdml:
        for layer in packet.findall("proto[@name='kafka']"):
            if find(layer, 'kafka.incomplete') in golden_format.VERSION_1_INCOMPLETE:
                streams[golden_tree.stream_of(packet)].append(layer)
    clients = [(mark_uuids(find(found[0], 'kafka.exchange.client_id') or 'no client ID'), found)
               for found in streams.values()]
    return sorted(clients, key=lambda pair: ID.sub(r'\1', pair[0]))


def alike(capture: str, options: list[str], is_stable: bool = False, cut_mark: str | None = None) -> list[str]:
    """Return the lines of a capture's text in the current format, or none if it has no messages."""
    pdml = packets(capture, options, cut_mark)
    conceal(pdml)
    exchanges = golden_tree.exchanges(pdml)
    lines = golden_stable.text(exchanges) if is_stable else golden_plain.text(exchanges)
    return lines and [golden_format.FIRST_LINES['--stable' if is_stable else 'plain'], *lines]


def normalized(pdml):
    lines = []
    for client, connection in connections(pdml):
        lines.append('connection of %s' % client)
        last = []
        for exchange in exchanges(connection):
            texts = [message(client, layer) for layer in exchange]
            if last and last[0] == texts[0]:
                del lines[-sum(map(len, last)):]
            lines += [line for text in texts for line in text]
            last = texts
    return golden_tree.numbered(lines)


# --------------------------------------------------------------------------------------------------------- command line
def difference(expected, lines, name):
    """The lines of a unified difference. Where a part of it begins, it says in which message that is."""
    yield from golden_stable.version_changes(expected, lines)
    for line in difflib.unified_diff(expected, lines, name, 'now', lineterm=''):
        if line.startswith('@@'):
            before = expected[:int(re.match(r'@@ -(\d+)', line)[1])]
            line += ' ' + next((text for text in reversed(before) if not text.startswith(' ')), '')
        yield line


def warn(text: str) -> None:
    program.warn('warning: ' + text)


def read(path: str) -> list[str]:
    try:
        with open(path, 'rb') as file:
            lines = golden_format.decode(file.read()).split('\n')
    except UnicodeDecodeError as error:
        raise Failure('%s: not a text in UTF-8 or UTF-16' % path) from error
    while len(lines) > 1 and not lines[-1].strip():         # editors add blank lines at the end
        lines.pop()
    return golden_format.without_edits(lines)


def texts(a: argparse.Namespace, capture: str, options: list[str]) -> tuple[list[str], list[str] | None]:
    """Return the text of the capture, and the one to compare it with, if any."""
    stored = read(a.check) if a.check else None
    kind = '--exact' if a.exact else '--stable' if a.stable else None
    if stored:
        kind = golden_format.kind_to_check(a.check, stored, kind)
    cut_mark = golden_labels.mark_in(stored or [])
    if kind == '--exact':
        lines = exact(capture, options)
        if cut_mark:
            lines = [as_by_all_releases(golden_labels.cut_line(line, cut_mark)) for line in lines]
        if lines == stored:
            return lines, stored
        pdml = packets(capture, options)
        if stored:
            stored = golden_findings.with_current_findings(stored, lines, golden_findings.diagnosed(pdml))
            stored = golden_format.with_current_summaries(stored, lines)
        if lines != stored and conceal(pdml):
            warn('--exact shows passwords, keys and tokens, and this capture may have some; do not share the output')
        return lines, stored
    if cut_mark:
        warn('%s has only the beginnings of long decoded values; write it again to check them in full' % a.check)
    if kind != 'format 1':
        return alike(capture, options, kind == '--stable', cut_mark), stored
    warn('%s is in format 1, which does not check %s; write it again' % (a.check, golden_format.NOT_IN_VERSION_1))
    pdml = packets(capture, options, cut_mark)
    revealing = normalized(pdml)
    lines = normalized(pdml) if conceal(pdml) else revealing
    expected = golden_format.without_secrets(stored, revealing, lines)
    if expected != stored:
        warn('%s may contain passwords or keys, which are now concealed; write it again' % a.check)
    return lines, expected


@contextlib.contextmanager
def as_one_file(inputs: Inputs) -> Iterator[str]:
    """Yield the path of a plain copy of all inputs, because tshark makes two passes only over a file."""
    with tempfile.TemporaryDirectory(prefix='kafkashark-') as folder:
        if inputs.merged:
            inputs.merged.has_origin_comments = False       # --exact would show them
        with open(os.path.join(folder, 'capture'), 'wb') as copy:
            inputs.feed.write(copy)
        inputs.report_parts()
        if inputs.reported:
            raise Failure('the text would be incomplete')
        try:
            yield copy.name
        except Failure as failure:
            raise Failure(str(failure).replace(copy.name, inputs.label)) from failure


def compare() -> int:
    parser = common_options.create_parser('kafkashark-golden', 'FILE...', DESCRIPTION, EXAMPLES, STATUSES)
    common_options.add_files(parser)
    parser.add_argument('--check', metavar='FILE', help='compare with the text in FILE and print a diff')
    kinds = parser.add_mutually_exclusive_group()
    kinds.add_argument('--stable', action='store_true',
                       help='print what each client asks for and writes, whatever its connections, batches and retries')
    kinds.add_argument('--exact', action='store_true',
                       help='print the full dissection, including secrets and values that vary between runs')
    parser.add_argument('-Y', metavar='FILTER', default='kafka', help='include only frames that match a display filter')
    parser.add_argument('-d', metavar='PORT,PROTOCOL', action='append', default=[],
                        help='Decode As rule for tshark, such as tcp.port==19092,kafka')
    parser.add_argument('-o', metavar='PREFERENCE', action='append', default=[],
                        help='set a tshark preference, as NAME:VALUE')
    a = common_options.parse(parser)
    inputs = Inputs(a.files, a.kind)
    with as_one_file(inputs) as capture:
        whole = Inputs([capture])
        whole.unfounded = inputs.unfounded
        transport = reading.probe(whole, a.decoding, Progress(not a.quiet, whole.size))
        for omission in transport.omissions():
            warn(omission)
        tcp = transport.tcp if transport.tcp is tls_passes.REORDERING else []
        lines, expected = texts(a, capture, [*tcp, *a.decoding, '-Y', 'kafka && (%s)' % a.Y])
    if not lines:
        raise Failure('%s: no Kafka messages' % inputs.label)
    if expected and lines != expected and list(map(str.rstrip, lines)) == list(map(str.rstrip, expected)):
        warn('the texts differ only in spaces at the ends of lines; if an editor has changed them, write it again')
    sys.stdout.reconfigure(encoding='utf-8')
    for line in difference(expected, lines, a.check) if a.check else lines:
        print(line)
    return int(bool(a.check) and lines != expected)


def main():
    return program.call(compare, 'kafkashark-golden', failed=2, interrupted=None)


if __name__ == '__main__':
    sys.exit(main())
