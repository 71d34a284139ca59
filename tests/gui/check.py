#!/usr/bin/env python3
"""Opens Wireshark's windows that show Kafka, on a desktop without a screen, and reads what is in them.

    check.py [--pictures FOLDER] [WINDOW]...    also writes what it sees to FOLDER/WINDOW.png, for docs/

SPDX-License-Identifier: GPL-2.0-or-later
"""
import argparse
import os
import shutil

from desktop import LOG, Desktop, plain, require_programs
import kafkalogs
import kafkatest

TROUBLE = 'java44-trouble'
TREE = '780x390+0+485'                  # where the tree is: two columns of text are read as one
STATUS_BAR = '800x24+800+876'


def packets(desktop):
    """The packet list with the profile's columns, buttons and colours."""
    desktop.open(TROUBLE)
    desktop.click('Findings')
    return 'root', ['Response time', 'Findings', '[Client throttled because of a quota] Produce',
                    'throttled 2047ms', 'java-greedy 127.0.0.1:9092', 'Profile: Kafka']


def lag(desktop):
    """The Lag button: frame numbers are whole, and no expert info stands between the lag and the Info column."""
    desktop.open(TROUBLE)
    desktop.click('Lag')
    return 'root', ['321', '326', '4 Fetch v18 Response', '3 Fetch v18 Response']


def open_diagnosis(desktop):
    """Statistics → Kafka Diagnosis, the tenth entry of the menu; moves it over the packet bytes."""
    desktop.keys('alt+s', *['Down'] * 9, 'Return')
    window = desktop.window('Kafka Diagnosis')
    desktop.xdotool('windowmove', window, 750, 405)
    desktop.settle()
    return window


def diagnosis_window(desktop):
    """The verdict and the first finding"""
    desktop.open(TROUBLE)
    window = open_diagnosis(desktop)
    desktop.xdotool('windowmove', window, 0, 0, 'windowsize', window, 870, 800)
    return window, ['1201 frames in 41.4 s', '2 errors', '1. [error] Authentication or authorization failed',
                    'java-denied', 'kafka-acls.sh']


def finding(desktop):
    """From the first finding to its packet, which shows the evidence and advice"""
    desktop.open(TROUBLE)
    window = open_diagnosis(desktop)
    desktop.click_word(window, 'Next')
    desktop.expect(window, 'Finding 1 of')
    desktop.expect('root', 'Displayed: 1 (0.1%)', STATUS_BAR)
    return 'root', ['Frame 109', 'Harm: java-denied', 'returns the error code 29', 'kafka-acls.sh'], TREE


def diagnosis_updates(desktop):
    """The window follows a reload and a changed preference."""
    path = shutil.copy(kafkatest.captures()[TROUBLE], os.path.join(desktop.folder, 'changing.pcap'))
    main_window = desktop.open(path)
    window = open_diagnosis(desktop)
    shutil.copy(os.path.join(kafkatest.ROOT, 'pcaps', 'incidents', '01-advertised_unreachable.pcap.gz'), path)
    desktop.focus(main_window)
    desktop.keys('ctrl+r')
    desktop.focus(window)
    desktop.expect(window, 'Cannot connect to localhost:9097')
    desktop.focus(main_window)
    desktop.click_word(open_preferences(desktop), 'causes')
    desktop.keys('Return')
    desktop.focus(window)
    desktop.expect(window, 'Client makes no progress')
    return window, ['69 frames']


def tree(desktop):
    """The tree of a Fetch response, which opens by itself down to the topics."""
    desktop.open('java44-consume-classic', '-Y', 'frame.number == 54')
    return 'root', ['FetchResponse v18', 'Responses: 1 element', 'codecs, 1 partition', 'codecs-0: 225 records'], TREE


def response_times(desktop):
    """Statistics → Service Response Time → Kafka"""
    desktop.open(TROUBLE, '-z', 'kafka,srt')
    return desktop.window('Service Response Time'), ['AddPartitionsToTxn', 'Avg SRT', 'Kafka requests without a response']


def counts(desktop):
    """Statistics → Kafka, the last entry of the menu"""
    desktop.open(TROUBLE)
    desktop.keys('alt+s', 'Up', 'Return')
    return desktop.tall_window('· Kafka ·'), ['Records produced', 'orders', 'Producers (records)',
                                              'Requests without a response']


def export_objects(desktop):
    """File → Export Objects → Kafka: the third entry from the end of one menu, the fifth of the other"""
    desktop.open(TROUBLE)
    desktop.keys('alt+f', 'Up', 'Up', 'Up', 'Right', 'Down', 'Down', 'Down', 'Down', 'Return')
    return desktop.window('Export · Kafka'), ['Content Type', 'text/plain', 'orders-0-frame49-0.txt']


def open_preferences(desktop):
    """Edit → Preferences → Protocols → Kafka"""
    desktop.keys('ctrl+shift+p')
    desktop.write('Protocols')
    desktop.keys('Right')
    desktop.write('Kafka')
    window = desktop.tall_window('Preferences')
    desktop.settle()
    return window


def preferences(desktop):
    """The preferences, with the button for the table of topics"""
    desktop.open(TROUBLE)
    return open_preferences(desktop), ['Dissectors for record keys and values', 'Response time of slow responses',
                                       'Maximum number of rows in statistics']


def colours(desktop):
    """View → Coloring Rules"""
    desktop.open(TROUBLE)
    desktop.keys('alt+v', 'c')
    return desktop.window('Coloring Rules'), ['Kafka: throttled', 'Kafka: no response', 'kafka.expert.rebalance']


def encrypted(desktop):
    """Kafka over TLS, with the keys that are in the capture."""
    desktop.open('franz-go-tls13', '-Y', 'kafka')
    return 'root', ['ApiVersions v5 Request', 'Decrypted TLS']


def interfaces(desktop):
    """The first page, with the interface that follows a broker's log directory"""
    desktop.open(None)
    return 'root', ['Kafka log directory']


def logs(desktop):
    """What a client sends, beside what its broker writes"""
    desktop.open(kafkalogs.beside_capture(LOG, desktop.folder), '-Y', 'kafka.record_batch')
    return 'root', ['Produce v13 Request', 'Log txn-t-0: 6 records from 7']


WINDOWS = {'packets': packets, 'tree': tree, 'response-times': response_times, 'counts': counts,
           'export-objects': export_objects, 'preferences': preferences, 'colours': colours, 'tls': encrypted,
           'interfaces': interfaces, 'logs': logs, 'lag': lag, 'finding': finding,
           'diagnosis-window': diagnosis_window, 'diagnosis-updates': diagnosis_updates}


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument('--pictures', metavar='FOLDER')
    parser.add_argument('windows', metavar='WINDOW', nargs='*', choices=[[], *WINDOWS])
    chosen = parser.parse_args()
    report = kafkatest.Report()
    require_programs()
    kafkatest.require_plugin()
    with Desktop() as desktop:
        for name in chosen.windows or WINDOWS:
            window, texts, *part = WINDOWS[name](desktop)
            desktop.settle()
            if chosen.pictures:
                with open(os.path.join(chosen.pictures, name + '.png'), 'wb') as file:
                    file.write(desktop.picture(window))
            found = desktop.text(window, *part)
            for text in texts:
                report.check(plain(text) in found, '%s: "%s" can\'t be read there: %s' % (name, text, found))
    report.end()


if __name__ == '__main__':
    main()
