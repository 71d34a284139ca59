"""The capture has what the program has sent and received, at the right times, or the command says what it lacks.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import socket

import pytest

import mock_broker
from kafkashark.commands.run import events, sockets

PATIENT = '--', '-o', 'kafka.slow_ms:300000'  # on a busy machine, the mock may be slow


def test_forks_and_threads(run, plain, tls, pem):
    run(f"""import threading; shared = Producer(dial({plain}))
def work(name):
    producer = Producer(dial({tls}, {pem!r}))
    for i in range(10): producer.produce(f'{{name}}-{{i}}')
for p in range(2):
    if not os.fork():
        if p == 0: shared.produce('inherited')
        os.closerange(3, 2000)
        threads = [threading.Thread(target=work, args=[f'{{p}}{{t}}']) for t in range(3)]
        [t.start() for t in threads]; [t.join() for t in threads]; os._exit(0)
os.wait(); os.wait(); shared.builder.correlation_id += 1; shared.produce('parent')""")
    own = [f'{p}{t}-{i}' for p in range(2) for t in range(3) for i in range(10)]
    assert run.keys() == [*own, 'inherited', 'parent']
    assert run.fields('tcp.analysis.flags || _ws.malformed || frame.time_delta < 0', 'frame.number') == []
    assert run.fields('_ws.expert.severity >= warning', 'frame.number') == []


def test_peeks_short_writes_and_many_buffers(run, plain):
    done = run(f"""producer = Producer(dial({plain})); s, data = producer.socket, producer.request('a', 200_000)
s.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 4096); s.settimeout(300)
while data: data = data[s.sendmsg([data[i:i + 99] for i in range(0, min(len(data), 99_000), 99)]):]
producer.await_response().read().produce('b')""")
    assert [(line['key'], len(line['value'])) for line in run.lines('records')] == [('a', 200_000), ('b', 1)]
    assert 'incomplete' not in done.stderr


def test_addresses_and_a_header_joined_to_its_body(run, plain):
    code = f"""s = socket.socket(); s.bind(('127.0.0.5', 0)); s.connect(('127.0.0.1', {plain}))
Producer(s); print(s.getsockname()[1])"""
    port = run(code).stdout.strip()
    assert run.fields('kafka.request_header', 'ip.src', 'tcp.srcport', 'tcp.dstport') == [f'127.0.0.5\t{port}\t{plain}']
    assert run.fields('tcp.flags.fin == 1', 'tcp.srcport') == [port]


def test_port_of_another_dissector(run, plain, tls, pem):
    """Wireshark has 44818 for EtherNet/IP, and the kernel may give it to any client."""
    run(f"""context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT); context.load_verify_locations({pem!r})
def bound(port):
    s = socket.socket(); s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    s.bind(('127.0.0.77', 44818)); s.connect(('127.0.0.1', port)); return s
Producer(bound({plain})).produce('a')
Producer(context.wrap_socket(bound({tls}), server_hostname='127.0.0.1')).produce('b')""")
    assert run.keys() == ['a', 'b']


def test_response_never_precedes_its_request():
    """On a busy machine, the kernel's idle time may be too long."""
    blank = events.Event(*[0] * len(events.Event._fields))
    connection = sockets.Socket(0, blank._replace(time=1000))
    *_, request = connection.apply(blank._replace(kind=events.SENDS, time=5000, bytes_written=1, size=9))
    read = blank._replace(kind=events.RECEIVES, time=9000, arrival_time=2000, bytes_received=9, size=9)
    (response,) = connection.apply(read)
    assert request < response and response.time == 5000


def test_ipv6_and_mapped_ipv4(run, plain):
    try:
        socket.create_server(('::1', 0), family=socket.AF_INET6).close()
    except OSError:
        pytest.xfail('this machine has no IPv6')
    with mock_broker.listening(host='::1') as port:
        run(f'Producer(dial({port}, host="::1")); Producer(dial({plain}, host="::ffff:127.0.0.1"))')
    assert run.fields('kafka.request_header', 'ipv6.dst', 'ip.dst') == ['::1\t', '\t127.0.0.1']
    assert set(run.fields('tcp', 'tcp.checksum.status')) == {'1'}


def test_checksums_are_right(run, plain):
    run(f'Producer(dial({plain})).produce("a", 1).produce("a", 2).produce("a", 100_000)')
    assert set(run.fields('tcp', 'ip.checksum.status', 'tcp.checksum.status')) == {'1\t1'}


def test_late_read_has_the_time_of_the_arrival(run, plain):
    """The second request is answered just before the first response is read."""
    code = f"""producer = Producer(dial({plain})).send('a').await_response(); print(time.time()); time.sleep(1)
producer.send('b'); time.sleep(0.1); producer.read().read()"""
    arrived = float(run(code).stdout)
    first, second = map(float, run.fields('kafka.produce_response', 'frame.time_epoch'))
    assert first < arrived + 0.1 and second > arrived + 0.9


@pytest.mark.parametrize('ending', ['producer.socket.close()', 'import ctypes; ctypes.CDLL(None).exit(0)'])
def test_unread_response_is_recorded(run, plain, ending):
    run(f'producer = Producer(dial({plain})).send("a").await_response(); time.sleep(1); {ending}')
    assert run.keys() == ['a']
    assert 'unanswered' not in run.findings()


