"""Runs a command on a pipe that stays open, as that of tcpdump does.

SPDX-License-Identifier: GPL-2.0-or-later
"""

import contextlib
import struct
import subprocess
import threading

import commands
import kafkatest
from waiting import TIMEOUT, running, wait_until

PCAP_HEADER = 24
PACKET_HEADER = 16


def split_pcap(data):
    """Return the header of a little-endian pcap file, and its packets with their own headers."""
    packets = []
    position = PCAP_HEADER
    while position < len(data):
        [captured] = struct.unpack_from('<I', data, position + 8)
        end = position + PACKET_HEADER + captured
        packets.append(data[position:end])
        position = end
    return data[:PCAP_HEADER], packets


class Watched:
    """A running command. `output` and `errors` have the lines that it has printed so far."""

    def __init__(self, process):
        self.process = process
        self.output = []
        self.errors = []
        self._readers = []
        for stream, lines in (process.stdout, self.output), (process.stderr, self.errors):
            if stream:
                reader = threading.Thread(target=self._collect, args=(stream, lines), daemon=True)
                reader.start()
                self._readers.append(reader)

    @staticmethod
    def _collect(stream, lines):
        for line in stream:
            lines.append(line.decode())

    def send(self, data):
        self.process.stdin.write(data)
        self.process.stdin.flush()

    def _wait(self, lines, text, count):
        def matching():
            return [line for line in list(lines) if text in line]

        wait_until(
            lambda: len(matching()) >= count, lambda: f'{text!r} in {self.output[-20:]} {self.errors}', self.process
        )
        return matching()

    def wait_for_output(self, text, count=1):
        return self._wait(self.output, text, count)

    def wait_for_warning(self, text):
        return self._wait(self.errors, text, 1)

    def end(self):
        """Close the pipe, and return the exit status when all lines have been read."""
        self.process.stdin.close()
        status = self.process.wait(TIMEOUT)
        for reader in self._readers:
            reader.join()
        return status


@contextlib.contextmanager
def watching(*arguments, stderr=subprocess.PIPE, variables=None):
    """Start `kafkashark` with the arguments, and yield it as Watched."""
    command = [str(word) for word in (commands.KAFKASHARK, *arguments)]
    environment = kafkatest.ENVIRONMENT | commands.VARIABLES | (variables or {})
    with running(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=stderr) as process:
        watched = Watched(process)
        try:
            yield watched
        finally:
            watched.end()
