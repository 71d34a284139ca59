"""Wireshark's window during a live capture, replayed with freed memory overwritten. window/steps.h has the steps.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import re

import pytest

import kafkatest
import profiles
from kafkatraffic import Traffic, batch
from window_use import CLIENTS, DIAGNOSIS, FINDINGS, FORK, PCAPS, SCRIPT, differences, play, random_steps, start

STALL = PCAPS / 'incidents' / '79-growing_lag_stalled.pcap.gz'
LAST_READ = 71  # the frame of the stalled consumer's last Fetch response
TOPIC_AUTHORIZATION_FAILED, MESSAGE_TOO_LARGE = 29, 10
HELD = 'This is the state at frame {}. Click Refresh to include later frames.\n'


@pytest.fixture
def live(tmp_path):
    """Return the step that starts a capture of some traffic."""

    def write(net, skipped=0):
        net.write(tmp_path / 'live.pcap')
        return start(tmp_path / 'live.pcap', skipped)

    return write


@pytest.fixture
def lua():
    if not kafkatest.has_lua():
        pytest.skip('this Wireshark has no Lua')


def texts(dialog, *steps):
    """Return what a dialog shows at each step 'look'."""
    expanded = []
    for step in steps:
        expanded += ['echo=LOOK', f'print={dialog}'] if step == 'look' else [step]
    return play(*expanded).split('LOOK\n')[1:]


@pytest.mark.parametrize('seed', range(8))
def test_random_use_ends_like_the_file(seed):
    assert differences(random_steps(seed)) == ''


# ------------------------------------------------------------------------------------------------------------- dialogs
@pytest.mark.parametrize('dialog', ['srt', 'tree'])
def test_response_arrives_after_its_dialog_was_closed(live, dialog):
    """The request, which is frame 4, arrives while the dialog is being filled."""
    net = Traffic()
    net.connect().produce(batch())
    steps = [live(net), 'read=3', 'arrivals=3', f'open={dialog}', f'dismiss={dialog}', 'read=1', 'timer']
    assert differences(steps) == ''


def test_request_that_arrives_during_a_retap_lacks_its_response_once(live):
    """Wireshark 4.0 passes it to the dialog twice: when it arrives, and at the end of the retap."""
    net = Traffic()
    net.connect().produce(batch())
    printed = play(live(net), 'read=3', 'arrivals=3', 'open=srt', 'print=srt')
    assert printed == 'Kafka requests without a response\tProduce\t1\n'


def test_slow_statistics_dialog_has_fewer_rows_unless_the_preference_asks_for_more(live):
    net = Traffic()
    for number in range(120):
        net.connect(f'oven-{number}', late=True).metadata()
    steps = [live(net), 'stop', 'open=tree', 'look', 'set=kafka.statistics_rows:1000', 'open=tree', 'look']
    default, raised = texts('tree', *steps)
    is_slow = kafkatest.series() < (4, 4)
    assert default.count('"oven-') == (50 if is_slow else 120)
    assert ('"others",70,' in default) == is_slow
    assert raised.count('"oven-') == 120


# -------------------------------------------------------------------------------------------------------------- visits
def test_early_response_is_selected_while_the_diagnosis_is_open(live):
    """All requests name a group, so no other message has the client ID as its only party."""
    net = Traffic()
    client = net.connect('billing', late=True)
    for offset in range(4):
        client.commit(offset)
    steps = [live(net, skipped=1), 'read=3', f'open={DIAGNOSIS}', 'select=1', 'read=2']
    assert 'kafka.exchange.client_id: Client ID: billing\n' in play(*steps, 'details=1,1')


def test_guessed_api_is_withdrawn_when_a_later_request_fits_too(live):
    """The responses of Heartbeat v1 and LeaveGroup v1 have the same layout."""
    net = Traffic()
    client = net.connect(late=True)
    for api in 'Heartbeat', 'Heartbeat', 'LeaveGroup':
        client.ask(api, 1, GroupId='g').answer()
    early, late = play(live(net, skipped=1), 'read=3', 'rows=1,1', 'read=2', 'rows=1,1').splitlines()
    assert 'Heartbeat v1 Response (probably)' in early
    assert 'request not captured' in late


def test_schemas_are_learned_although_earlier_http_requests_are_visited():
    steps = [start(PCAPS / 'values' / 'registry.pcap', count=70)]
    for _ in range(70):
        steps += ['read=1', 'scroll=1,12']
    assert 'bakery.orders.Order (Avro, from frame 26)' in play(*steps, 'details=1,70')


def test_packet_window_keeps_its_bytes_after_the_capture_is_closed(live):
    net = Traffic()
    client = net.connect()
    request = client.request_bytes('Heartbeat', 1, GroupId='billing')
    client.send(True, request[:12])
    client.send(True, request[12:])
    steps = ['set=kafka.headers_only:TRUE', live(net), 'stop', 'select=5', 'detach', 'close', 'detached-bytes']
    assert play(*steps) == request.hex() + '\n'


def test_columns_have_the_fields_of_newly_chosen_message_schemas():
    steps = [f'profile={profiles.SHIPPED}', start(FORK / 'traffic.pcap'), 'stop']
    rows = play(*steps, f'set=kafka.message_schemas:{FORK / "source"}', 'rows=1,42').splitlines()
    requests = [row for row in rows if 'ShelveSegments v1 Request parcels' in row]
    assert requests
    assert all('\tShelveSegments\tparcels\t' in row for row in requests)


def test_other_profile_keeps_its_column_of_an_avro_field(tmp_path):
    """The first filter uses up Wireshark's only request for fields that are registered on demand."""
    column = 'gui.column.format: "Grain", "%Cus:kafka.avro.bakery_orders_order.grain:1:R"\n'
    (tmp_path / 'preferences').write_text(f'kafka.schema_folder: {PCAPS / "values" / "folder.schemas"}\n{column}')
    steps = [start(PCAPS / 'values' / 'folder.pcap', count=100), 'stop', 'filter=kafka.heartbeat_request.group_id']
    assert re.search('row\t(RYE|SPELT)', play(*steps, f'profile={tmp_path}', 'rows=1,100'))


