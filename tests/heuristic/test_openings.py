"""Sweeps the beginnings of connections: preambles, segments, ports, IP versions, key logs and damaged starts.

Kafka behind any preamble is read like a bare connection, or a warning has advice that works. Other protocols look as
they do without the plugin, and no command complains about them.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import collections
import itertools
import json
import os
import random
import re
import struct

import pytest

import commands
import kafkatest
from commands import KAFKASHARK
from dialogs import API_KEYS, SESSION, encrypted, post
from guest import PASSES
from openings import PROXY_HEADERS, REFUSED_TUNNELS, TUNNELS, Case, Openings

SEED = os.environ.get('KAFKASHARK_SEED', '1')
PREAMBLES = 'none', *PROXY_HEADERS, *TUNNELS
NEIGHBORS = {'http': 80, 'https': 443, 'https-without-alpn': 443, 'postgres': 5432}  # with their own ports
SOCKS, HTTP_PROXY = 1080, 3128
CARRIER_FIELDS = 'proxy.srcport', 'socks.dstport', 'http.request.method', 'http.response.code'
CAPTURE_FAULTS = {'dropped_packets', 'one_direction', 'not_analyzed', 'tls_not_decrypted', 'malformed', 'snaplen'}


@pytest.fixture(scope='module')
def keys(tmp_path_factory):
    return tmp_path_factory.mktemp('openings') / 'keys'


@pytest.fixture(scope='module')
def payloads(keys):
    web = post(b'{}') * 3
    return {
        'kafka': SESSION,
        'kafka-tls': encrypted(SESSION, keys),
        'http': web,
        'https': encrypted(web, keys, ['http/1.1']),
        'https-without-alpn': encrypted(web, keys),
        'postgres': [(True, struct.pack('>II', 8, 80877103)), (False, b'S'), *encrypted(web, keys.with_name('other'))],
        'nothing': [],
    }


@pytest.fixture(scope='module')
def port_pools():
    """The ports that are free, and those that the installed Wireshark assigns to a protocol that carries no other."""
    rows = re.findall(r'^(tcp|tls)\.port\t(\d+)\t(\S+)', kafkatest.tshark('-G', 'decodes'), re.M)
    owners = {int(port): name for table, port, name in rows if table == 'tcp'}
    assigned = {int(port) for _, port, _ in rows}
    usable = [port for port in range(1024, 32768) if not 9092 <= port % 10000 <= 9198 and port % 1000 != 443]
    carriers = 'tls', 'http', 'socks', 'pgsql'
    return {
        'free': [port for port in usable if port not in assigned and not 20092 <= port <= 20098],
        'foreign': [port for port in usable if owners.get(port, 'tls') not in carriers],
    }


def variants(preamble):
    """Yield each cut with each start. Without a SYN, a few bytes do not show a preamble."""
    if preamble == 'none':
        yield from (('alone', start) for start in ('syn', 'no-syn', 'repeated'))
        return
    cuts = ['alone', 'split'] if preamble in REFUSED_TUNNELS else ['alone', 'split', 'joined']
    yield from itertools.product(cuts, ['syn', 'no-syn'])
    yield from [('pieces', 'syn'), ('alone', 'lost'), ('split', 'lost'), ('alone', 'repeated')]


def combinations(traffic, preamble, own_port, pools, rng):
    """The plugin learns the ports of brokers, so each connection gets another free or foreign port."""
    free, foreign = (iter(rng.sample(ports, 60)) for ports in pools.values())
    for cut, start in variants(preamble):
        ports = [next(free), next(foreign), HTTP_PROXY]
        if preamble.startswith('socks'):
            ports.append(SOCKS)
        elif not preamble.startswith('connect'):
            ports += [own_port, 9093]
        for port in ports:
            case = Case(traffic, preamble, cut, start, port, is_ipv6=rng.random() < 0.3)
            case.is_hello_split = traffic not in ('kafka', 'http', 'nothing') and rng.random() < 0.5
            case.is_streamed = rng.random() < 0.5
            if preamble not in ('none', *PROXY_HEADERS):
                case.target_port = rng.choice([9092, 9094, next(free)]) if own_port == 9092 else own_port
            yield case


class Sweep:
    """The combinations for one preamble, and the commands that read them."""

    def __init__(self, name, folder, payloads, pools):
        self.rng = random.Random(f'{SEED} {name}')
        self.path, self.payloads, self.pools = folder / 'openings.pcap', payloads, pools

    def cases(self, traffic, preamble):
        return list(combinations(traffic, preamble, NEIGHBORS.get(traffic, 9092), self.pools, self.rng))

    def write(self, cases):
        self.capture = Openings()
        for case in cases:
            self.capture.converse(case, self.payloads[case.traffic], self.rng)
        self.capture.write(self.path)

    def run(self, command, *options):
        return commands.run(KAFKASHARK, *command.split(), self.path, *options, status=None)

    def misread(self, cases, *options):
        """Return the cases that do not have all messages in one TCP stream, with what they have."""
        api_keys, streams = collections.defaultdict(list), collections.defaultdict(set)
        for line in map(json.loads, self.run('messages --connections', *options).stdout.splitlines()):
            case = self.capture.case_of(line['frame'])
            streams[case].add(line['stream'])
            is_rest_of_preamble = case.start == 'lost' and line.get('api_key') is None
            if 'api' in line and not is_rest_of_preamble:
                api_keys[case].append(str(line['api_key']))
        return {case: api_keys[case] for case in cases if api_keys[case] != API_KEYS or len(streams[case]) != 1}

    def assert_none(self, failures):
        lines = [f'{case}, frames {case.frames[0]}-{case.frames[-1]}: {found}' for case, found in failures.items()]
        assert not lines, '\n'.join([str(self.path), *lines])

    def causes(self, *options):
        lines = map(json.loads, self.run('diagnose --json', *options).stdout.splitlines())
        return {line['cause']: line['evidence'] for line in lines if 'cause' in line}

    def frames(self, *options, environment=None):
        """Return the stream, layers, Info and carrier's fields of each frame, by its number."""
        fields = [f'-e{name}' for name in ('tcp.stream', 'frame.protocols', '_ws.col.Info', *CARRIER_FIELDS)]
        text = kafkatest.tshark('-nr', str(self.path), *options, '-Tfields', *fields, environment=environment)
        return dict(enumerate((line.split('\t') for line in text.split('\n')[:-1]), 1))


