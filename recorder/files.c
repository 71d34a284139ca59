/* files.c
 * The files of a recording, in the private folder that KAFKASHARK_RECORDING names
 *
 * The library makes its own system calls with syscall(), which other libraries rarely wrap, and at which no thread is
 * cancelled. The wrapper in closing.c does not recurse, because the library closes no sockets of its own.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "files.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "wrapper.h"

#define MAX_RESERVE    (64 << 20) /* bytes of the disk that are left for the program; at most an eighth of it */
#define MAX_NOTES      (4 << 20)  /* bytes */
#define CHECK_INTERVAL (64 << 10) /* bytes of events after which the disk is checked again */

/* F_SETSIG marks our descriptor with this number. That has no effect, and is cheaper to check than fstat(). */
#define TAG 61

/* The command creates them all. Removing KAFKA_INTACT reports a loss, and needs neither space nor a descriptor. */
typedef enum {
    KAFKA_EVENTS,
    KAFKA_KEYS,
    KAFKA_NOTES,
    KAFKA_INTACT,
    KAFKA_FILE_COUNT
} kafka_file;

static const char *const names[KAFKA_FILE_COUNT] = { "/events", "/keys", "/notes", "/intact" };
static char paths[KAFKA_FILE_COUNT][PATH_MAX];
static bool has_started, is_on;
static uint64_t tester;
static char tester_digits[sizeof "4294967295"];

/* Newer versions of strtoul() would keep the library from loading with glibc 2.34. */
static void
set_tester(const char *id)
{
    if (!id || strlen(id) >= sizeof tester_digits || id[strspn(id, "0123456789")] != '\0')
        return;

    uint64_t number = 0;
    for (const char *digit = id; *digit; digit++)
        number = number * 10 + (uint64_t)(*digit - '0');
    tester = number;
    stpcpy(tester_digits, id);
}

/* Other libraries may be initialized before this one, and the program may change its environment later. */
__attribute__((constructor)) static void
start(void)
{
    if (has_started || !environ)
        return;
    has_started = true;

    const char *folder = secure_getenv("KAFKASHARK_RECORDING");
    if (!folder || *folder != '/' || strlen(folder) >= PATH_MAX - NAME_MAX)
        return;
    for (int file = 0; file < KAFKA_FILE_COUNT; file++)
        stpcpy(stpcpy(paths[file], folder), names[file]);
    set_tester(secure_getenv("KAFKASHARK_TESTER"));

    int saved = errno;
    is_on = syscall(SYS_faccessat, AT_FDCWD, paths[KAFKA_EVENTS], W_OK) == 0;
    errno = saved;
}

bool
kafka_is_recording(void)
{
    start();
    return is_on;
}

uint64_t
kafka_tester(void)
{
    return tester;
}

bool
kafkashark_become_tester(const char *id)
{
    if (!kafka_is_recording())
        return false;
    kafka_append_note(KAFKA_BECOMES_TESTER, "", "", ""); /* for the previous tester, which loses this process */
    set_tester(id);
    return true;
}

static long
open_file(kafka_file file)
{
    return syscall(SYS_openat, AT_FDCWD, paths[file], O_WRONLY | O_APPEND | O_CLOEXEC | O_NOFOLLOW);
}

/*
 * Opening the file for each event would double the cost. So its descriptor stays open, at a number that the program is
 * unlikely to want. The program may still close or replace it at any time. If several threads then open it at once, all
 * their descriptors stay open, because yet another thread may be using any of them.
 */
static long
open_events(void)
{
    static atomic_long kept = -1;
    long fd = kept;

    if (syscall(SYS_fcntl, fd, F_GETSIG) == TAG)
        return fd;

    struct rlimit limit = { 0 };
    long low = open_file(KAFKA_EVENTS);
    if (low < 0)
        return -1;
    getrlimit(RLIMIT_NOFILE, &limit);

    long high = syscall(SYS_fcntl, low, F_DUPFD_CLOEXEC, MIN(limit.rlim_cur, FD_SETSIZE) * 7 / 8);
    if (high >= 0)
        syscall(SYS_close, low);
    else
        high = low;
    syscall(SYS_fcntl, high, F_SETSIG, TAG);
    return kept = high;
}