# --------------------------------------------------------------------------------------------------------- Lua scripts
def json_request():
    net = kafkatest.Capture()
    net.connection(80).send(True, b'POST / HTTP/1.1\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}')
    return net


@pytest.mark.parametrize(('edited', 'calls'), [('chained', 1), ('deleted', 0)])
def test_reloaded_script_gets_a_json_body_as_without_the_plugin(lua, live, edited, calls):
    details = play(SCRIPT, 'lua=chained', live(json_request()), 'read=4', f'lua={edited}', 'details=4,4')
    assert details.count('  mine: ') == calls


def test_script_for_json_also_gets_the_bodies_of_a_registry_in_tshark(lua):
    shown = 'mine && http.content_type contains "vnd.schemaregistry"'
    options = [SCRIPT.replace('script=', '-Xlua_script:'), '-r', str(PCAPS / 'values' / 'registry.pcap'), '-Y', shown]
    assert kafkatest.tshark(*options, environment={'KAFKASHARK_SCRIPT': 'bodies'} | kafkatest.OWN_START)


def test_schemas_are_learned_from_bodies_that_a_script_passes_on(lua):
    details = play(SCRIPT, 'lua=chained', start(PCAPS / 'values' / 'registry.pcap', 333), 'stop', 'details=1,216')
    assert '  mine: ' in details
    assert 'bakery.orders.OrderKey (Avro, from frame' in details


@pytest.mark.parametrize(('edited', 'calls'), [('port', 1), ('deleted', 0)])
def test_port_returns_to_a_reloaded_script_only_if_it_still_wants_it(lua, live, edited, calls):
    net = Traffic()
    net.connect(port=9093).metadata()
    steps = [SCRIPT, 'lua=port', 'set=kafka.tls.port:9093', live(net), 'stop', f'lua={edited}', 'details=4,4']
    taken, returned = play(*steps, 'set=kafka.tls.port:', 'details=4,4').split('frame 4\n')[1:]
    assert '  mine: ' not in taken
    assert returned.count('  mine: ') == calls


def test_script_keeps_the_default_port(lua, live):
    net = Traffic()
    net.connect().metadata()
    assert '  mine: ' in play(SCRIPT, 'lua=default port', 'set=kafka.tls.port:9092', live(net), 'stop', 'details=4,4')


def test_filter_works_after_a_script_with_one_of_our_field_names_is_reloaded(lua, live):
    net = Traffic()
    net.connect().produce(batch())
    steps = [SCRIPT, 'lua=namesake', live(net), 'stop', 'filter=kafka.topic_name', 'lua=deleted']
    assert play(*steps, 'filter=kafka.topic_name', 'displayed') == 'displayed 4 5\n'