@pytest.fixture
def sweep(request, tmp_path, payloads, port_pools):
    return Sweep(request.node.name, tmp_path, payloads, port_pools)


def own_warnings(result):
    """Some dissectors of Wireshark report bugs of their own for bytes that they misread, also without the plugin."""
    return [line for line in result.stderr.splitlines() if not re.search('Dissector bug, protocol (?!Kafka)', line)]


def needs_port(case):
    """The manual lists this limit: the bytes may be the body of an HTTP message."""
    return (case.traffic, case.preamble, case.start, case.port) == ('kafka', 'none', 'no-syn', HTTP_PROXY)


@pytest.mark.parametrize('traffic', ['kafka', 'kafka-tls'])
@pytest.mark.parametrize('preamble', PREAMBLES)
def test_kafka_is_read_like_a_bare_connection(sweep, keys, preamble, traffic):
    cases = [case for case in sweep.cases(traffic, preamble) if case.start != 'lost' and not needs_port(case)]
    sweep.write(cases)
    sweep.assert_none(sweep.misread(cases, '--keys', keys))
    golden = sweep.run('golden --effects', '--keys', keys)
    assert (golden.returncode, own_warnings(golden)) == (0, [])
    assert {cause: text for cause, text in sweep.causes('--keys', keys).items() if cause in CAPTURE_FAULTS} == {}


@pytest.mark.parametrize('preamble', PREAMBLES[1:])
def test_a_lost_part_of_a_preamble_loses_no_message(sweep, keys, preamble):
    cases = [case for traffic in ('kafka', 'kafka-tls') for case in sweep.cases(traffic, preamble)]
    cases = [case for case in cases if case.start == 'lost']
    sweep.write(cases)
    sweep.assert_none(sweep.misread(cases, '--keys', keys))


@pytest.mark.parametrize('preamble', PREAMBLES)
def test_the_advice_for_tls_without_keys_works(sweep, keys, preamble):
    cases = sweep.cases('kafka-tls', preamble)
    shared = {pool: next(case.port for case in cases if case.port in sweep.pools[pool]) for pool in sweep.pools}
    for case, pool in itertools.product(cases, sweep.pools):  # A warning names at most ten ports.
        if case.port in sweep.pools[pool]:
            case.port = shared[pool]
    sweep.write(cases)

    (warning,) = (line for line in own_warnings(sweep.run('records')) if 'TLS' in line)
    count, ports = re.search(r'(\d+) TLS connections to port ([\d,]+) could not .* --keys .* --port', warning).groups()
    assert int(count) == len(cases)
    assert set(map(int, ports.split(','))) == {case.port for case in cases}
    sweep.assert_none(sweep.misread(cases, '--keys', keys, '--port', ports))


