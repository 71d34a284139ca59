"""Runs Wireshark's programs.

SPDX-License-Identifier: GPL-2.0-or-later
"""
import contextlib
import os
import re
import shutil
import subprocess
import threading

from kafkashark import wireshark
from kafkashark.merging import MergedCapture

from . import rows
from .captures import Fatal, Unusable, reading

NOISE = re.compile(r'^(Running as user|$)|will continue anyway')
CUT_SHORT = 'cut short in the middle of a packet'
MISSING_PLUGIN = re.compile(r'Invalid -z argument|kafka\.(headers_only|fast_path).*unknown preference')
MOST_LINES = 20
MOST_FILES = 500                        # that are open at a time: a process may often have 1024
BUFFER = 65536                          # bytes that tshark writes at a time: with 4096, pipes cost 3% of the time

# The tsharks that read captures. Ctrl-C does not reach them, as each has a session of its own: a ring buffer that is
# watched is read to the end of the file.
running = set()


class Killed(Unusable):
    """A signal has ended tshark, or it could not even start: mostly, it needed more memory than it may have."""


class Truncated(Unusable):
    """The capture ends in the middle of a packet. All packets before that one were processed."""


def complaint(lines):
    """What a program complains of, in a line, without its name."""
    lines = [line.strip() for line in lines if not NOISE.search(line)]
    return re.sub(r'^(tshark|editcap|mergecap|capinfos): ', '', lines[0]) if lines else 'no reason given'


def program():
    """The tshark of this machine."""
    try:
        return wireshark.find_tshark()
    except wireshark.SetupError as error:
        raise Fatal(str(error)) from error


def environment():
    return dict(os.environ, LC_ALL='C.UTF-8', LANGUAGE='')


def run(*command):
    """What a program prints. Raises Unusable if it fails."""
    done = subprocess.run(command, env=environment(), capture_output=True, text=True, errors='replace', check=False,
                          start_new_session=True)
    if done.returncode and CUT_SHORT not in done.stderr:
        raise Unusable(complaint(done.stderr.splitlines()))
    return done.stdout


def keep_first(kept, stream):
    """Keeps the first lines that mean something: a long list may follow, which is read, too."""
    for line in stream:
        if len(kept) < MOST_LINES and not NOISE.search(line.decode('utf-8', 'replace')):
            kept.append(line.decode('utf-8', 'replace'))


@contextlib.contextmanager
def feeding(merged, process):
    """Only the thread that writes to tshark closes its pipe. Its errors are those of the captures."""
    pipe, process.stdin = process.stdin, None
    with contextlib.ExitStack() as stack:
        stack.enter_context(merged.feeding(pipe))
        yield
        with reading():
            stack.close()


def exchanges(path, job, is_part=False, objects=None):
    """
    The rows of a capture, in batches. Raises Unusable behind the last one if tshark has not read all of it. Of a part
    of a longer capture, there are also rows for what goes on in another: see rows.CUT. For `objects`, see
    rows.read(). `path` may also be a MergedCapture.
    """
    limits = [word for wrapper in (('prlimit', '--data=%d' % job['memory']), ('stdbuf', '-o%d' % BUFFER))
              if shutil.which(wrapper[0]) for word in wrapper]      # macOS does not have them
    is_merged = isinstance(path, MergedCapture)
    command = [*limits, program(), '-q', '-n', '-r', '-' if is_merged else path, *job['options'],
               '-z', 'kafka,parts' if is_part else 'kafka,exchanges']
    errors = []
    with (subprocess.Popen(command, env=environment(), stdin=subprocess.PIPE if is_merged else None,
                           stdout=subprocess.PIPE, stderr=subprocess.PIPE, start_new_session=True) as process,
          feeding(path, process) if is_merged else contextlib.nullcontext()):
        running.add(process)
        listener = threading.Thread(target=keep_first, args=(errors, process.stderr))
        listener.start()
        try:
            has_begun = bool(process.stdout.peek(1))
            if has_begun:
                yield from rows.read(process.stdout, objects)
        except BaseException:
            process.kill()
            raise
        finally:
            code = process.wait()
            running.discard(process)
            listener.join()
    # A signal has ended it: GLib aborts where memory lacks. Or there is not even enough to load its libraries.
    if code < 0 or code > 128 or any('error while loading shared libraries' in line and 'map' in line
                                     for line in errors):
        raise Killed('tshark needs more than %d MB for it (--memory), or has crashed' % (job['memory'] // 1000000))
    if any(map(MISSING_PLUGIN.search, errors)):
        raise Fatal(wireshark.missing_plugin_message())
    if code in (1, 126, 127):           # an option is wrong, or there is no tshark; if it is the capture, the code is 2
        raise Fatal(complaint(errors))
    if has_begun and any(CUT_SHORT in line for line in errors):
        raise Truncated(complaint(errors))
    if code or not has_begun:
        raise Unusable(complaint(errors))


def stop():
    """Ends all that read captures."""
    for process in list(running):
        process.kill()


def keep(path, ranges, target):
    """Copies the frames in these ranges, (first, last) from 1, to another file, without TLS secrets."""
    rest = '-F', 'pcapng', '--discard-all-secrets', '-r', path, target, *('%d-%d' % one for one in ranges)
    try:
        run('editcap', *rest)
    except Unusable:                    # if secrets come first, editcap must be told the encapsulation
        run('editcap', '-T', run('capinfos', '-T', '-r', '-E', path).rstrip().rpartition('\t')[2], *rest)


def append(parts, target):
    """Writes the frames of all files, one after the other, to another file. mergecap opens all of its files at once."""
    groups = [parts[at:at + MOST_FILES] for at in range(0, len(parts), MOST_FILES)]
    names = ['%s.%d' % (target, number) for number in range(len(groups))]
    for group, name in zip(groups, names):
        run('mergecap', '-a', '-w', name, *group)
    if len(names) == 1:
        os.replace(names[0], target)
    else:
        run('mergecap', '-a', '-w', target, *names)
