"""kafka_golden.record() checks the traffic of its own block, under `kafkashark run -- pytest`.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import pytest

from kafkashark.commands.run.blocks.captures import RecentMessages
from kafkashark.commands.run.blocks.decoder import Message
from kafkashark.commands.run.recording import Connection
from kafkashark.fixture.block_protocol import Block
from recorded_suite import PYTEST

FLUSH = 'Flush the producer'


def test_threads_and_children_count_but_not_what_surrounds_the_block(suite):
    suite.update("""
def test_all(kafka_golden):
    pool = multiprocessing.get_context('fork').Pool(1)
    shared = Producer(dial(PLAIN)).produce('before').send('pending')
    with kafka_golden.record():
        shared.read().produce('shared')
        thread = threading.Thread(target=write, args=['thread'])
        thread.start()
        thread.join()
        subprocess.run(['sh', '-c', '"$@" &', 'sh', *program('orphan')], stdout=subprocess.PIPE)
        pool.apply(write, ['fork'])
    shared.produce('between')
    with kafka_golden.record(name='outer', allow_empty=True, broker=f'127.0.0.1:{PLAIN}'):
        shared.produce('outer')
        with kafka_golden.record(name='inner'):
            shared.produce('inner')
    pool.terminate()
""")
    assert suite.keys() == {
        'test_all': ['fork', 'orphan', 'shared', 'thread'],
        'test_all-outer': ['inner', 'outer'],
        'test_all-inner': ['inner'],
    }


@pytest.mark.parametrize('listener', ['tls', 'tls12'])
def test_earlier_connections_with_tls(suite, pem, request, listener):
    port = request.getfixturevalue(listener)
    suite.update(f"""
real = confluent_kafka.Producer({{'bootstrap.servers': '127.0.0.1:{port}', 'security.protocol': 'SASL_SSL',
    'ssl.ca.location': {pem!r}, 'sasl.mechanism': 'PLAIN', 'sasl.username': 'app', 'sasl.password': 'test-password'}})
idle = dial({port}, {pem!r})
@pytest.mark.parametrize('key', 'abc')
def test_key(kafka_golden, key):
    real.produce('orders', bytes(300_000), 'before')
    real.flush()
    with kafka_golden.record():
        real.produce('orders', 'v' * 100_000, key)
        real.flush()
        if key == 'c':
            Producer(idle).produce('idle')
""")
    assert suite.keys() == {'test_key[a]': ['a'], 'test_key[b]': ['b'], 'test_key[c]': ['c', 'idle']}


def test_made_up_session_ids_after_many_earlier_secrets(suite, pem, tls12):
    suite.update(f"""
def test_java(kafka_golden):
    with kafka_golden.record():
        for key in 'ab':
            Producer(RecordByRecord({tls12}, {pem!r})).produce(key)
        log = pathlib.Path(os.environ['SSLKEYLOGFILE'])
        masters = ['%096x' % earlier for earlier in range(100)] + log.read_text().split()[2::3]
        log.write_text(''.join('RSA Session-ID:%064x Master-Key:%s\\n' % pair for pair in enumerate(masters)))
""")
    assert suite.keys() == {'test_java': ['a', 'b']}


def test_topic_ids_and_schemas_of_closed_connections(suite):
    suite.update("""
from mock_registry import *
def exchange(api, version, asked, answered):
    builder = Traffic().connect('small')
    request = builder.request_bytes(api, version, **asked)
    converse([(request, builder.response_bytes(**answered))], 1000)
ID = bytes(range(16))
exchange('Metadata', 12, {}, {'Topics': [{'Name': 'payments', 'TopicId': ID}]})
converse([(request('POST /subjects/payments-value/versions', {'schema': AVRO}), response({'id': 1}))], 1000)
@pytest.mark.parametrize('turn', [1, 2])
def test_pay(kafka_golden, turn):
    batch = kafkarecords.batch([kafkarecords.record(0, b'k', bytes([0, 0, 0, 0, 1]) + FIVE)])
    with kafka_golden.record():
        exchange('Produce', 13, {'Acks': -1, 'TopicData': [{'TopicId': ID, 'PartitionData': [{'Records': batch}]}]},
                 {'Responses': [{'TopicId': ID, 'PartitionResponses': [{}]}]})
""")
    lines = ['wrote to payments', '    "k" in partition 0: {"cents":5} (Payment)']
    assert suite.texts() == {'test_pay[1]': lines, 'test_pay[2]': lines}


def test_each_test_has_its_own_registry_and_temporary_folder(suite):
    suite.update("""
import tempfile
from mock_registry import *
@pytest.mark.parametrize('field', ['cents', 'euros'])
def test_pay(kafka_golden, monkeypatch, field):
    entry = {'schema': AVRO.replace('cents', field)}
    with tempfile.TemporaryDirectory() as folder, kafka_golden.record():
        monkeypatch.setenv('TMPDIR', folder)
        monkeypatch.chdir(folder)
        converse([(request('POST /subjects/orders-value/versions', entry), response({'id': 1}))], 1000)
        produce(PLAIN, {1: FIVE})