def test_killed_program_blames_no_broker(run, plain):
    code = f"""other = Producer(dial({plain}))
if not os.fork(): producer = Producer(dial({plain})).send('a').await_response(); os.kill(os.getpid(), 9)
os.wait(); time.sleep(1); other.produce('b')"""
    assert f'the end of 1 connection to port {plain} was not seen' in run(code).stderr
    assert len(run.fields('tcp.flags.fin == 1', 'frame.number')) == 1
    assert 'The recording ends with open requests' in run.output('diagnose')
    assert 'unanswered' not in run.findings()


def test_bytes_that_bypass_the_library_are_a_gap(run, plain):
    done = run(f"""producer, file = Producer(dial({plain})).produce('a'), os.open('request', os.O_RDWR | os.O_CREAT)
size = os.write(file, producer.request('unseen')); os.sendfile(producer.socket.fileno(), file, 0, size); print(size)
producer.read().produce('b').produce('c')""")
    assert f'incomplete: it lacks {done.stdout.strip()} bytes of 1 connection' in done.stderr
    assert run.keys() == ['a', 'b', 'c']
    findings = run.findings(*PATIENT)
    assert 'sendfile()' in findings['dropped_packets']['advice']
    assert {cause for cause, finding in findings.items() if finding['severity'] != 'note'} == {'dropped_packets'}


def test_healthy_run_has_only_the_note_on_its_recording(run, tls, pem):
    run(f'Producer(dial({tls}, {pem!r})).produce("a")')
    for copies in [], [run.folder / 'empty.pcap']:  # merging keeps no comment
        run.execute([run.launcher, 'run', '-o', 'empty.pcap', '--', 'true'])
        notes = [line for line in run.lines('diagnose', *copies, '--json') if 'sockets' in line['summary']]
        assert [(line['cause'], line['severity']) for line in notes] == [('partial_view', 'note')]
    assert {line['severity'] for line in run.lines('diagnose', '--json', *PATIENT)} == {'note'}


def test_refused_connections_and_the_next_command(run):
    with socket.socket() as reserved:
        reserved.bind(('127.0.0.1', 0))
        port = reserved.getsockname()[1]
        code = f"""for timeout in None, 300, 300:
    try: socket.create_connection(('127.0.0.1', {port}), timeout)
    except OSError: time.sleep(0.5)"""
        assert f'left out 3 connections to port {port}, failed or encrypted' in run(code).stderr
        assert run(code, '--port', port).stderr.endswith(f'Next:\n    kafkashark diagnose run.pcapng --port {port}\n')
    assert len(run.fields('tcp.flags.reset == 1', 'frame.number')) == 3
    assert 'connection_failed' in run.findings('--port', port)


def test_connect_that_asks_for_its_result_is_one_attempt(run):
    with socket.socket() as reserved:
        reserved.bind(('127.0.0.1', 0))
        address = reserved.getsockname()
        code = f"""s = socket.socket(); s.setblocking(False); s.connect_ex({address})
select.select([], [s], []); s.connect_ex({address})"""
        run(code, '--port', address[1])
    assert run.fields('tcp', 'tcp.flags') == ['0x0002', '0x0014']


def test_connect_without_an_answer(run):
    """A listener whose queue is full ignores SYNs."""
    with socket.create_server(('127.0.0.1', 0), backlog=0) as server, socket.create_connection(server.getsockname()):
        port = server.getsockname()[1]
        run(f'try: socket.create_connection(("127.0.0.1", {port}), 4)\nexcept OSError: pass', '--port', port)
    assert 'connection_failed' in run.findings('--port', port)


def test_exit_of_a_forked_child_closes_nothing(run, plain):
    code = f"""producer = Producer(dial({plain})).send('a')
if not os.fork(): sys.exit()
os.wait(); os.kill(os.getpid(), 9)"""
    assert 'was not seen' in run(code, status=-9).stderr


def test_connection_survives_exec(run, plain):
    later = 'producer = Producer(socket.socket(fileno=9)).produce("after")'
    run(f'os.dup2(dial({plain}).detach(), 9); os.execv(sys.executable, {run.python(later)!r})')
    assert run.keys() == ['after']


def test_rejected_certificate(run, tls12):
    code = f"""for _ in range(3):
    try: dial({tls12}, '')
    except OSError: time.sleep(0.5)"""
    assert 'no TLS keys' not in run(code, '--port', tls12).stderr
    assert 'untrusted_certificate' in run.findings()


def test_broker_that_closes_first(run):
    with mock_broker.listening(lambda connection: connection.recv(999)) as port:
        run(f"""s = dial({port}); s.sendall(Traffic().connect().request_bytes('ApiVersions', 0))
select.select([s], [], []); time.sleep(1); s.close()""")
    first, second = (line.split() for line in run.fields('tcp.flags.fin == 1', 'tcp.srcport', 'frame.time_relative'))
    assert first[0] == str(port) and float(second[1]) - float(first[1]) > 0.9
    assert 'closes the connection without answering' in run.findings()['unanswered']['summary']


def test_events_after_a_torn_one_are_read(tmp_path):
    def event(time, data):
        header = events.HEADER.pack(1, time, 0, 0, 0, 0, 0, 0, len(data), 0, 0, 0, events.SENDS, 1)
        return events.MAGIC + header[len(events.MAGIC) :] + data + events.TRAILER.pack(time)

    torn = event(2, b'torn' * 30)
    last = event(4, b'last' * 30)
    for kept in range(1, len(torn)):
        (tmp_path / 'events').write_bytes(event(1, b'first') + torn[:kept] + event(3, b'third') + last[:kept])
        with (tmp_path / 'events').open('rb') as file:
            reader = events.EventFile(file.fileno())
            assert [reader.read(one.offset, one.size) for one in reader] == [b'first', b'third']
            assert reader.damaged
