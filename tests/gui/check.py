#!/usr/bin/env python3
"""Opens Wireshark's windows that show Kafka, on a desktop without a screen, and reads what is in them.

    check.py [--pictures FOLDER] [WINDOW]...    also writes what it sees to FOLDER/WINDOW.png, for docs/

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import argparse
import json
import os
import shutil
from pathlib import Path

from desktop import BUTTON_ROW, LOG, SIZE, Desktop, plain, require_programs
import kafkalogs
import kafkatest
import late_fetch
from kafkatest import series
from kafkatraffic import Traffic, batch
from navigation import (HEAD, STATUS_BAR, TREE, WHEEL_DOWN, WHEEL_UP, go_to_frame, open_clients, open_counts,
                        open_diagnosis, open_flows, open_follow, open_objects, scroll_tree)
from waiting import wait_until

TROUBLE = 'java44-trouble'
HEALTHY = 'java44-consume-classic'
LARGE_TREE = '770x520+0+210'  # after enlarge_tree()
LIST = '1366x410+0+0'
SELECTED_FIELD = '683x24+0+744'  # in the status bar
FILTER = '720x26+22+80'
HEADER = '1366x20+0+108'  # of the packet list
# Wireshark still marks the fields of the columns and colors as wanted when an export begins.
LIST_FIELDS = ('kafka.column.', 'kafka.expert_severity')
MESSAGE_TOO_LARGE, TOPIC_AUTHORIZATION_FAILED = 10, 29


def packets(desktop):
    """The packet list with the profile's columns, buttons and colours. The selected frame denies access to a topic."""
    desktop.open(TROUBLE)
    desktop.click('Findings')
    go_to_frame(desktop, 109)
    return (
        'root',
        [
            'Resp. ms',
            'Kafka Findings',
            'throttled 2047ms',
            '[Client throttled because of a quota]',
            'java-greedy 127.0.0.1:9092',
            'Profile: Kafka',
        ],
        LIST,
        STATUS_BAR,
    )


def titles(desktop):
    """A finding's title follows the facts, is left out if it repeats the error code, and is true of its frame."""
    desktop.open(TROUBLE)
    desktop.keys('ctrl+slash')
    desktop.write('frame.number == 36 || (kafka.finding && tcp.flags == 0x12)')
    desktop.keys('Return')
    desktop.expect('root', 'COORDINATOR_LOAD_IN_PROGRESS', LIST)
    assert plain('Retriable') not in desktop.text('root', LIST)
    return 'root', ['[Broker is back]'], LIST


def lag(desktop):
    """The Lag button: frame numbers are whole, and no expert info stands between the lag and the Info column."""
    desktop.open(TROUBLE)
    desktop.click('Lag')
    return 'root', ['321', '326', '4 Fetch v18 Response', '3 Fetch v18 Response'], LIST


def diagnosis_window(desktop):
    """The verdict and the first finding"""
    desktop.open(TROUBLE)
    window = open_diagnosis(desktop)
    desktop.xdotool('windowmove', window, 0, 0, 'windowsize', window, 870, 720)
    return (
        window,
        [
            'Access to the topic is denied',
            '1201 frames in 41.4 s',
            '2 errors',
            '1. [error] Authentication or authorization failed',
            'java-denied',
            'kafka-acls.sh',
        ],
        '870x500+0+0',
    )


def finding(desktop):
    """From the first finding to its packet, which shows the evidence and advice"""
    desktop.open(TROUBLE)
    window = open_diagnosis(desktop)
    desktop.press(window, 'Next')
    desktop.expect(window, 'Finding 1 of', HEAD)
    desktop.expect('root', 'Displayed: 1 (0.1%)', STATUS_BAR)
    desktop.keys('Escape')
    desktop.expect('root', 'Frame 109', TREE)
    scroll_tree(desktop, WHEEL_DOWN)
    return 'root', ['Kafka diagnosis: Authentication', 'Harm: java-denied', 'returns this error (code 29)', 'kafka-acls.sh'], TREE


