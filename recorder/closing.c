/* closing.c
 * Wraps the calls that close a socket. If one is missed, the client seems to have been killed.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <errno.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio_ext.h>
#include <sys/syscall.h>

#include "events.h"
#include "wrapper.h"

#define SYSCALL_ARGUMENTS 6
#define ONLY_ON_EXEC      4 /* CLOSE_RANGE_CLOEXEC */

WRAPPER(int, close, (int fd))
{
    kafka_store_close(fd);
    return NEXT(close)(fd);
}

/* Java closes a socket on which a thread may wait by replacing its descriptor. */
WRAPPER(int, dup2, (int source, int fd))
{
    if (source != fd)
        kafka_store_close(fd);
    return NEXT(dup2)(source, fd);
}

WRAPPER(int, dup3, (int source, int fd, int flags))
{
    if (source != fd)
        kafka_store_close(fd);
    return NEXT(dup3)(source, fd, flags);
}

WRAPPER(int, close_range, (unsigned first, unsigned last, int flags))
{
    if (!(flags & ONLY_ON_EXEC))
        kafka_store_closes(first, last);
    return NEXT(close_range)(first, last, flags);
}

WRAPPER(void, closefrom, (int first))
{
    kafka_store_closes(first < 0 ? 0 : (unsigned)first, UINT_MAX);
    NEXT(closefrom)(first);
}

/* A stream with pending bytes sends them unseen, so its end must not look complete. */
WRAPPER(int, fclose, (FILE * stream))
{
    int saved = errno;

    if (stream && __fpending(stream) == 0)
        kafka_store_close(fileno(stream));
    errno = saved;
    return NEXT(fclose)(stream);
}

/* Node.js closes sockets in this way. Like the C library, this passes on six arguments, however many there are. */
WRAPPER(long, syscall, (long number, ...))
{
    long values[SYSCALL_ARGUMENTS];
    va_list arguments;

    va_start(arguments, number);
    for (int i = 0; i < SYSCALL_ARGUMENTS; i++)
        values[i] = va_arg(arguments, long);
    va_end(arguments);
    if (number == SYS_close)
        kafka_store_close((int)values[0]);
    return NEXT(syscall)(number, values[0], values[1], values[2], values[3], values[4], values[5]);
}

/* The kernel closes the remaining sockets of a process that exits. */
__attribute__((destructor)) static void
close_all(void)
{
    kafka_store_closes(0, UINT_MAX);
}

#define EXIT_WITHOUT_DESTRUCTORS(name) \
    WRAPPER(void, name, (int status))  \
    {                                  \
        close_all();                   \
        NEXT(name)(status);            \
    }

EXIT_WITHOUT_DESTRUCTORS(_exit)
EXIT_WITHOUT_DESTRUCTORS(_Exit)