""")
    for field in 'cents', 'euros':
        assert f'{{"{field}":5}}' in suite.texts()[f'test_pay[{field}]'][1]


@pytest.mark.parametrize(
    ('api', 'milliseconds', 'counts'),
    [('OffsetCommit', 1, True), ('CreateTopics', 99, True), ('OffsetCommit', 101, False), ('Metadata', 1, False)],
)
def test_requests_just_after_a_block(api, milliseconds, counts):
    recent = RecentMessages()
    recent.add(Message(milliseconds * 10**6, Connection(0, (b'', 1), (b'', 2)), True, 1, api, 'app', {}, ''))
    assert bool(recent.of(Block(0, 0, 0, 0, [], ''))) == counts


@pytest.mark.usefixtures('python_packages')
def test_workers_of_xdist_whose_blocks_overlap(suite):
    source = """
def test_own(kafka_golden, worker_id):
    def meet(stage):
        pathlib.Path(stage + worker_id).touch()
        wait_for(stage + 'gw0')
        wait_for(stage + 'gw1')
    with kafka_golden.record(name=worker_id):
        meet('begun')
        write(worker_id)
        subprocess.run(program(worker_id + '_child'))
        meet('written')
"""
    suite.launcher[2:2] = '-o', 'run.pcapng'
    suite.update(source, '-p', 'xdist.plugin', '-n2', '--dist=each')
    assert suite.keys() == {'test_own-gw0': ['gw0', 'gw0_child'], 'test_own-gw1': ['gw1', 'gw1_child']}
    assert suite.run.keys() == ['gw0', 'gw0_child', 'gw1', 'gw1_child']


def test_unfinished_blocks_fail_and_write_no_text(suite, pem, tls):
    source = f"""
@pytest.fixture(params=[(PLAIN,), ({tls}, {pem!r})], ids=['plain', 'tls'])
def shared(request): return Producer(dial(*request.param))
@pytest.mark.parametrize('option', ['compacted', 'stable', 'allow_empty'])
def test_unanswered(kafka_golden, option):
    with kafka_golden.record(**{{option: True}}):
        producer = Producer(dial(PLAIN)).produce('first').send('second')
def test_half(kafka_golden, shared):
    with kafka_golden.record(allow_empty=True):
        shared.socket.sendall(shared.request('half')[:-9])
def test_exception(kafka_golden):
    with kafka_golden.record():
        write('raised')
        raise KeyError('own')
def test_retry(kafka_golden):
    with kafka_golden.record():
        Producer(dial(PLAIN)).send('retried').socket.close()
        write('retried')
def test_closed(kafka_golden):
    with kafka_golden.record():
        Producer(dial(PLAIN)).send('abandoned').socket.close()
def test_twin(kafka_golden):
    with kafka_golden.record():
        waiting = Producer(dial(PLAIN)).send('twin')
        write('twin')
"""
    failures = suite.update(source, status=1)
    assert failures.pop('test_exception') == "KeyError: 'own'"
    assert [FLUSH in message for message in failures.values()] == [True] * 7, failures
    assert suite.keys() == {'test_retry': ['retried']}


def test_a_write_that_leaves_its_queue_after_the_block_fails(suite):
    source = """
from kafkashark.fixture.blocks import ServerProcess
def test_late(kafka_golden, monkeypatch):
    ask = ServerProcess.ask
    monkeypatch.setattr(ServerProcess, 'ask', lambda *arguments: write('late') or ask(*arguments))
    with kafka_golden.record(allow_empty=True, topic='dead'):
        pass
    with kafka_golden.record(allow_empty=True):
        pass
"""
    assert FLUSH in suite.update(source, status=1)['test_late']
    assert suite.texts() == {'test_late': []}


def test_mocks_fixtures_and_coroutines(suite):
    source = """
import asyncio, unittest.mock
from kafkashark.fixture.blocks import ServerProcess
def test_mocked(kafka_golden):
    with unittest.mock.patch('subprocess.run') as run, unittest.mock.patch('subprocess.Popen'), kafka_golden.record():
        run.return_value.returncode = 0
        write('mocked')
@pytest.fixture
def recorded(kafka_golden):
    with kafka_golden.record():
        yield
@pytest.mark.parametrize('passes', [False, None, True])
def test_in_fixture(recorded, passes):
    write('fixture')
    if passes is None:
        pytest.skip()
    assert passes
def test_forgotten(kafka_golden):
    kafka_golden.record()
def test_queued(kafka_golden, monkeypatch):
    ask = ServerProcess.ask
    monkeypatch.setattr(ServerProcess, 'ask', lambda *arguments: wait_for('sent') or ask(*arguments))
    async def main():
        async with kafka_golden.record(allow_empty=True):
            asyncio.get_running_loop().call_soon(lambda: write('queued') or os.mkdir('sent'))
    asyncio.run(main())
"""
    assert FLUSH in suite.update(source, status=1)['test_queued']
    assert 'unless it is used in a `with` statement' in suite.report
    assert suite.keys() == {'test_mocked': ['mocked'], 'test_in_fixture[True]': ['fixture']}


def test_nothing_written(suite):
    source = """
