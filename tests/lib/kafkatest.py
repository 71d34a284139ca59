"""Shared by the test programs: runs tshark with the plugin, parses its trees, and writes captures.

Importing this proves nothing yet: the first call of tshark() makes sure that the plugin of this build is the one that
decodes, and ends the program with a clear line if it is not.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import functools
import gc
import json
import os
import re
import shlex
import signal
import struct
import subprocess
import sys
import warnings
import xml.etree.ElementTree as ElementTree

import chosen_wireshark

ROOT = os.path.realpath(os.path.join(os.path.dirname(__file__), '..', '..'))
BUILD = os.path.abspath(os.environ.get('KAFKASHARK_BUILD') or os.path.join(ROOT, 'build'))
TSHARK = os.path.join(ROOT, 'scripts', 'tshark')
SKIPPED = 77            # the exit code that tells ctest that a test could not be made here
IN_CI = os.environ.get('CI') == 'true'

chosen_wireshark.put_first()

# A data folder with which tshark starts faster: see tests/CMakeLists.txt.
if os.path.isdir(os.path.join(BUILD, 'tests', 'wireshark-data')):
    os.environ.setdefault('KAFKASHARK_DATA', os.path.join(BUILD, 'tests', 'wireshark-data'))

# What Python has deprecated is an error, in the test and in each Python program that it starts.
warnings.simplefilter('error', DeprecationWarning)
os.environ['PYTHONWARNINGS'] = 'error::DeprecationWarning'

# Trees have millions of objects and no cycles. By default, the collector would traverse them again and again.
gc.set_threshold(1000000)

# A shell starts background jobs with SIGINT ignored. The programs that tests interrupt must not inherit that.
signal.signal(signal.SIGINT, signal.default_int_handler)

# The same text for everyone, whatever their language and time zone.
LOCALE = {'LC_ALL': 'C.UTF-8', 'LANGUAGE': '', 'TZ': 'UTC'}
ENVIRONMENT = dict(os.environ, **LOCALE)
# What to add to it to see what Wireshark's built-in dissector says.
BUILTIN = {'KAFKASHARK_BUILTIN': '1'}
# What to add to it in a test that signals or measures a process, which then shares no start (sharing.py).
OWN_START = {'KAFKASHARK_SHARED_START': ''}


# ------------------------------------------------------------------------------------------------------------ tshark
@functools.lru_cache(maxsize=None)
def require_plugin():
    """Ends the program unless the plugin is loaded: without it the built-in dissector would be tested."""
    if os.environ.get('KAFKASHARK_CHECKED_BUILD') == BUILD and not os.environ.get('KAFKASHARK_BUILTIN'):
        return                          # ctest has run the same check first: see tests/CMakeLists.txt
    check = subprocess.run([TSHARK, '--check'], env=ENVIRONMENT, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if check.returncode:
        sys.exit(check.stdout.decode('utf-8', 'replace').strip())


def is_decoding_expert(name: str) -> bool:
    """Return whether a field is an expert info, other than the violation that the diagnosis adds to many of them."""
    return name.startswith('kafka.expert.') and name != 'kafka.expert.protocol_violation'


def tshark(*arguments, environment=None, stderr=False):
    """What tshark prints; with `stderr`, a pair of that and of what it complains. Ends the program if tshark fails."""
    require_plugin()
    run = subprocess.run([TSHARK, *arguments], env=dict(ENVIRONMENT, **(environment or {})), capture_output=True)
    complaint = run.stderr.decode('utf-8', 'replace')
    if run.returncode:
        sys.exit('tshark exits with %d: %s' % (run.returncode, complaint))
    text = run.stdout.decode('utf-8', 'replace')
    return (text, complaint) if stderr else text


@functools.cache
def version():
    return tshark('--version')


def series():
    """Return Wireshark's release series, such as (4, 6)."""
    return tuple(map(int, re.search(r'(\d+)\.(\d+)', version()).groups()))


def has_lua():
    return bool(re.search(r'(with\s+|\+)Lua\b', version()))


def builds_whole_tree_for_fields():
    """Whether -T fields gets a visible tree from Wireshark, as it does before 4.4."""
    return series() < (4, 4)


def require_lua():
    """Skips the test where tshark can't run Lua scripts."""
    if not has_lua():
        skip('this tshark has no Lua')


class Item:
    """An item of a packet's tree, as PDML has it. `start` counts from the layer's first byte."""

    __slots__ = 'name', 'show', 'label', 'hidden', 'start', 'size', '_element', '_base', '_items'

    def __init__(self, element, base):
        self.name = element.get('name') or ''
        self.show = element.get('show') or ''
        self.label = element.get('showname') or self.show
        self.hidden = element.get('hide') == 'yes'
        self.start = int(element.get('pos') or 0) - base
        self.size = int(element.get('size') or 0)
        self._element, self._base, self._items = element, base, None

    @property
    def items(self):
        """Made on demand: most tests never look into the layers below Kafka."""
        if self._items is None:
            self._items = [Item(child, self._base) for child in self._element if child.tag in ('field', 'proto')]
        return self._items

    @property
    def end(self):
        return self.start + self.size

    def walk(self):
        """All items below this one, in the order of the tree."""
        stack = self.items[::-1]
        while stack:
            item = stack.pop()
            yield item
            stack += item.items[::-1]

    def visible(self):
        return [item for item in self.items if not item.hidden]

    def leaves(self):
        """The visible items below with bytes of their own, that have no such items below."""
        for item in self.visible():
            below = list(item.leaves())
            if below:
                yield from below
            elif item.size > 0:
                yield item

    def find(self, name):
        return [item for item in self.walk() if item.name == name]

    def __str__(self):
        return '%s [%d, %d] %s' % (self.name, self.start, self.size, self.label)


