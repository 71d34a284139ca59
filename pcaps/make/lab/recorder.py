"""tcpdump on an interface.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import contextlib
import os
import re
import signal

from lab.processes import Failure, Service, read, wait_until

STATISTICS = re.compile(r'(\d+) packets? captured, (\d+) packets? received by filter, (\d+) packets? dropped')
LIMIT = 10              # seconds in which all that was sent is to be in the file


def counts(tcpdump):
    """Asks tcpdump how many packets it has captured and received."""
    before = len(STATISTICS.findall(read(tcpdump.log)))
    tcpdump.process.send_signal(signal.SIGUSR1)
    wait_until(lambda: len(STATISTICS.findall(read(tcpdump.log))) > before, LIMIT, 'statistics of tcpdump', tcpdump.log)
    captured, received, dropped = map(int, STATISTICS.findall(read(tcpdump.log))[-1])
    if dropped:
        raise Failure('tcpdump has dropped %d packets' % dropped)
    return captured, received


def complete(tcpdump, at_start):
    """Is all that the filter let through in the file? On loopback the kernel may count a packet twice, as it leaves and
    as it arrives; the file has it once. The counts `at_start` include other traffic from before the filter was set."""
    captured, received = counts(tcpdump)
    return any(received - base[1] == times * (captured - base[0]) for base in ((0, 0), at_start) for times in (1, 2))


@contextlib.contextmanager
def recording(path, packet_filter, log, bulk=False, interface='lo', prefix=()):
    """Records what the filter lets through while the block runs. `bulk`: with a buffer for hundreds of MB. `prefix` is
    the command that enters the network namespace of the interface."""
    command = [*prefix, 'tcpdump', '-i', interface, '-s', '0', '-U', '-w', path]
    command += ['-B', '524288'] if bulk else ['--immediate-mode', '-B', '32768']
    if os.geteuid() == 0:
        command += ['-Z', 'root']
    with Service(command + [packet_filter], log, ready='listening on') as tcpdump:
        at_start = counts(tcpdump)
        yield
        wait_until(lambda: complete(tcpdump, at_start), LIMIT, 'all packets in the file', log)