def diagnosis_updates(desktop):
    """The window follows a reload and a changed preference."""
    path = shutil.copy(kafkatest.captures()[TROUBLE], os.path.join(desktop.folder, 'changing.pcap'))
    main_window = desktop.open(path)
    window = open_diagnosis(desktop)
    shutil.copy(os.path.join(kafkatest.ROOT, 'pcaps', 'incidents', '01-advertised_unreachable.pcap.gz'), path)
    desktop.focus(main_window)
    desktop.keys('ctrl+r')
    desktop.focus(window)
    desktop.expect(window, 'cannot connect to localhost:9097')
    desktop.focus(main_window)
    dialog = open_preferences(desktop)
    desktop.xdotool('mousemove', '--window', dialog, 760, 300, 'click', '--repeat', 10, '--delay', 1, WHEEL_DOWN)
    desktop.settle()
    desktop.expect(dialog, 'Maximum number of rows in statistics')
    desktop.click_word(dialog, 'causes')
    desktop.keys('Return')
    desktop.focus(window)
    desktop.expect(window, 'Client makes no progress')
    return window, ['69 frames'], '870x250+0+0'


def open_rejections(desktop):
    """Seven incidents of one cause, of which the page shows five, and then one of another cause in frame 40"""
    net = Traffic()
    for number in range(7):
        net.connect('large-%d' % number).produce(batch(), error=MESSAGE_TOO_LARGE)
        net.pause(60000)
    net.connect('denied').produce(batch(), error=TOPIC_AUTHORIZATION_FAILED).control(True)
    path = os.path.join(desktop.folder, 'rejections.pcap')
    net.write(path)
    desktop.open(path)


def ignored_frame(desktop):
    """The end of the capture is judged although its last frame is ignored."""
    open_rejections(desktop)
    go_to_frame(desktop, 41)
    desktop.keys('ctrl+d')
    desktop.expect('root', 'Ignored: 1', STATUS_BAR)
    go_to_frame(desktop, 40)
    desktop.expect('root', 'Frame 40', TREE)
    scroll_tree(desktop, WHEEL_DOWN)
    return 'root', ['Harm: denied', 'these records were rejected'], TREE


def diagnosis_numbers(desktop):
    """A finding has the number that it has on the page, and those that the page leaves out come last."""
    open_rejections(desktop)
    window = open_diagnosis(desktop)
    desktop.press(window, 'Previous', times=3)
    return window, ['Finding 6 of 8', '6. [error] Authentication or authorization failed'], HEAD


def all_clear(desktop):
    """Without a problem, the diagnosis shows who writes and reads what."""
    desktop.open(HEALTHY)
    window = open_diagnosis(desktop)
    return window, ['No known problem found', 'Last progress', 'g-classic', 'Kafka Clients'], '870x250+0+0'


def clients_window(desktop):
    """Where it opens, the window is on the screen up to its last column."""
    desktop.open(HEALTHY)
    window = open_clients(desktop)
    place = dict(line.split('=') for line in desktop.xdotool('getwindowgeometry', '--shell', window).split())
    assert int(place['X']) + int(place['WIDTH']) <= SIZE[0], place
    return window, ['Lag Commit lag', 'fetched codecs g-classic', '1 partition', 'apache-kafka-java']


def open_writers(desktop):
    """Seven producers. The nth has 2n messages, and the last one a client ID with quotes. Then c is denied."""
    net = Traffic()
    for number, name in enumerate(['a', 'b', 'c', 'd', 'e', 'f', 'g "x"'], 1):
        client = net.connect(name)
        for _ in range(number):
            client.produce(batch())
    net.connect('c').produce(batch(), error=TOPIC_AUTHORIZATION_FAILED)
    net.CLIENT = bytes([10, 0, 0, 9])
    net.connect('c').metadata()
    path = os.path.join(desktop.folder, 'writers.pcap')
    net.write(path)
    desktop.open(path)


