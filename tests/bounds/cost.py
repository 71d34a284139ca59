"""What tshark needs for a capture, in memory and processor time, beside what it needs without Kafka.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import collections
import math
import os
import resource
import shlex
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.realpath(__file__)), '..', 'lib'))
import kafkatest

# The same capture with nobody who looks at its bytes: what the machine and Wireshark itself need.
WITHOUT_KAFKA = ['-d', 'tcp.port==9092,data']
MOST_MEMORY = 6 << 30           # bytes of address space, and seconds, after which a run is ended
MOST_SECONDS = 100
# The limits are multiples of a run that includes tshark's normal start, not the shortened one of the other tests.
ENVIRONMENT = dict(kafkatest.ENVIRONMENT, KAFKASHARK_DATA='')

# `failed` is None if tshark ended well, else what it ended with.
Cost = collections.namedtuple('Cost', 'memory seconds failed')          # MiB of memory, seconds of CPU


def limit():
    resource.setrlimit(resource.RLIMIT_AS, (MOST_MEMORY, MOST_MEMORY))
    resource.setrlimit(resource.RLIMIT_CPU, (MOST_SECONDS, MOST_SECONDS))


def own_memory():
    """Bytes that this program has in memory."""
    with open('/proc/self/statm', encoding='ascii') as file:
        return int(file.read().split()[1]) * resource.getpagesize()


def measure(path, options):
    """Linux counts for a process what its parent had when it was made: so this program has to be the smaller one."""
    kafkatest.require_plugin()
    own = own_memory()
    with subprocess.Popen([kafkatest.TSHARK, '-r', path, *options], env=ENVIRONMENT, preexec_fn=limit,
                          stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as run:
        _, status, usage = os.wait4(run.pid, 0)
        run.returncode = os.waitstatus_to_exitcode(status)
    if usage.ru_maxrss * 1024 <= own:
        sys.exit('This test has %d MiB in memory, more than tshark: what that needs is not known' % (own >> 20))
    return Cost(usage.ru_maxrss / 1024, usage.ru_utime + usage.ru_stime,
                'exit code %d' % run.returncode if run.returncode else None)


class Limits:
    """What a capture may cost: `memory` MiB more than without Kafka, and `times` as many seconds."""

    def __init__(self, memory, times):
        self.memory, self.times = memory, times

    def faults(self, path, view='', arguments=(), smaller=None):
        """
        What is wrong with the cost of a capture, and how many MiB more it takes than without Kafka, infinite if tshark
        fails. `view` are options that show something, `arguments` are only for Kafka. A run that takes too long is
        tried again, with the one without Kafka, since whatever else the machine does costs time, too.
        With the path of a `smaller` capture of the same kind, the time is compared with what that takes with Kafka.
        """
        view = shlex.split(view)
        for _ in range(2):
            cost, floor = measure(path, [*view, *arguments]), measure(path, [*view, *WITHOUT_KAFKA])
            faults = [cost.failed] if cost.failed else []
            more = math.inf if cost.failed else cost.memory - floor.memory
            if more > self.memory:
                faults.append('%.0f MiB, %.0f without Kafka' % (cost.memory, floor.memory))
            usual = measure(smaller, [*view, *arguments]) if smaller else floor
            if cost.seconds <= usual.seconds * self.times:
                break
        else:
            faults.append('%.1f s, %.1f %s' % (cost.seconds, usual.seconds,
                                               'for a smaller capture' if smaller else 'without Kafka'))
        return faults, more