/* False if the disk is nearly full, or if the command has removed the file to end the recording. */
static bool
may_write(long fd, long size)
{
    static atomic_long credit; /* bytes until the next check */
    struct stat file;
    struct statfs disk;

    if ((credit -= size) >= 0)
        return true;
    if (syscall(SYS_fstat, fd, &file) == 0 && file.st_nlink == 0)
        return is_on = false;
    if (syscall(SYS_fstatfs, fd, &disk) == 0 && disk.f_blocks > 0 &&
        disk.f_bavail * disk.f_bsize < size + MIN(disk.f_blocks * disk.f_bsize / 8, MAX_RESERVE))
        return false;
    credit = CHECK_INTERVAL;
    return true;
}

/* Beyond RLIMIT_FSIZE, a write raises SIGXFSZ, which would end the program. */
static long
write_pieces(long fd, const struct iovec *pieces, int count)
{
    struct rlimit limit;
    sigset_t too_large, before;

    if (getrlimit(RLIMIT_FSIZE, &limit) == 0 && limit.rlim_cur == RLIM_INFINITY)
        return syscall(SYS_writev, fd, pieces, count);
    sigemptyset(&too_large);
    sigaddset(&too_large, SIGXFSZ);
    sigprocmask(SIG_BLOCK, &too_large, &before);

    long written = syscall(SYS_writev, fd, pieces, count);
    if (written < 0 && errno == EFBIG)
        syscall(SYS_rt_sigtimedwait, &too_large, NULL, &(struct timespec){ 0 }, _NSIG / CHAR_BIT);
    sigprocmask(SIG_SETMASK, &before, NULL);
    return written;
}

static void
report_loss(void)
{
    syscall(SYS_unlinkat, AT_FDCWD, paths[KAFKA_INTACT], 0);
}

void
kafka_append_event(const struct iovec *pieces, int count)
{
    int saved = errno;
    long fd = open_events(), size = 0;

    for (int i = 0; i < count; i++)
        size += (long)pieces[i].iov_len;
    if (fd < 0 && errno == ENOENT)
        is_on = false;
    if (fd < 0 || !may_write(fd, size) || write_pieces(fd, pieces, count) != size)
        report_loss();
    errno = saved;
}

void
kafka_append_key(const char *line)
{
    int saved = errno;
    size_t length = strlen(line);
    long fd = open_file(KAFKA_KEYS);

    if (fd < 0 || write_pieces(fd, (struct iovec[]){ { (void *)line, length }, { "\n", 1 } }, 2) != (long)length + 1)
        report_loss();
    if (fd >= 0)
        syscall(SYS_close, fd);
    errno = saved;
}

void
kafka_append_note(kafka_note kind, const char *name, const char *folder, const char *search_path)
{
    int saved = errno;
    long fd = open_file(KAFKA_NOTES);
    struct iovec pieces[] = {
        { &(char){ (char)kind }, 1 },
        { (void *)name, strlen(name) + 1 },
        { (void *)folder, strlen(folder) + 1 },
        { (void *)search_path, strlen(search_path) + 1 },
        { tester_digits, strlen(tester_digits) + 1 },
    };

    if (fd >= 0) {
        if (syscall(SYS_lseek, fd, 0L, SEEK_END) < MAX_NOTES)
            write_pieces(fd, pieces, sizeof pieces / sizeof *pieces);
        syscall(SYS_close, fd);
    }
    errno = saved;
}

/* Python raises an exception if it cannot open SSLKEYLOGFILE, as after a change of its user. */
WRAPPER(FILE *, fopen64, (const char *path, const char *mode))
{
    FILE *file = NEXT(fopen64)(path, mode);

    if (!file && path && *path && strcmp(path, paths[KAFKA_KEYS]) == 0)
        return NEXT(fopen64)("/dev/null", mode);
    return file;
}