def press_number(desktop, window, number):
    """The buttons of Kafka Clients are misread, so they are found by their places: each is about 86 pixels wide."""
    desktop.xdotool('mousemove', '--window', window, 86 * number - 10, 425, 'click', 1)
    desktop.settle()


def client_rows(desktop):
    """A row's button shows the requests and responses of its client, also after sorting and in later rows."""
    open_writers(desktop)
    window = open_clients(desktop)
    press_number(desktop, window, 1)  # the most bytes
    desktop.expect('root', 'Displayed: 14 (', STATUS_BAR)
    press_number(desktop, window, 8)  # Sort
    desktop.expect(window, 'by client ID', HEAD)
    press_number(desktop, window, 2)
    desktop.expect('root', 'Displayed: 4 (', STATUS_BAR)
    press_number(desktop, window, 7)  # Next Rows: a, b, c on two hosts and d are skipped
    press_number(desktop, window, 1)
    desktop.expect('root', 'Displayed: 10 (', STATUS_BAR)
    press_number(desktop, window, 6)  # All Packets
    return 'root', ['Packets: 87 Profile' if series() >= (4, 4) else '(100.0%)'], STATUS_BAR


def finding_client(desktop):
    """From a finding to both connections of its client, without the client of that ID on another host"""
    open_writers(desktop)
    window = open_diagnosis(desktop)
    desktop.press(window, 'Next')
    desktop.press(window, 'Client')
    return 'root', ['Displayed: 8 ('], STATUS_BAR


def tree(desktop):
    """The tree of a Fetch response, which opens by itself."""
    desktop.open('java44-consume-classic', '-Y', 'frame.number == 54')
    return 'root', ['FetchResponse v18', 'codecs, 1 partition', 'codecs-0: 225 records'], TREE


def first_record(desktop):
    """A Produce request shows its first record without scrolling, and Info does not repeat the client's column."""
    desktop.open('demo', '-Y', 'kafka.produce_request')
    assert 'c11ent' not in desktop.text('root', '675x20+686+128')
    return 'root', ['Frame 26', 'Acks: ALL', 'Header: producerId: 0', 'Record[0]', 'Record[2]'], TREE


def enlarge_tree(desktop):
    """Drags the tree's right and upper borders."""
    desktop.arguments = None  # the next case needs the original panes
    for start, end in ((683, 600), (788, 600)), ((400, 427), (400, 207)):
        desktop.xdotool('mousemove', *start, 'mousedown', 1, 'mousemove', *end, 'mouseup', 1)
        desktop.settle()


def select_byte(desktop, offset, lines):
    """After enlarge_tree(): a click on a byte selects its field. Then scrolls the tree down by some lines."""
    row, column = divmod(offset, 16)
    desktop.xdotool('mousemove', 849 + 22 * column, 218 + 14 * row, 'click', 1)
    desktop.settle()
    desktop.xdotool('click', '--repeat', 10, '--delay', 1, WHEEL_UP)  # back to the first byte
    desktop.xdotool('mousemove', 778, 724, 'click', '--repeat', lines, 1, 'mousemove', 0, 0)  # the scroll arrow
    desktop.settle()


def record(desktop):
    """The value of a fetched record, below the links to its Produce request and the end of its transaction"""
    desktop.open('java44-txn', '-Y', 'kafka.record.key == "k3"', '-g', '105')
    enlarge_tree(desktop)
    desktop.click_word('root', 'Reassembled', 720)
    select_byte(desktop, 0xA0, lines=5)
    desktop.expect_all('root', ['kafka.record.value', '11 byte'], SELECTED_FIELD)
    return 'root', ['Produced in: 29', 'EndTxn in: 40', 'key: "k3"'], LARGE_TREE


def avro(desktop):
    """A field of an Avro value, whose schema is in the capture. The compact tree would hide the lengths."""
    path = os.path.join(kafkatest.ROOT, 'pcaps', 'values', 'registry.pcap')
    desktop.open(path, '-Y', 'kafka.avro.decimal', '-o', 'kafka.compact_tree:FALSE')
    enlarge_tree(desktop)
    select_byte(desktop, 0x117, lines=13)
    desktop.expect('root', '(kafka.avro.decimal), 4 byte', SELECTED_FIELD)
    return 'root', ['value length: 254', 'bakery.orders.Order (Avro, from frame 26)', 'grain: RYE'], LARGE_TREE


