"""Runs tshark with a set of plugins and counts: instructions, CPU seconds, memory.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import collections
import concurrent.futures
import glob
import os
import re
import shutil
import subprocess
import sys
import tempfile

import chosen_wireshark

NOBODY = 65534
MAX_PARALLEL_RUNS = 4       # Each one takes several hundred megabytes under Valgrind.
# Translating tshark's startup takes most of Valgrind's time. These options shorten that and leave the count as it is.
QUICK_TRANSLATION = ['--vex-iropt-level=1', '--vex-regalloc-version=2', '--demangle=no',
                     '--vex-iropt-register-updates=sp-at-mem-access']


def fail(text):
    print('bench: ' + text, file=sys.stderr)
    sys.exit(2)


def identity():
    """Returns the arguments of Popen that choose tshark's user."""
    if os.getuid() == 0:
        return {'user': NOBODY, 'group': NOBODY, 'extra_groups': []}
    # Without a user, Python would call vfork(), and the child would inherit the peak memory of this process.
    return {'user': os.getuid()}


def in_parallel(measure, commands):
    """Returns measure(plugins, options) for each command. The result must not depend on the machine's load."""
    with concurrent.futures.ThreadPoolExecutor(min(len(os.sched_getaffinity(0)), MAX_PARALLEL_RUNS)) as pool:
        return list(pool.map(lambda command: measure(*command), commands))


