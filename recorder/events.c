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
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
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
#define BURST_NS     1000000
#define TICK_MS      10 /* the kernel's idle times may be too long by this much */
#define STATE_CLOSED 7  /* TCP_CLOSE of <netinet/tcp.h>, whose struct tcp_info lacks the counters */

/* A process without TCP makes no additional system calls. A sandbox, such as a browser's, may forbid them. */
static bool uses_tcp;

/* A library that the user has preloaded, such as libfaketime, may replace clock_gettime(). */
static typeof(clock_gettime) *read_clock = clock_gettime;

static uint64_t
now(void)
{
    struct timespec time = { 0 };

    read_clock(CLOCK_MONOTONIC, &time);
    return (uint64_t)time.tv_sec * 1000000000 + (uint64_t)time.tv_nsec;
}

uint64_t
kafkashark_now(void)
{
    return now();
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

/* False unless it is TCP. */
static bool
read_counters(int fd, kafka_event *event)
{
    struct tcp_info tcp = { 0 };

    if (!get_option(fd, IPPROTO_TCP, TCP_INFO, &tcp, sizeof tcp))
        return false;

    bool has_backlog = event->kind != KAFKA_RECEIVES && (tcp.tcpi_unacked > 0 || tcp.tcpi_notsent_bytes > 0);
    uint64_t unread = event->kind == KAFKA_SENDS ? 0 : queued_bytes(fd, SIOCINQ);
    uint64_t backlog = has_backlog ? queued_bytes(fd, SIOCOUTQ) : 0;

    event->time = now();
    event->arrival = before(event->time, tcp.tcpi_last_data_recv);
    event->last_ack = before(event->time, tcp.tcpi_last_ack_recv);
    event->received = tcp.tcpi_bytes_received;
    event->consumed = tcp.tcpi_bytes_received - MIN(unread, tcp.tcpi_bytes_received);
    event->written = tcp.tcpi_bytes_acked > 0 ? tcp.tcpi_bytes_acked + backlog : 0;
    event->round_trip = tcp.tcpi_rtt;
    event->state = tcp.tcpi_state;
    if (event->kind != KAFKA_SENDS && event->kind != KAFKA_RECEIVES)
        event->process = (uint32_t)syscall(SYS_getpid);
    return true;
}

/* librdkafka writes a request in many small parts. Such a burst has the counters only once in a while. */
static bool
describe(int fd, kafka_event *event)
{
    static __thread uint64_t burst_cookie, burst_end;

    if (!get_option(fd, SOL_SOCKET, SO_COOKIE, &event->cookie, sizeof event->cookie))
        return false;
    if (event->kind == KAFKA_SENDS && event->cookie == burst_cookie && (event->time = now()) < burst_end)
        return true;
    if (!read_counters(fd, event))
        return false;
    burst_cookie = event->cookie;
    burst_end = event->kind == KAFKA_SENDS ? event->time + BURST_NS : 0;
    return uses_tcp = true;
}

bool
kafka_begin_event(int fd, kafka_event_kind kind, kafka_event *event)
{
    int saved = errno;

    *event = (kafka_event){ .magic = "\xf3KsEvnt", .kind = kind };

    bool is_tcp = (uses_tcp || kind == KAFKA_CONNECTS) && kafka_is_recording() && describe(fd, event);
    event->tester = kafka_tester();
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
        kafka_append_event(pieces, count);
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

/* Unlike getpeername(), SO_PEERNAME works after a reset, but it needs the exact size. */
void
kafka_store_accept(int fd)
{
    int saved = errno;
    struct sockaddr_in6 ends[2] = { 0 };
    socklen_t size = sizeof ends[1];
    kafka_event event;

    if (fd >= 0 && kafka_begin_event(fd, KAFKA_ACCEPTS, &event) && syscall(SYS_getsockname, fd, &ends[1], &size) == 0 &&
        get_option(fd, SOL_SOCKET, SO_PEERNAME, &ends[0], MIN(size, sizeof ends[0])))
        kafka_store_event(&event, &(struct iovec){ ends, sizeof ends }, sizeof ends);
    errno = saved;
}

void
kafka_store_failure(kafka_event *event, int error)
{
    if (error != ECONNREFUSED && error != ECONNRESET && error != EPIPE)
        return;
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
for_each_descriptor(void (*visit)(int fd), unsigned first, unsigned last)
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
            if (entry->d_type == DT_LNK && (unsigned)fd >= first && (unsigned)fd <= last)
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

    read_clock = dlsym(RTLD_NEXT, "clock_gettime");
    if (kafka_is_recording())
        for_each_descriptor(notice_socket, 0, UINT_MAX);
    errno = saved;
}

void
kafka_store_closes(unsigned first, unsigned last)
{
    int saved = errno;

    if (uses_tcp)
        for_each_descriptor(kafka_store_close, first, last);
    errno = saved;
}