def added_column(desktop):
    """Apply as Column on a field below a collapsed line adds a column that is in sight, before Info."""
    desktop.close()
    desktop.open('demo', '-Y', 'kafka.produce_request')
    desktop.click_word('root', 'Acks', 430)
    desktop.keys('Right', 'Down', 'Down', 'Down', 'ctrl+shift+i')
    desktop.arguments = None  # the next case needs the original columns
    desktop.expect('root', 'Lag TimeoutMs Info', HEADER)
    return 'root', ['30000'], '98x15+686+128'


def folded_line(desktop):
    """Apply as Column and Apply as Filter on a collapsed line take the topic that it begins with."""
    desktop.open('java44-txn', '-g', '42')
    desktop.arguments = None  # the next case needs the original columns
    desktop.click_word('root', 'Topic', 430)
    desktop.expect('root', '(kafka.topic_name)', SELECTED_FIELD)
    desktop.keys('ctrl+shift+i')
    desktop.expect('root', 'Lag Topic Info', HEADER)
    desktop.click_word('root', 'Topic', 430)
    desktop.keys('alt+a', *['Down'] * 4, 'Right', 'Return')  # Analyze → Apply as Filter → Selected
    return 'root', ['kafka.topic_name == "txn-t"', 'Displayed: 34 ('], FILTER, STATUS_BAR


def reloaded(desktop):
    """After a reload, another click on Findings shows all of them again, as the manual says."""
    desktop.open(TROUBLE)
    desktop.click('Findings')
    desktop.expect('root', 'Displayed: 33 (', STATUS_BAR)
    desktop.keys('ctrl+r')
    desktop.click('Findings')
    return 'root', ['Displayed: 33 ('], STATUS_BAR


def status_light(desktop):
    """The light is red as soon as the file is loaded, although no error is among the first rows. Wireshark does not
    complain about a file of the profile."""
    desktop.close()
    desktop.open(TROUBLE)
    red, green, _ = desktop.picture('root', 'rgb')[3 * (757 * SIZE[0] + 17) :][:3]
    assert red > 1.5 * green, (red, green)
    assert desktop.folder + '/wireshark/profiles' not in desktop.terminal(), desktop.terminal()
    return 'root', ['Profile: Kafka'], STATUS_BAR


def graphs(desktop):
    """Statistics → I/O Graphs, for a consumer whose commits fall behind by 2,765 records"""
    desktop.open(os.path.join(kafkatest.ROOT, 'pcaps', 'incidents', '62-growing_lag_prefetched.pcap.gz'))
    desktop.keys('alt+s', 'i')
    window = desktop.window('I/O Graphs')
    desktop.xdotool('windowmove', window, 0, 0, 'windowsize', window, *SIZE)
    desktop.settle()
    desktop.expect(window, '2500', '100x450+0+0')  # only the lag takes the axis that far
    return window, ['Records produced', 'Records fetched', 'Commit lag (records)', 'Fetch lag'], '140x110+1190+60'


def response_times(desktop):
    """Statistics → Service Response Time → Kafka"""
    desktop.open(TROUBLE, '-z', 'kafka,srt')
    window = desktop.window('Service Response Time')
    desktop.xdotool('windowsize', window, 660, 433)
    return window, ['AddPartitionsToTxn', 'Avg SRT', 'Sum SRT (s)', 'Kafka requests without a response']


def counts(desktop):
    """Statistics → Kafka"""
    desktop.open(TROUBLE)
    window = open_counts(desktop)
    if series() >= (4, 6):  # the rows are sorted by count, so the topics come last, and they are collapsed
        desktop.settle()
        desktop.xdotool('mousemove', 400, 400, 'click', '--repeat', 30, '--delay', 1, WHEEL_DOWN)
        desktop.click_word(window, 'produced', 400)
        desktop.keys('Right')
    return window, [
        'Burst Start',
        'Records produced',
        'orders',
        'Producers (records)',
        'Requests without a response',
    ]