# ------------------------------------------------------------------------------------------------------- the diagnosis
@pytest.mark.parametrize('steps', [[], ['arrivals=20'], ['open=expert', 'read=1', 'arrivals=20']])
def test_findings_button_shows_a_stall_that_lasts(steps):
    displayed = play(start(STALL), 'read=210', *steps, f'filter={FINDINGS}', 'displayed')
    assert str(LAST_READ) in displayed.split()


def test_selected_frame_shows_a_stall_that_lasts():
    details = play(start(STALL), 'read=210', f'details={LAST_READ},{LAST_READ}')
    assert 'Kafka diagnosis: Consumer lags or stops reading' in details


def test_new_rows_of_a_healthy_capture_get_no_passing_suspicion():
    """Until its first response, such a capture could be one of a single direction."""
    steps = [f'profile={profiles.SHIPPED}', start(PCAPS / 'incidents' / '24-none_produce.pcap.gz', 40)]
    for frame in range(1, 60):
        steps += ['read=1', f'rows={frame},{frame}']
    rows = play(*steps)
    assert 'Produce' in rows
    assert 'The capture shows' not in rows


def test_diagnosis_says_that_the_capture_ended_only_after_it_has():
    steps = [start(STALL), 'read=242', f'open={DIAGNOSIS}', 'look', 'stop', 'look', 'set=kafka.slow_ms:600', 'look']
    running, stopped, dissected_again = (' '.join(text.split()) for text in texts(DIAGNOSIS, *steps))
    assert 'has not recovered so far' in running
    assert 'ended' not in running
    assert 'had not recovered when the capture ended' in stopped
    assert 'Refresh' not in stopped
    assert dissected_again == stopped


def two_problems():
    """Frames 1 to 7 are healthy, frame 9 has an error, and frame 15 has another one."""
    net = Traffic()
    client = net.connect()
    for error in 0, 0, MESSAGE_TOO_LARGE, 0, 0, TOPIC_AUTHORIZATION_FAILED:
        client.produce(batch(), error=error)
    return net


def test_frames_that_a_stopped_redissection_has_left_out_are_judged_later(live):
    steps = [live(two_problems()), 'read=15', 'interrupt=5', 'set=kafka.slow_ms:600', 'stop']
    [page] = texts(DIAGNOSIS, *steps, 'filter=kafka', f'open={DIAGNOSIS}', 'look')
    assert 'access_denied' in page


def test_page_is_replaced_only_while_it_is_short_or_when_its_problems_change(live):
    steps = [live(two_problems()), 'read=5', f'open={DIAGNOSIS}', *['read=2', 'timer', 'look'] * 5]
    healthy, first, _, held, second = texts(DIAGNOSIS, *steps)
    assert '7 frames' in healthy
    assert first.startswith(HELD.format(9))
    assert '13 frames' not in held
    assert second.startswith(HELD.format(15))
    assert 'access_denied' in second


def test_page_is_replaced_when_a_problem_reaches_another_client(live):
    net = Traffic()
    for name in 'labels', 'invoices':
        net.connect(name).produce(batch(), error=TOPIC_AUTHORIZATION_FAILED)
    (page,) = texts(DIAGNOSIS, live(net), 'read=5', f'open={DIAGNOSIS}', 'read=5', 'timer', 'look')
    assert 'invoices' in page


@pytest.mark.parametrize('name', ['53-none_sticky_partitioner', '81-none_acks_0'])
def test_first_verdict_on_a_healthy_capture_is_not_held(name):
    steps = [start(PCAPS / 'incidents' / f'{name}.pcap.gz'), 'read=9', f'open={DIAGNOSIS}', 'look']
    first, later = texts(DIAGNOSIS, *steps, 'read=1000', 'timer', 'look')
    assert 'No verdict' in first
    assert ' 9 frames' not in later


def test_next_finding_leaves_one_whose_beginning_has_moved():
    steps = [start(PCAPS / 'incidents' / '55-tls_not_decrypted.pcap.gz'), 'read=68', f'open={DIAGNOSIS}']
    finding, overview = texts(DIAGNOSIS, *steps, *[f'click={DIAGNOSIS},Next Finding', 'look', 'read=3'] * 2)
    assert 'Finding 1 of 1' in finding
    assert 'Overview' in overview