@pytest.mark.parametrize('preamble', PREAMBLES)
def test_naming_the_port_keeps_plaintext_readable(sweep, preamble):
    cases = sweep.cases('kafka', preamble)
    sweep.write(cases)
    sweep.assert_none(sweep.misread(cases, '--port', ','.join({str(case.port) for case in cases})))


def has_hello_of_kafka(case):
    """Return whether HTTPS begins as Kafka in TLS may: without ALPN, or with any offer of HTTP on a port of Kafka."""
    return case.traffic == 'https-without-alpn' or (case.traffic, case.port) == ('https', 9093)


def look(case, row):
    """From Wireshark 4.4 on, TLS that may be Kafka's is taken from below PROXY's dissector, which loses segments."""
    _, layers, info, *_ = row
    if has_hello_of_kafka(case) and kafkatest.series() >= (4, 4):
        layers = layers.replace(':proxy:', ':')
    return layers, info


def changed_frames(case, before, after):
    """Return the frames of a connection that have lost something which Wireshark shows without the plugin."""
    changed = []
    for frame in case.preamble_frames:
        if any(old and old != new for old, new in zip(before[frame][3:], after[frame][3:], strict=True)):
            changed.append(frame)

    # TLS that may be Kafka's is also shown where Wireshark has missed or misread it.
    is_decrypted = any('tls:http' in before[frame][1] for frame in case.frames)
    may_change = has_hello_of_kafka(case) and not is_decrypted
    if case.traffic.startswith('kafka') or may_change:
        return changed
    return changed + [frame for frame in case.frames if look(case, before[frame]) != look(case, after[frame])]


def shifts_later_streams(case, before, after):
    first, following = case.frames[0], case.frames[-1] + 1
    shifts = [int(after[frame][0]) - int(before[frame][0]) for frame in (first, following) if frame in before]
    return len(set(shifts)) > 1


def is_misread_by_carrier(case):
    """Wireshark's dissectors expect a client to wait for its tunnel, and that of SOCKS expects whole messages."""
    if case.preamble not in TUNNELS:
        return False
    if case.port == SOCKS and case.start == 'lost':
        return True
    if not case.traffic.startswith(('kafka', 'https-without-alpn')):
        return False
    return case.cut == 'joined' or (case.port == SOCKS and case.cut != 'alone')


def is_ambiguous(case):
    """After a gap, a ClientHello may be the start of the payload."""
    return case.traffic == 'postgres' and case.start == 'lost'


@pytest.mark.parametrize('passes', PASSES)
@pytest.mark.parametrize('preamble', [*PREAMBLES, *REFUSED_TUNNELS])
def test_other_protocols_and_carriers_look_the_same(sweep, keys, preamble, passes):
    kinds = ['nothing'] if preamble in REFUSED_TUNNELS else [*NEIGHBORS, 'kafka', 'kafka-tls']
    cases = [case for traffic in kinds for case in sweep.cases(traffic, preamble)]
    cases = [case for case in cases if not is_ambiguous(case) and not is_misread_by_carrier(case)]
    sweep.write(cases)
    options = *PASSES[passes], f'-otls.keylog_file:{keys}'
    before, after = sweep.frames(*options, environment=kafkatest.BUILTIN), sweep.frames(*options)
    sweep.assert_none({case: 'tcp.stream' for case in cases if shifts_later_streams(case, before, after)})
    changed = {case: changed_frames(case, before, after) for case in cases}
    sweep.assert_none({case: (before[some[0]], after[some[0]]) for case, some in changed.items() if some})


@pytest.mark.parametrize('has_keys', [True, False], ids=['keys', 'no-keys'])
@pytest.mark.parametrize('preamble', [*PREAMBLES, *REFUSED_TUNNELS])
def test_no_command_complains_about_other_protocols(sweep, keys, preamble, has_keys):
    kinds = ['nothing'] if preamble in REFUSED_TUNNELS else NEIGHBORS
    cases = [case for traffic in kinds for case in sweep.cases(traffic, preamble) if case.start != 'lost']
    if not has_keys:  # Only its port then tells such TLS from Kafka's.
        cases = [case for case in cases if case.traffic != 'https-without-alpn' or 443 in (case.port, case.target_port)]
    options = ['--keys', keys] if has_keys else []
    sweep.write([Case('kafka')])
    usual = sweep.causes(*options)

    sweep.write([Case('kafka'), *cases])
    messages = sweep.run('messages', *options)
    assert (len(messages.stdout.splitlines()), own_warnings(messages)) == (len(API_KEYS), [])
    assert sweep.causes(*options) == usual