def export_objects(desktop):
    """File → Export Objects → Kafka"""
    desktop.open(TROUBLE)
    return open_objects(desktop), ['Content Type', 'text/plain', 'orders-0-frame49-0.txt']


def save_export(desktop, name):
    """Completes the dialog of an export, and returns the path of the file."""
    path = Path(desktop.folder, name)
    desktop.focus(desktop.window('Export'))
    desktop.write(str(path))
    desktop.keys('Return')
    wait_until(path.exists, 'the exported file', desktop.wireshark)
    desktop.settle()
    desktop.focus(desktop.main_window)
    return path


def kafka_layers(text):
    """Returns the Kafka layers of -T json as lists of pairs, because keys repeat."""
    layers = []

    def collect(pairs):
        layers.extend(value for key, value in pairs if key == 'kafka')
        return [(key, value) for key, value in pairs if not key.startswith(LIST_FIELDS)]

    json.loads(text, object_pairs_hook=collect)
    return layers


def export_json(desktop):
    """The exported JSON is that of tshark without the profile, and the details pane stays compact."""
    desktop.open('java44-txn', '-g', '42')
    desktop.keys('alt+f', *['Down'] * 8, 'Right', 'j')  # File → Export Packet Dissections → As JSON
    exported = kafka_layers(save_export(desktop, 'all.json').read_text('utf-8'))
    printed = kafkatest.tshark('-2', '-r', kafkatest.captures()['java44-txn'], '-Tjson', '-okafka.json:TRUE')
    assert exported
    assert exported == kafka_layers(printed)
    desktop.keys('ctrl+Down', 'ctrl+Up')
    return 'root', ['[Topic: txn-t], TopicId'], TREE


def export_late_frames(desktop):
    """A first response is exported with the later frames that explain it, but only while it is displayed."""
    desktop.open(str(late_fetch.write(Path(desktop.folder))))
    for key, apis in ('k3', ['1', '1', '3', '3']), ('other', ['0']):
        desktop.keys('ctrl+slash', 'ctrl+a')
        desktop.write(f'kafka.record.key == "{key}"')
        desktop.keys('Return')
        desktop.keys('ctrl+r')
        desktop.keys('ctrl+slash', 'Return')  # the manual's advice after a reload
        desktop.keys('alt+f', *['Down'] * 7, 'Return')  # File → Export Specified Packets
        part = save_export(desktop, f'{key}.pcap')
        exported = kafkatest.tshark('-2', '-r', str(part), '-Tfields', '-ekafka.api_key').split()
        assert exported == apis, (key, exported)
    return 'root', ['Displayed: 1 ('], STATUS_BAR


def flow_graph(desktop):
    """Statistics → Flow Graph, with a lane for each client although all share an address"""
    desktop.open(TROUBLE, '-Y', 'kafka.api_key in {11..14} && frame.number in {436..487}')  # one rebalance
    window = open_flows(desktop)
    if series() < (4, 4):  # later, it is checked if there is a filter
        desktop.click_word(window, 'Limit', 600 - 2 * BUTTON_ROW)
    return (
        window,
        ['java-member-1 (127.0.0.1)', 'Broker 127.0.0.1:9092', 'java-member-2 (127.0.0.1)', 'REBALANCE_IN_PRO'],
        '900x46+0+0',
        '250x420+1090+50',
    )


def follow_stream(desktop):
    """The connection of the selected packet, without the messages of others"""
    open_writers(desktop)
    go_to_frame(desktop, 9)  # the first request of b
    count = '4 Kafka messages in tcp.stream eq 1' if series() == (4, 0) else '2 client pkts, 2 server pkts'
    return open_follow(desktop), [count, '"clientId": "b"', '"api": "Produce"']


