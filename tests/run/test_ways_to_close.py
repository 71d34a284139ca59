"""A client that gives up does not look killed, in whichever way it closes its socket.

SPDX-License-Identifier: GPL-2.0-or-later
"""

# Tier: sampled

import pytest

import mock_broker

SOURCE = r"""#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>
int main(void) {
    struct sockaddr_in peer = { AF_INET, htons(PORT), { htonl(INADDR_LOOPBACK) } };
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    connect(fd, (void *)&peer, sizeof peer);
    write(fd, "\0\0\0\16\0\22\0\0\0\0\0\1\0\4till", 18);
    CALL;
    raise(SIGKILL);
}"""
CLOSING = [
    'syscall(SYS_close, fd)',
    'dup3(0, fd, 0)',
    'close_range(fd, fd, 0)',
    'closefrom(fd)',
    'fclose(fdopen(fd, "r"))',
    '_exit(0)',
    '_Exit(0)',
]
KEEPING = ['close_range(fd, fd, CLOSE_RANGE_CLOEXEC); closefrom(fd + 1); dup3(fd, fd, 0)', 'if (!vfork()) _exit(0)']


@pytest.mark.parametrize('call', CLOSING + KEEPING)
def test_end_of_the_connection(run, require_tool, call):
    (run.folder / 'main.c').write_text(SOURCE)
    with mock_broker.listening(lambda connection: connection.makefile('rb').read()) as port:
        run.execute([require_tool('cc'), f'-DPORT={port}', f'-DCALL={call}', 'main.c'])
        errors = run(['sh', '-c', './a.out; true']).stderr
    assert ('was not seen' in errors) == (call in KEEPING)
    expected = [str(port)] if call in CLOSING else []
    assert run.fields('tcp.flags.fin == 1', 'tcp.dstport') == expected
