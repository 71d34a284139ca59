/* sockets.c
 * Wraps the socket calls of the C library. `kafkashark run` preloads this library into the program that it records.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <errno.h>
#include <stddef.h>

#include "events.h"
#include "wrapper.h"

/* `pieces` is evaluated only if the kernel has accepted it. */
#define TRANSFER(kind, name, parameters, arguments, pieces, count, flags) \
    WRAPPER(ssize_t, name, parameters)                                    \
    {                                                                     \
        kafka_event event;                                                \
        if (!kafka_begin_event(fd, kind, &event))                         \
            return NEXT(name) arguments;                                  \
        ssize_t result = NEXT(name) arguments;                            \
        if (result < 0)                                                   \
            kafka_store_failure(&event, errno);                           \
        else                                                              \
            store_transfer(&event, pieces, count, flags, (size_t)result); \
        return result;                                                    \
    }
#define BUFFER (&(struct iovec){ (void *)data, size })

/* Peeked bytes stay in the socket. A read of nothing is the end only if it has asked for more. */
static void
store_transfer(kafka_event *event, const struct iovec *pieces, size_t count, int flags, size_t size)
{
    if (flags & (MSG_TRUNC | MSG_ERRQUEUE | MSG_OOB))
        return;
    if (size > 0 ? !(flags & MSG_PEEK) : event->kind == KAFKA_RECEIVES && count > 0 && pieces->iov_len > 0)
        kafka_store_event(event, pieces, size);
}

/* clang-format off */
TRANSFER(KAFKA_SENDS, write, (int fd, const void *data, size_t size), (fd, data, size), BUFFER, 1, 0)
TRANSFER(KAFKA_SENDS, writev, (int fd, const struct iovec *pieces, int count), (fd, pieces, count), pieces, count, 0)
TRANSFER(KAFKA_SENDS, send, (int fd, const void *data, size_t size, int flags), (fd, data, size, flags), BUFFER, 1, 0)
TRANSFER(KAFKA_SENDS, sendto, (int fd, const void *data, size_t size, int flags, const void *to, socklen_t length),
         (fd, data, size, flags, to, length), BUFFER, 1, 0)
TRANSFER(KAFKA_SENDS, sendmsg, (int fd, const struct msghdr *message, int flags),
         (fd, message, flags), message->msg_iov, message->msg_iovlen, 0)

TRANSFER(KAFKA_RECEIVES, read, (int fd, void *data, size_t size), (fd, data, size), BUFFER, 1, 0)
TRANSFER(KAFKA_RECEIVES, readv, (int fd, const struct iovec *pieces, int count), (fd, pieces, count), pieces, count, 0)
TRANSFER(KAFKA_RECEIVES, recv, (int fd, void *data, size_t size, int flags), (fd, data, size, flags), BUFFER, 1, flags)
TRANSFER(KAFKA_RECEIVES, recvfrom, (int fd, void *data, size_t size, int flags, void *from, socklen_t *length),
         (fd, data, size, flags, from, length), BUFFER, 1, flags)
TRANSFER(KAFKA_RECEIVES, recvmsg, (int fd, struct msghdr *message, int flags),
         (fd, message, flags), message->msg_iov, message->msg_iovlen, flags)

/* Programs that are built with _FORTIFY_SOURCE call these. */
TRANSFER(KAFKA_RECEIVES, __read_chk, (int fd, void *data, size_t size, size_t room),
         (fd, data, size, room), BUFFER, 1, 0)
TRANSFER(KAFKA_RECEIVES, __recv_chk, (int fd, void *data, size_t size, size_t room, int flags),
         (fd, data, size, room, flags), BUFFER, 1, flags)
TRANSFER(KAFKA_RECEIVES, __recvfrom_chk,
         (int fd, void *data, size_t size, size_t room, int flags, void *from, socklen_t *length),
         (fd, data, size, room, flags, from, length), BUFFER, 1, flags)
/* clang-format on */

WRAPPER(int, connect, (int fd, const struct sockaddr *peer, socklen_t length))
{
    kafka_event event;
    bool is_tcp = kafka_begin_event(fd, KAFKA_CONNECTS, &event);
    int result = NEXT(connect)(fd, peer, length);

    if (is_tcp && (result == 0 || (errno != EFAULT && errno != EINVAL)))
        kafka_store_connect(fd, &event, peer, length);
    if (is_tcp && result < 0)
        kafka_store_failure(&event, errno);
    return result;
}

WRAPPER(int, accept, (int listener, void *peer, socklen_t *length))
{
    int fd = NEXT(accept)(listener, peer, length);

    kafka_store_accept(fd);
    return fd;
}

WRAPPER(int, accept4, (int listener, void *peer, socklen_t *length, int flags))
{
    int fd = NEXT(accept4)(listener, peer, length, flags);

    kafka_store_accept(fd);
    return fd;
}

/* SO_ERROR has the result of a connect() that did not block. */
WRAPPER(int, getsockopt, (int fd, int level, int name, void *value, socklen_t *size))
{
    int result = NEXT(getsockopt)(fd, level, name, value, size);
    kafka_event event;

    if (result == 0 && level == SOL_SOCKET && name == SO_ERROR && *size == sizeof(int) && *(int *)value != 0 &&
        kafka_begin_event(fd, KAFKA_FAILS, &event))
        kafka_store_failure(&event, *(int *)value);
    return result;
}

WRAPPER(int, shutdown, (int fd, int how))
{
    kafka_event event;

    if (how != SHUT_RD && kafka_begin_event(fd, KAFKA_SHUTS_DOWN, &event))
        kafka_store_event(&event, NULL, 0);
    return NEXT(shutdown)(fd, how);
}
