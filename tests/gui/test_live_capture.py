"""The real window, which captures from a FIFO with -k -i. Each of our dialogs is opened and closed while frames arrive.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: long

import gzip
import os
import struct
import time
from pathlib import Path

import pytest

import kafkatest
from desktop import PROGRAMS, Desktop
from kafkatraffic import Traffic, batch
from navigation import (
    HEAD,
    STATUS_BAR,
    TREE,
    WHEEL_DOWN,
    go_to_frame,
    open_clients,
    open_counts,
    open_diagnosis,
    open_flows,
    open_follow,
    open_objects,
    open_response_times,
    scroll_tree,
)
from replaying import POISON
from waiting import wait_until

STALL = Path(kafkatest.ROOT, 'pcaps', 'incidents', '79-growing_lag_stalled.pcap.gz')
FILE_HEADER, PACKET_HEADER = 24, 16
BURST_INTERVAL = 0.05  # seconds
ROUNDS = 25000  # so that filling a dialog takes long enough for Wireshark to read new frames meanwhile
WAITING = 150  # requests at a time, so that some of them outlast the dialog that has counted them


class LiveDesktop(Desktop):
    """After each key or click, `bursts` pairs of frames arrive, one pair after the other."""

    bursts = 0

    def start(self, capture):
        """Start capturing the bytes of a little-endian pcap file."""
        path = Path(self.folder, 'fifo')
        os.mkfifo(path)
        path.chmod(0o666)
        self.fifo = os.open(path, os.O_RDWR | os.O_NONBLOCK)  # so that a crash of Wireshark blocks nothing
        self.capture, self.position, self.sent = memoryview(capture), 0, 0
        self.send_until(FILE_HEADER)
        self.open(None, '-k', '-i', str(path), title='Capturing from')

    def send_until(self, end):
        def has_sent_all():
            try:
                while self.position < end:
                    self.position += os.write(self.fifo, self.capture[self.position : end])
            except BlockingIOError:
                return False
            return True

        wait_until(has_sent_all, 'room in the FIFO', self.wireshark)

    def send(self, count):
        end = self.position
        for _ in range(count):
            end += PACKET_HEADER + struct.unpack_from('<I', self.capture, end + 8)[0]
        self.send_until(end)
        self.sent += count

    def deliver(self, count):
        """Send frames, and wait until Wireshark has read all."""
        self.send(count)
        self.expect('root', f'Packets: {self.sent}', STATUS_BAR)

    def settle(self):
        for _ in range(self.bursts):
            self.send(2)
            time.sleep(BURST_INTERVAL)
        assert self.wireshark.poll() is None, self.terminal()
        super().settle()

    def dismiss(self, window):
        self.focus(window)
        self.keys('Escape')
        wait_until(lambda: window not in self.xdotool('search', '--onlyvisible', '--class', 'wireshark'), 'its end')
        self.focus(self.main_window)

    def stop(self):
        os.close(self.fifo)
        self.window(r'^\*.*fifo')


@pytest.fixture
def desktop(require_tool):
    for program in *PROGRAMS, 'dumpcap':
        require_tool(program)
    with LiveDesktop() as opened:
        opened.environment['GLIBC_TUNABLES'] = POISON['GLIBC_TUNABLES']
        yield opened


def busy_traffic(path):
    """The capture begins with a response, and in its last part each response comes long after its request."""
    net = Traffic()
    consumer = net.connect('billing', late=True)
    for offset in range(3):
        consumer.commit(offset)
    producer = net.connect('checkout', late=True).produce(batch())
    members = [net.connect('member', late=True).ask('Heartbeat', 1) for _ in range(WAITING)]
    monitor = net.connect('monitor', late=True)
    for _ in range(ROUNDS):
        monitor.heartbeat()
    for member in members * 30:
        member.answer().ask('Heartbeat', 1)
    producer.close()
    del net.frames[0]
    net.write(path)
    return path.read_bytes()


def test_window_survives_each_dialog(desktop, tmp_path):
    desktop.start(busy_traffic(tmp_path / 'busy.pcap'))
    desktop.deliver(1)
    desktop.deliver(2 * ROUNDS + WAITING)
    diagnosis = open_diagnosis(desktop)
    desktop.focus(desktop.main_window)
    go_to_frame(desktop, 2)
    go_to_frame(desktop, 1)
    desktop.bursts = 25
    desktop.dismiss(diagnosis)
    for open_dialog, text in [
        (open_response_times, 'Heartbeat'),
        (open_counts, 'Requests'),
        (open_diagnosis, 'Kafka diagnosis'),
        (open_clients, 'checkout'),
        (open_objects, 'frame6'),
        (open_flows, 'checkout'),
        (open_follow, 'OffsetCommit'),
    ]:
        window = open_dialog(desktop)
        desktop.expect(window, text)
        desktop.dismiss(window)
    desktop.deliver(2)
    desktop.bursts = 0
    desktop.stop()
    go_to_frame(desktop, 2)
    go_to_frame(desktop, 1)
    desktop.expect('root', 'OffsetCommitResponse v7', TREE)
    assert 'Dissector bug' not in desktop.terminal()


def test_stall_can_be_examined_while_it_lasts(desktop):
    desktop.start(gzip.decompress(STALL.read_bytes()))
    desktop.deliver(210)
    desktop.click('Findings')
    desktop.expect('root', 'Displayed: 2 (', STATUS_BAR)
    desktop.deliver(2)
    go_to_frame(desktop, 71)
    scroll_tree(desktop, WHEEL_DOWN)
    desktop.expect('root', 'stalls at least from frame 71', TREE)

    window = open_diagnosis(desktop)
    desktop.expect_all(window, ['the state at frame 212', 'has not recovered so far'])
    desktop.deliver(2)
    desktop.press(window, 'Refresh')
    desktop.expect(window, 'the state at frame 214', HEAD)
    desktop.stop()
    desktop.expect(window, 'when the capture ended')