@pytest.mark.parametrize('allow', [True, False])
def test_dry(kafka_golden, allow):
    with kafka_golden.record(allow_empty=allow):
        if os.path.exists('changed'):
            write('oops')
def test_program(kafka_golden):
    kafka_golden.run(['true'], allow_empty=True)
"""
    assert 'pass allow_empty=True' in suite.update(source, status=1)['test_dry[False]']
    assert suite.texts() == {'test_dry[True]': [], 'test_program': []}
    suite.start('-k', 'not False', '-Werror')
    (suite.run.folder / 'changed').touch()
    assert '+    "oops"' in suite.start('-k', 'True', status=1)['test_dry[True]']


def test_what_was_not_recorded_is_not_nothing(suite, pem, tls):
    source = f"""
@pytest.mark.parametrize('variable', ['LD_PRELOAD', 'KAFKASHARK_TESTER'])
def test_child(kafka_golden, variable):
    with kafka_golden.record(allow_empty=True):
        subprocess.run(['env', '-u', variable, *program('hidden')])
def test_program(kafka_golden):
    kafka_golden.run(['env', '-u', 'LD_PRELOAD', *program('hidden')], allow_empty=True)
def test_keys(kafka_golden):
    context = trusting({pem!r})
    context.keylog_filename = os.devnull
    with kafka_golden.record(allow_empty=True):
        Producer(context.wrap_socket(dial({tls}), server_hostname='127.0.0.1')).produce('hidden')
def test_sendfile(kafka_golden, tmp_path):
    producer = Producer(dial(PLAIN))
    (tmp_path / 'request').write_bytes(producer.request('hidden'))
    with kafka_golden.record(allow_empty=True), open(tmp_path / 'request', 'rb') as file:
        producer.socket.sendfile(file)
        producer.read()
def test_unharmed(kafka_golden):
    with kafka_golden.record():
        write('seen')
def test_down(kafka_golden):
    with socket.socket() as closed:
        closed.bind(('127.0.0.1', 0))
        port = closed.getsockname()[1]
        with kafka_golden.record(allow_empty=True, ports=port), pytest.raises(OSError):
            dial(port)
def test_leftover(kafka_golden):
    with mock_broker.listening() as port, dial(port) as connection:
        Producer(connection).produce('earlier')
    with kafka_golden.record(allow_empty=True), socket.socket() as leftover:
        leftover.connect_ex(('127.0.0.1', port))
def test_pytest(kafka_golden):
    with kafka_golden.record(allow_empty=True):
        subprocess.run({[*PYTEST, '--help']})
def test_nested_run(kafka_golden):
    with kafka_golden.record(allow_empty=True):
        kafka_golden.run(program('hidden'))
def test_loss(kafka_golden):
    with kafka_golden.record(allow_empty=True):
        os.unlink(os.environ['KAFKASHARK_RECORDING'] + '/intact')
"""
    suite.launcher[2:2] = '--port', str(tls)
    failures = suite.update(source, status=1)
    assert 'did not inherit LD_PRELOAD' in failures['test_child[LD_PRELOAD]']
    assert 'did not inherit KAFKASHARK_TESTER' in failures['test_child[KAFKASHARK_TESTER]']
    assert 'there are no packets' in failures['test_program']
    assert 'logged no TLS keys' in failures['test_keys']
    assert 'sendfile()' in failures['test_sendfile']
    assert 'no broker was reached' in failures['test_down']
    assert 'another pytest' in failures['test_pytest']
    assert 'subprocess.run()' in failures['test_nested_run']
    assert 'is incomplete' in failures['test_loss']
    assert suite.keys() == {'test_unharmed': ['seen'], 'test_leftover': []}


def test_damaged_events_and_unparsed_registry_calls_are_reported(suite):
    source = """
from mock_registry import *
from kafkashark.commands.run.events import MAGIC
def test_killed(kafka_golden):
    with kafka_golden.record(allow_empty=True), open(os.environ['KAFKASHARK_RECORDING'] + '/events', 'ab') as file:
        file.write(MAGIC)
def test_registry(kafka_golden):
    converse([(request('GET /schemas/ids/1'), response(b'?', 'Content-Encoding: br'))], 1000)
    with pytest.warns(UserWarning, match='may have held schemas'), kafka_golden.record(allow_empty=True):
        pass
def test_later(kafka_golden):
    with kafka_golden.record():
        write('seen')
"""
    failures = suite.update(source, '-Werror::UserWarning', status=1)
    assert 'a process was killed' in failures.pop('test_killed')
    assert not failures
    assert suite.keys() == {'test_registry': [], 'test_later': ['seen']}


def test_without_the_command_the_block_does_not_run(suite):
    suite.launcher = []
    source = 'def test_it(kafka_golden):\n    with kafka_golden.record():\n        os.mkdir("ran")'
    assert 'kafkashark run -- pytest' in suite.update(source, status=1)['test_it']
    assert not (suite.run.folder / 'ran').exists()


def test_other_programs_need_an_output_file(run):
    assert '-o FILE is missing' in run.execute([run.launcher, 'run', '--', 'true'], status=125).stderr
