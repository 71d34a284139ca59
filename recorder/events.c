/* events.c
 * What happens at a TCP socket, as the recording stores it
 *
 * There is no table, lock or buffer. The kernel's cookie identifies a socket, so threads, dup(), fork() and exec() need
 * no code, and a process that is killed has nothing to flush.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "events.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/sockios.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "files.h"

#define MAX_PIECES   32
#define TICK_MS      10 /* the kernel's idle times may be too long by this much */
#define STATE_CLOSED 7  /* TCP_CLOSE of <netinet/tcp.h>, whose struct tcp_info lacks the counters */

/* A process without TCP makes no additional system calls. A sandbox, such as a browser's, may forbid them. */
static bool uses_tcp;

static uint64_t
now(void)
{
    struct timespec time = { 0 };

    syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &time);
    return (uint64_t)time.tv_sec * 1000000000 + (uint64_t)time.tv_nsec;
}

static uint64_t
before(uint64_t time, uint32_t idle_ms)
{
    return time - MIN((MAX(idle_ms, TICK_MS) - TICK_MS) * UINT64_C(1000000), time);
}

static bool
get_option(int fd, int level, int name, void *value, socklen_t size)
{
    return syscall(SYS_getsockopt, fd, level, name, value, &size) == 0;
}

static uint64_t
queued_bytes(int fd, unsigned long queue)
{
    int count = 0;

    syscall(SYS_ioctl, fd, queue, &count);
    return (uint64_t)MAX(count, 0);
}

bool
kafka_begin_event(int fd, kafka_event_kind kind, kafka_event *event)
{
    int saved = errno;
    struct tcp_info tcp = { 0 };
    uint64_t cookie = 0;
    bool is_tcp = (uses_tcp || kind == KAFKA_CONNECTS) && kafka_is_recording() &&
                  get_option(fd, IPPROTO_TCP, TCP_INFO, &tcp, sizeof tcp) &&
                  get_option(fd, SOL_SOCKET, SO_COOKIE, &cookie, sizeof cookie);

    if (is_tcp) {
        uses_tcp = true;
        uint64_t time = now(), unread = queued_bytes(fd, SIOCINQ);
        *event = (kafka_event){
            .magic = "\xf3KsEvnt",
            .cookie = cookie,
            .time = time,
            .arrival = before(time, tcp.tcpi_last_data_recv),
            .last_ack = before(time, tcp.tcpi_last_ack_recv),
            .received = tcp.tcpi_bytes_received,
            .consumed = tcp.tcpi_bytes_received - MIN(unread, tcp.tcpi_bytes_received),
            .written = tcp.tcpi_bytes_acked > 0 ? tcp.tcpi_bytes_acked + queued_bytes(fd, SIOCOUTQ) : 0,
            .round_trip = tcp.tcpi_rtt,
            .process = (uint32_t)syscall(SYS_getpid),
            .kind = kind,
            .state = tcp.tcpi_state,
        };
    }
    errno = saved;
    return is_tcp;
}

/* A write keeps the time before the call, because another thread may store its response first. */
void
kafka_store_event(kafka_event *event, const struct iovec *data, size_t size)
{
    if (event->kind == KAFKA_RECEIVES || event->kind == KAFKA_FAILS)
        event->time = now();
    do {
        struct iovec pieces[MAX_PIECES + 1] = { { event, sizeof *event } };
        int count = 1;
        for (event->size = 0; size > 0 && count < MAX_PIECES; data++) {
            size_t length = MIN(data->iov_len, size);
            pieces[count++] = (struct iovec){ data->iov_base, length };
            event->size += (uint32_t)length;
            size -= length;
        }
        pieces[count++] = (struct iovec){ &event->time, sizeof event->time };
        kafka_append(KAFKA_EVENTS, pieces, count);
    } while (size > 0);
}

void
kafka_store_connect(int fd, kafka_event *event, const struct sockaddr *peer, socklen_t length)
{
    int saved = errno;
    struct sockaddr_in6 ends[2] = { 0 };

    if (event->state == STATE_CLOSED) {
        syscall(SYS_getsockname, fd, &ends[0], &(socklen_t){ sizeof ends[0] });
        memcpy(&ends[1], peer, MIN(length, sizeof ends[1]));
        kafka_store_event(event, &(struct iovec){ ends, sizeof ends }, sizeof ends);
    }
    errno = saved;
}

void
kafka_store_failure(kafka_event *event, int error)
{
    event->kind = KAFKA_FAILS;
    event->error = (uint16_t)error;
    kafka_store_event(event, NULL, 0);
}

/* Without the responses that the program has left unread, the broker would seem not to have answered. */
void
kafka_store_close(int fd)
{
    kafka_event event;

    if (!kafka_begin_event(fd, KAFKA_CLOSES, &event))
        return;

    int saved = errno;
    size_t unread = queued_bytes(fd, SIOCINQ);
    void *copy = unread ? mmap(NULL, unread, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) : MAP_FAILED;
    long size = copy == MAP_FAILED ? 0 : syscall(SYS_recvfrom, fd, copy, unread, MSG_PEEK | MSG_DONTWAIT, NULL, NULL);
    struct iovec data = { copy, (size_t)MAX(size, 0) };

    kafka_store_event(&event, &data, data.iov_len);
    if (copy != MAP_FAILED)
        munmap(copy, unread);
    errno = saved;
}

static void
for_each_descriptor(void (*visit)(int fd))
{
    long folder = syscall(SYS_openat, AT_FDCWD, "/proc/self/fd", O_RDONLY | O_CLOEXEC);
    struct dirent64 entries[4];

    if (folder < 0)
        return;
    for (long size; (size = syscall(SYS_getdents64, folder, entries, sizeof entries)) > 0;) {
        for (long at = 0; at < size;) {
            const struct dirent64 *entry = (const void *)((const char *)entries + at);
            int fd = 0;
            for (const char *digit = entry->d_name; *digit >= '0'; digit++)
                fd = fd * 10 + (*digit - '0');
            if (entry->d_type == DT_LNK)
                visit(fd);
            at += entry->d_reclen;
        }
    }
    syscall(SYS_close, folder);
}

static void
notice_socket(int fd)
{
    kafka_begin_event(fd, KAFKA_CONNECTS, &(kafka_event){ 0 });
}

/* A process may inherit a connection. */
__attribute__((constructor)) static void
notice_all(void)
{
    int saved = errno;

    if (kafka_is_recording())
        for_each_descriptor(notice_socket);
    errno = saved;
}

/* The kernel closes the remaining sockets of a process that exits. */
__attribute__((destructor)) static void
close_all(void)
{
    if (uses_tcp)
        for_each_descriptor(kafka_store_close);
}