class Bench:
    """
    tshark, and three folders of plugins that differ in ours alone: without it, with it, and with the one of bottom.c in
    its place. What WIRESHARK_PLUGIN_DIR names replaces the system's plugins, so these are copied into all. Everything
    is under `folder`, which anyone may read: as root tshark loads no such plugins, so then it runs as another user.
    """

    def __init__(self, folder, build, program='tshark'):
        self.folder = folder
        self.counted = collections.defaultdict(list)
        self.tshark = shutil.which(program) or fail('there is no ' + program)
        self.valgrind = shutil.which('valgrind')
        self.can_perf = bool(shutil.which('perf')) and self.perf(['true']) is not None
        self.can_count = bool(self.can_perf or self.valgrind)
        found = glob.glob(os.path.join(build, 'plugins', '*', 'epan', 'kafkashark.so'))
        if len(found) != 1:
            fail('no plugin in %s: scripts/build makes it' % build)
        series = found[0].split(os.sep)[-3]
        system = chosen_wireshark.plugin_folder()
        for name in ('without', 'with', 'bottom'):
            target = os.path.join(folder, name, series)
            os.makedirs(target)
            if system.is_dir():
                shutil.copytree(system, target, dirs_exist_ok=True)
            installed = os.path.join(target, 'epan', 'kafkashark.so')
            if os.path.exists(installed):
                os.remove(installed)
        os.makedirs(os.path.join(folder, 'with', series, 'epan'), exist_ok=True)
        shutil.copy(found[0], os.path.join(folder, 'with', series, 'epan'))
        self.compile('bottom.c', os.path.join(folder, 'bottom', series, 'epan', 'bottom.so'))
        self.fixed_seed = os.path.join(folder, 'fixed_seed.so')
        self.compile('fixed_seed.c', self.fixed_seed)
        for path, _, _ in os.walk(folder):
            os.chmod(path, 0o755)
        self.check()

    @staticmethod
    def compile(name, target):
        """Builds a shared object from a file of this folder."""
        flags = subprocess.run(['pkg-config', '--cflags', '--libs', 'wireshark'], capture_output=True, text=True)
        source = os.path.join(os.path.dirname(os.path.realpath(__file__)), name)
        os.makedirs(os.path.dirname(target), exist_ok=True)
        if subprocess.run(['cc', '-O2', '-shared', '-fPIC', '-o', target, source, *flags.stdout.split(),
                           '-Wl,-rpath,' + chosen_wireshark.variable('libdir')]).returncode:
            fail(name + ' does not compile')

    def check(self):
        """Makes sure that each of the sets is what it is meant to be."""
        for plugins, expected in (('without', b''), ('with', b'kafkashark.so'), ('bottom', b'bottom.so')):
            listing = self.run(plugins, ['-G', 'plugins'], stdout=subprocess.PIPE)[0]
            found = re.findall(rb'\b(?:kafkashark|bottom)\.so', listing)
            if set(found) != ({expected} if expected else set()):
                fail('the plugins "%s" are not as they should be: %s' % (plugins, found))

    def environment(self, plugins, seed=1):
        kept = {name: value for name, value in os.environ.items() if not name.startswith('WIRESHARK')}
        return dict(kept, HOME=self.folder, XDG_CONFIG_HOME=self.folder, LC_ALL='C.UTF-8', TZ='UTC',
                    LD_PRELOAD=self.fixed_seed, KAFKASHARK_BENCH_SEED=str(seed),
                    WIRESHARK_PLUGIN_DIR=os.path.join(self.folder, plugins))

    def run(self, plugins, options, before=(), stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, seed=1):
        """Runs tshark; returns what it printed and what it used (a resource usage)."""
        process = subprocess.Popen([*before, self.tshark, *options], env=self.environment(plugins, seed), cwd=self.folder,
                                   stdin=subprocess.DEVNULL, stdout=stdout, stderr=stderr, **identity())
        printed, complaint = b'', b''
        if stdout == subprocess.PIPE:
            printed = process.stdout.read()
        if stderr == subprocess.PIPE:
            complaint = process.stderr.read()
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        if process.returncode:
            fail('tshark %s exits with %d: %s' % (' '.join(options), process.returncode,
                                                  complaint.decode('utf-8', 'replace')))
        return printed, usage

    # ------------------------------------------------------------------------------------------------------- counts
    @staticmethod
    def perf(command, **options):
        run = subprocess.run(['perf', 'stat', '-x', ',', '-e', 'instructions:u', *command], stdout=subprocess.DEVNULL,
                             stderr=subprocess.PIPE, text=True, **options)
        count = re.search(r'^(\d+),,instructions', run.stderr, re.MULTILINE)
        return int(count.group(1)) if run.returncode == 0 and count else None

    def instructions(self, commands, runs=1):
        """
        The instructions in user mode of each command: the lowest count of at least `runs` runs, each with the next
        seed for the hash functions. A command is a set of plugins and options. Earlier counts are reused.
        """
        commands = [(plugins, tuple(options)) for plugins, options in commands]
        missing = []
        for command in commands:
            for earlier in range(len(self.counted[command]), runs):
                missing.append((*command, earlier + 1))
        for (plugins, options, _), count in zip(missing, in_parallel(self.count, missing)):
            self.counted[plugins, options].append(count)
        return [min(self.counted[command]) for command in commands]

    def without_startup(self, columns, path, empty, runs=1):
        """
        Returns the instructions for a capture minus those for an empty one, by the name of each column. A column is a
        name, a set of plugins and options.
        """
        commands = [(plugins, ['-r', file, *options]) for file in (path, empty) for _, plugins, options in columns]
        counts = self.instructions(commands, runs)
        startups = counts[len(columns):]
        return {name: whole - startup for (name, _, _), whole, startup in zip(columns, counts, startups)}

    def count(self, plugins, options, seed=1):
        if self.can_perf:
            return self.perf([self.tshark, *options], env=self.environment(plugins, seed), cwd=self.folder, **identity())
        with tempfile.TemporaryFile() as errors:
            self.run(plugins, options, stderr=errors, seed=seed, before=[
                self.valgrind, '--tool=cachegrind', '--cache-sim=no', '--cachegrind-out-file=/dev/null',
                *QUICK_TRANSLATION])
            errors.seek(0)
            text = errors.read().decode('utf-8', 'replace')
        return int(re.search(r'I +refs: +([\d,]+)', text).group(1).replace(',', ''))

    def peak(self, plugins, options):
        """The peak of the resident memory, in bytes."""
        return self.run(plugins, options)[1].ru_maxrss * 1024

    def callgrind(self, options, *more):
        """Runs tshark with the plugin in callgrind; returns the folder with what it wrote: out, out.1 ..."""
        if not self.valgrind:
            fail('there is no valgrind')
        folder = tempfile.mkdtemp(dir=self.folder)
        os.chmod(folder, 0o777)
        with open(os.path.join(folder, 'log'), 'wb') as errors:
            self.run('with', options, stderr=errors, before=[
                self.valgrind, '--tool=callgrind', '--callgrind-out-file=' + os.path.join(folder, 'out'), *more])
        return folder

    def profile(self, options, function):
        """The path of callgrind's counts of a function and all that it calls."""
        return os.path.join(self.callgrind(options, '--toggle-collect=' + function), 'out')

    def calls(self, options, function, toggle):
        """
        The instructions within `toggle` between the ends of two calls of `function`, one number for each call: what
        callgrind counted, in the order of the calls.
        """
        folder = self.callgrind(options, '--toggle-collect=' + toggle, '--dump-after=' + function)
        counts = {}
        for path in glob.glob(os.path.join(folder, 'out.*')):
            with open(path, encoding='utf-8', errors='replace') as file:
                text = file.read()
            part = int(re.search(r'^part: (\d+)', text, re.MULTILINE).group(1))
            total = re.search(r'^(?:totals|summary): (\d+)', text, re.MULTILINE)
            if 'Trigger: --dump-after' in text and total:
                counts[part] = int(total.group(1))
        shutil.rmtree(folder)
        return [counts[part] for part in sorted(counts)]