class Packet:
    def __init__(self, element):
        self.layers = [Item(layer, int(layer.get('pos') or 0)) for layer in element.findall('proto')]

    def messages(self):
        """The Kafka layers: one for each message that ends in this packet."""
        return [layer for layer in self.layers if layer.name == 'kafka']

    def malformed(self):
        return any(layer.name == '_ws.malformed' for layer in self.layers)


def packets(capture, *options, environment=None):
    """All packets of a capture as trees; the first is frame 1 unless the options choose."""
    text = tshark('-2', '-r', capture, '-T', 'pdml', *options, environment=environment)
    text = re.sub('[\x00-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]', '\ufffd', text)
    return [Packet(element) for element in ElementTree.fromstring(text.encode('utf-8')).findall('packet')]


def fields(capture, names, *options, environment=None):
    """For each packet a list that has, for each name, the list of its values."""
    chosen = [argument for name in names for argument in ('-e', name)]
    text = tshark('-2', '-r', capture, '-T', 'fields', '-E', 'separator=/t', '-E', 'aggregator=\x1f', *chosen, *options,
                  environment=environment)
    return [[cell.split('\x1f') if cell else [] for cell in line.split('\t')] for line in text.split('\n')[:-1]]


class Sharkd:
    """Wireshark's window without a window: a file that is loaded once is looked at again and again.

        with Sharkd() as sharkd:
            sharkd.ask('load', file=path)
    """

    def __init__(self, before=(), environment=None, stderr=None):
        """`before` is a command such as taskset. After the block, `usage` has the resources that sharkd has used."""
        self.process = subprocess.Popen([*before, TSHARK, '-'], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                        stderr=stderr, text=True,
                                        env=dict(ENVIRONMENT, KAFKASHARK_TSHARK='sharkd', **(environment or {})))

    def __enter__(self):
        return self

    def ask(self, method, **values):
        print(json.dumps({'jsonrpc': '2.0', 'id': 1, 'method': method, 'params': values}), file=self.process.stdin,
              flush=True)
        for line in self.process.stdout:
            if line.startswith('{'):
                return json.loads(line).get('result')
        raise EOFError(f'sharkd has ended without an answer to {method}')

    def __exit__(self, *_):
        self.process.stdin.close()
        self.process.stdout.close()
        _, status, self.usage = os.wait4(self.process.pid, 0)
        self.process.returncode = os.waitstatus_to_exitcode(status)


def number(show):
    """The number that an item shows: in decimal or hexadecimal, or a boolean; None if it is none."""
    if show.lower() in ('true', 'false'):
        return int(show.lower() == 'true')
    return int(show, 0) if re.fullmatch(r'-?(0|[1-9]\d*|0[xX][0-9a-fA-F]+)', show) else None


MONTHS = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split()
ISO_TIME = re.compile(r'(-?\d+)-(\d\d)-(\d\d)T(\d\d:\d\d:\d\d\.\d+)Z')


def time(show):
    """A time that an item shows, as Wireshark before 4.6 writes it, whichever release has; any other value as it is."""
    iso = ISO_TIME.fullmatch(show)
    return '%s %2d, %s %s UTC' % (MONTHS[int(iso[2]) - 1], int(iso[3]), iso[1], iso[4]) if iso else show


# ---------------------------------------------------------------------------------------------------------- captures
def captures():
    """Name -> path of each capture in pcaps/, in the names' order."""
    folder = os.path.join(ROOT, 'pcaps')
    return {os.path.splitext(file)[0]: os.path.join(folder, file) for file in sorted(os.listdir(folder))
            if file.endswith(('.pcap', '.pcapng'))}


def login_captures():
    """Name -> path of each capture in pcaps/logins/. Many of them have SASL tokens without a Kafka header."""
    folder = os.path.join(ROOT, 'pcaps', 'logins')
    return {os.path.splitext(file)[0]: os.path.join(folder, file) for file in sorted(os.listdir(folder))}


def options(name):
    """The options that a capture needs: the words of NAME.options, if there is one."""
    path = os.path.join(ROOT, 'pcaps', name + '.options')
    if not os.path.exists(path):
        return []
    with open(path, encoding='utf-8') as file:
        return shlex.split(file.read(), comments=True)