def follow_utf8(desktop):
    """Text is shown as UTF-8. The client ID has Greek letters that look like Latin ones; in ASCII they are dots."""
    net = Traffic()
    net.connect('ΚΑΤΑΜΑΤΑ').produce(batch())
    path = os.path.join(desktop.folder, 'greek.pcap')
    net.write(path)
    desktop.open(path, '-Y', 'kafka')
    return open_follow(desktop), ['"clientId": "KATAMATA"']


def follow_tls(desktop):
    """Inside decrypted TLS, and with a display filter"""
    desktop.open('franz-go-tls13', '-Y', 'kafka')
    window = open_follow(desktop)
    if series() == (4, 0):
        desktop.expect(window, 'Kafka messages in tcp.stream eq 0', HEAD)
    else:
        desktop.window('Follow Kafka Stream .tcp.stream eq 0')
    return window, ['"api": "ApiVersions"']


def follow_no_kafka(desktop):
    """The selected packet is a SYN."""
    open_writers(desktop)
    go_to_frame(desktop, 1)
    return open_follow(desktop), ['No Kafka packet is selected']


def follow_long_stream(desktop):
    """Of a text of several MB, the part from the selected packet on"""
    net = Traffic()
    client = net.connect()
    for _ in range(4000):
        client.produce(batch())
    path = os.path.join(desktop.folder, 'long.pcap')
    net.write(path)
    desktop.open(path)
    go_to_frame(desktop, 4003)
    return open_follow(desktop), ['8000 Kafka messages', 'cut to at most 1 MB', 'selected frame 4003', '"frame": 4003']


def text_key(desktop):
    """Apply as Column on a key that is text shows the text, as Apply as Filter writes it."""
    desktop.close()
    desktop.open('demo', '-Y', 'kafka.produce_request')
    desktop.click_word('root', 'Header', 600)
    desktop.keys('Down', 'Down', 'Right', *['Down'] * 4, 'ctrl+shift+i')
    desktop.arguments = None
    return 'root', ['kafka.record.key.text'], SELECTED_FIELD


def follow_link(desktop, label):
    """With the search bar focused, finds the next item with a label. Then Go → Go to Linked Packet."""
    desktop.xdotool('type', label)
    desktop.keys('Return')
    desktop.keys('alt+g', 'l')
    desktop.keys('ctrl+f')  # closes the search bar


def links(desktop):
    """From a produced batch to its Fetch in frame 321, and from the next fetched batch to its Produce"""
    desktop.open(TROUBLE)
    desktop.keys('ctrl+f')
    follow_link(desktop, 'Fetched in: 321')
    desktop.keys('ctrl+f', 'ctrl+a')
    follow_link(desktop, 'Produced in')
    scroll_tree(desktop, WHEEL_UP)
    return 'root', ['Frame 54:', 'Produce v13 Request'], TREE


def open_preferences(desktop):
    """Edit → Preferences → Protocols → Kafka"""
    desktop.keys('ctrl+shift+p')
    window = desktop.tall_window('Preferences', 800 if series() < (5, 0) else 1100)  # 5.0 would hide its list of pages
    desktop.focus(window)
    if series() < (5, 0):
        desktop.write('Protocols')
    else:
        desktop.click_word(window, 'Protocols')
    desktop.expect(window, 'Display hidden', '800x100+0+0')  # without a pause, the next word would continue this one
    desktop.keys('Right')
    desktop.write('Kafka')
    return window


def preferences(desktop):
    """The preferences, with the button for the table of topics"""
    desktop.open(TROUBLE)
    return open_preferences(desktop), [
        'Dissectors for record keys and values',
        'Response time of slow responses',
        'Format of the keys of all topics',
        'Show length for string and bytes fields in the protocol tree',
        'For tshark only: skip the IP and TCP dissectors',
    ]