def test_finding_that_is_being_read_stays_until_refresh(live):
    steps = [live(two_problems()), 'read=9', f'open={DIAGNOSIS}', f'click={DIAGNOSIS},Next Finding', 'look']
    read, held, refreshed = texts(DIAGNOSIS, *steps, 'read=6', 'timer', 'look', f'click={DIAGNOSIS},Refresh', 'look')
    assert held == read
    assert refreshed.startswith(HELD.format(15))
    assert '\nFinding 1 of' in refreshed
    assert 'message_too_large' in refreshed


def test_table_of_clients_is_held_once_it_needs_scrolling(live):
    net = Traffic()
    for number in range(40):
        net.connect(f'oven-{number}').produce(batch())
    steps = [live(net), 'read=5', f'open={CLIENTS}', 'read=145', 'timer', 'look', 'read=25', 'timer', 'look']
    long, held, final = texts(CLIENTS, *steps, 'stop', 'look')
    assert long.startswith(HELD.format(150) + 'Rows 1 to 30,')
    assert held == long
    assert final.startswith('Rows 1 to 40,')
    dissected_again = texts(CLIENTS, *steps, 'arrivals=10', 'set=kafka.slow_ms:600', 'read=25', 'timer', 'look')[-1]
    assert dissected_again.startswith(HELD.format(200))


def test_table_of_five_clients_is_never_held(live):
    net = Traffic()
    clients = [net.connect(f'oven-{number}-{"long-" * 12}') for number in range(5)]
    for client in clients * 2:
        client.produce(batch())
    first, later = texts(CLIENTS, live(net), 'read=25', f'open={CLIENTS}', 'look', 'read=2', 'timer', 'look')
    assert first.count('\n') > 21
    assert later.startswith('Rows 1 to 5,')
    assert later != first


def test_held_table_is_renewed_whenever_the_capture_has_doubled(live):
    net = Traffic()
    for number in range(45):
        net.connect(f'oven-{number}').produce(batch())
    steps = [f'open={CLIENTS}', live(net)]
    for count in 50, 45, 5, 95, 5:
        steps += [f'read={count}', 'timer', 'look']
    shown = [text.splitlines(keepends=True)[0] for text in texts(CLIENTS, *steps)]
    assert shown == [HELD.format(frame) for frame in (50, 50, 100, 100, 200)]


def test_page_is_replaced_when_a_producer_that_had_recovered_is_rejected_again(live):
    net = Traffic()
    client = net.connect()
    for error in [MESSAGE_TOO_LARGE, 0] * 2:
        client.produce(batch(), error=error)
    once, again = texts(DIAGNOSIS, live(net), 'read=7', f'open={DIAGNOSIS}', 'look', 'read=4', 'timer', 'look')
    assert 'recovered' in once
    assert 'recovered' not in again


def test_click_during_the_filter_of_another_one_follows_it(live):
    opening, click = [live(two_problems()), 'stop', f'open={DIAGNOSIS}'], f'click={DIAGNOSIS},Next Finding'
    (hurried,) = texts(DIAGNOSIS, *opening, f'meanwhile={click}', click, 'look', 'displayed')
    assert hurried.startswith('Finding 2 of 3')
    assert [hurried] == texts(DIAGNOSIS, *opening, click, click, 'look', 'displayed')


@pytest.mark.parametrize(('dialog', 'button'), [(DIAGNOSIS, 'Next Finding'), (CLIENTS, '1')])
def test_click_during_a_filter_of_the_user_changes_nothing(live, dialog, button):
    steps = [live(two_problems()), 'stop', f'open={dialog}', 'look', f'meanwhile=click={dialog},{button}']
    before, after = texts(dialog, *steps, 'filter=frame.number == 2', 'look', 'displayed')
    assert after == before + 'displayed 2\n'


def test_buttons_lead_to_as_many_findings_as_the_overview_counts(live):
    steps = [live(two_problems(), skipped=3), 'stop', f'open={DIAGNOSIS}', 'look']
    overview, last = texts(DIAGNOSIS, *steps, f'click={DIAGNOSIS},Previous Finding', 'look')
    assert '2 errors, 0 warnings, 1 note\nThe capture begins in the middle' in overview
    assert last.startswith('Finding 3 of 3.')


def test_judgments_leave_the_order_of_expiry_alone():
    """The order shows in the findings about full tables."""
    steps = ['set=kafka.analysis_entries:3', start(PCAPS / 'values' / 'others.pcap', count=300), f'open={DIAGNOSIS}']
    assert differences([*steps, *['read=2', f'click={DIAGNOSIS},Refresh'] * 50]) == ''