def checksum(octets):
    """The ones' complement sum of RFC 1071."""
    total = sum(struct.unpack('>%dH' % ((len(octets) + 1) // 2), octets + b'\0' * (len(octets) % 2)))
    while total >> 16:
        total = (total & 0xffff) + (total >> 16)
    return ~total & 0xffff


class Capture:
    """A capture file of TCP connections, a millisecond between frames, and the pauses."""

    START = 1700000000
    CLIENT, SERVER = bytes((10, 0, 0, 1)), bytes((10, 0, 0, 2))
    SYN, PUSH, ACK = 0x02, 0x08, 0x10

    def __init__(self):
        self.frames = []
        self.pauses = {}                                # number of frames before it -> milliseconds

    def pause(self, milliseconds):
        """Nothing is sent for this time."""
        self.pauses[len(self.frames)] = milliseconds

    def connection(self, server_port=9092, client_port=None, late=False):
        """A new connection; a `late` one began before the capture."""
        return Connection(self, server_port, client_port or 20000 + len(self.frames), late)

    def add(self, from_client, ports, sequence, acknowledged, flags, payload=b''):
        """Appends a frame and returns its number."""
        source, target = (self.CLIENT, self.SERVER) if from_client else (self.SERVER, self.CLIENT)
        tcp = struct.pack('>HHIIBBHHH', *(ports if from_client else ports[::-1]), sequence, acknowledged,
                          5 << 4, flags, 65535, 0, 0) + payload
        pseudo = source + target + struct.pack('>BBH', 0, 6, len(tcp) & 0xffff)
        tcp = tcp[:16] + struct.pack('>H', checksum(pseudo + tcp)) + tcp[18:]
        size = 20 + len(tcp)            # 0 where the network card is to cut the segment: so it is captured on the sender
        ip = struct.pack('>BBHHHBBH', 0x45, 0, size if size <= 0xffff else 0, len(self.frames) & 0xffff, 0x4000, 64, 6,
                         0)
        ip += source + target
        ip = ip[:10] + struct.pack('>H', checksum(ip)) + ip[12:]
        macs = (b'\x02\0\0\0\0\x02', b'\x02\0\0\0\0\x01')
        self.frames.append(b''.join(macs if from_client else macs[::-1]) + b'\x08\0' + ip + tcp)
        return len(self.frames)

    def write(self, path, snaplen=262144):
        with open(path, 'wb') as out:
            out.write(struct.pack('<IHHiIII', 0xa1b2c3d4, 2, 4, 0, 0, snaplen, 1))
            now = 0
            for i, frame in enumerate(self.frames):
                now += self.pauses.get(i, 0)
                out.write(struct.pack('<IIII', self.START + now // 1000, now % 1000 * 1000, min(len(frame), snaplen),
                                      len(frame)))
                now += 1
                out.write(frame[:snaplen])


class Connection:
    """A TCP connection of a capture. Each send is a segment."""

    SEGMENT = 60000

    def __init__(self, capture, server_port, client_port, late=False):
        self.capture = capture
        self.ports = (client_port, server_port)
        self.next = {True: 1000, False: 5000}           # the next sequence number of the client and of the server
        if late:
            return
        capture.add(True, self.ports, 999, 0, Capture.SYN)
        capture.add(False, self.ports, 4999, 1000, Capture.SYN | Capture.ACK)
        capture.add(True, self.ports, 1000, 5000, Capture.ACK)

    def send(self, from_client, octets):
        """Sends one segment and returns its frame's number."""
        frame = self.capture.add(from_client, self.ports, self.next[from_client], self.next[not from_client],
                                 Capture.PUSH | Capture.ACK, octets)
        self.next[from_client] = (self.next[from_client] + len(octets)) % 2**32
        return frame

    def stream(self, from_client, octets):
        """Sends as many segments as it takes and returns the last one's frame."""
        frame = 0
        for at in range(0, len(octets), self.SEGMENT):
            frame = self.send(from_client, octets[at:at + self.SEGMENT])
        return frame

    def request(self, message):
        return self.send(True, framed(message))

    def response(self, message):
        return self.send(False, framed(message))


def framed(message):
    """A message with its size before it."""
    return struct.pack('>i', len(message)) + message


# ----------------------------------------------------------------------------------------------------------- results
def skip_part(reason):
    """Records that a check cannot run here; ctest lists it at the end. With CI=true, the test fails."""
    if IN_CI:
        sys.exit('FAILED: %s (a failure, because CI=true)' % reason)
    print('SKIPPED: ' + reason, flush=True)


def skip(reason):
    """Ends the test as skipped, or as failed with CI=true."""
    skip_part(reason)
    sys.exit(SKIPPED)


class Report:
    """Collects what is wrong; `end` prints it and exits."""

    def __init__(self):
        self.passed = 0
        self.faults = []

    def check(self, good, what):
        """Counts one check; `what` says what is wrong if it isn't `good`."""
        if good:
            self.passed += 1
        else:
            self.faults.append(str(what))
        return good

    def end(self, shown=40):
        for fault in self.faults[:shown]:
            print(fault)
        if len(self.faults) > shown:
            print('... and %d more' % (len(self.faults) - shown))
        print('%d passed, %d failed' % (self.passed, len(self.faults)))
        sys.exit(1 if self.faults or not self.passed else 0)