def message_schemas(desktop):
    """A fork's checkout is set in the preferences, and a private field is filtered, without a restart"""
    fork = os.path.join(kafkatest.ROOT, 'tests', 'forks', 'fork')
    window = desktop.open(os.path.join(fork, 'traffic.pcap'))
    desktop.expect(window, 'Unknown API 500', LIST)
    dialog = open_preferences(desktop)
    desktop.click_word(dialog, 'newer', below=25)
    desktop.write(os.path.join(fork, 'source'))
    desktop.keys('Return')
    desktop.expect(window, 'ShelveSegments', LIST)
    desktop.focus(window)
    desktop.keys('ctrl+slash')
    desktop.write('kafka.shelve_segments_request.shelf_name == "cold-7"')
    desktop.keys('Return')
    return 'root', ['Displayed: 5 ('], STATUS_BAR


def colours(desktop):
    """View → Coloring Rules"""
    desktop.open(TROUBLE)
    desktop.keys('alt+v', 'c')
    return desktop.window('Coloring Rules'), ['Kafka: error', 'Kafka: warning', 'kafka.expert.rebalance']


def encrypted(desktop):
    """Kafka over TLS, with the keys that are in the capture."""
    desktop.open('franz-go-tls13', '-Y', 'kafka')
    return 'root', ['Metadata v13 Request', 'Decrypted TLS'], '1366x80+0+110', '683x36+683+708'


def interfaces(desktop):
    """The first page, with the interface that follows a broker's log directory"""
    desktop.open(None)
    return 'root', ['Kafka log directory']


def logs(desktop):
    """What a client sends, beside what its broker writes"""
    desktop.open(kafkalogs.beside_capture(LOG, desktop.folder), '-Y', 'kafka.record_batch')
    return 'root', ['Produce v13 Request', 'Log txn-t-0: 6 records from 7'], LIST


# Neighbors with the same capture share a start of Wireshark.
WINDOWS = {
    'status-light': status_light,
    'packets': packets,
    'titles': titles,
    'lag': lag,
    'reloaded': reloaded,
    'finding': finding,
    'diagnosis-window': diagnosis_window,
    'counts': counts,
    'export-objects': export_objects,
    'preferences': preferences,
    'message-schemas': message_schemas,
    'colours': colours,
    'links': links,
    'diagnosis-numbers': diagnosis_numbers,
    'ignored-frame': ignored_frame,
    'diagnosis-updates': diagnosis_updates,
    'all-clear': all_clear,
    'clients-window': clients_window,
    'client-rows': client_rows,
    'finding-client': finding_client,
    'follow-stream': follow_stream,
    'follow-no-kafka': follow_no_kafka,
    'follow-long-stream': follow_long_stream,
    'follow-utf8': follow_utf8,
    'tree': tree,
    'first-record': first_record,
    'added-column': added_column,
    'text-key': text_key,
    'folded-line': folded_line,
    'export-json': export_json,
    'export-late-frames': export_late_frames,
    'record': record,
    'avro': avro,
    'flow-graph': flow_graph,
    'graphs': graphs,
    'response-times': response_times,
    'tls': encrypted,
    'follow-tls': follow_tls,
    'interfaces': interfaces,
    'logs': logs,
}

ONLY_IN_4_0 = {'follow-no-kafka', 'follow-long-stream'}  # later, the dialog is Wireshark's own


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument('--pictures', metavar='FOLDER')
    parser.add_argument('windows', metavar='WINDOW', nargs='*', choices=[[], *WINDOWS])
    chosen = parser.parse_args()
    require_programs()
    kafkatest.require_plugin()
    with Desktop() as desktop:
        for name in chosen.windows or WINDOWS:
            if name in ONLY_IN_4_0 and series() != (4, 0):
                continue
            print(name, flush=True)
            window, texts, *parts = WINDOWS[name](desktop)
            desktop.settle()
            desktop.expect_all(window, texts, *parts)
            if chosen.pictures:
                with open(os.path.join(chosen.pictures, name + '.png'), 'wb') as file:
                    file.write(desktop.picture(window))
                desktop.close()  # the next picture shows no traces of this one


if __name__ == '__main__':
    main()
