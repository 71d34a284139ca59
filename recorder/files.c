/* files.c
 * The files of a recording, in the private folder that KAFKASHARK_RECORDING names
 *
 * No descriptor stays open, because the program may close or reuse any. The library makes its own system calls with
 * syscall(), which no other library wraps, and at which no thread is cancelled.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "files.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "wrapper.h"

#define MAX_RESERVE (64 << 20) /* bytes of the disk that are left for the program; at most an eighth of it */

static const char *const names[KAFKA_FILE_COUNT] = { "/events", "/keys", "/intact" };
static char paths[KAFKA_FILE_COUNT][PATH_MAX];
static bool has_started, is_on;

/* Other libraries may be initialized before this one, and the program may change its environment later. */
__attribute__((constructor)) static void
start(void)
{
    if (has_started || !environ)
        return;
    has_started = true;

    const char *folder = secure_getenv("KAFKASHARK_RECORDING");
    if (!folder || strlen(folder) >= PATH_MAX - NAME_MAX)
        return;
    for (int file = 0; file < KAFKA_FILE_COUNT; file++)
        stpcpy(stpcpy(paths[file], folder), names[file]);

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

static bool
has_room(long fd, long size)
{
    struct statfs disk;

    if (syscall(SYS_fstatfs, fd, &disk) != 0 || disk.f_blocks == 0)
        return true;
    return disk.f_bavail * disk.f_bsize >= size + MIN(disk.f_blocks * disk.f_bsize / 8, MAX_RESERVE);
}

/* Beyond RLIMIT_FSIZE, a write raises SIGXFSZ, which would end the program. */
static bool
write_all(long fd, const struct iovec *pieces, int count)
{
    sigset_t too_large, before;
    long size = 0;

    for (int i = 0; i < count; i++)
        size += (long)pieces[i].iov_len;
    if (!has_room(fd, size))
        return false;
    sigemptyset(&too_large);
    sigaddset(&too_large, SIGXFSZ);
    sigprocmask(SIG_BLOCK, &too_large, &before);

    long written = syscall(SYS_writev, fd, pieces, count);
    if (written < 0 && errno == EFBIG)
        syscall(SYS_rt_sigtimedwait, &too_large, NULL, &(struct timespec){ 0 }, _NSIG / CHAR_BIT);
    sigprocmask(SIG_SETMASK, &before, NULL);
    return written == size;
}

void
kafka_append(kafka_file file, const struct iovec *pieces, int count)
{
    int saved = errno;
    long fd = syscall(SYS_openat, AT_FDCWD, paths[file], O_WRONLY | O_APPEND | O_CLOEXEC | O_NOFOLLOW);

    if (fd < 0 && errno == ENOENT)
        is_on = false;
    if (fd < 0 || !write_all(fd, pieces, count))
        syscall(SYS_unlinkat, AT_FDCWD, paths[KAFKA_INTACT], 0);
    if (fd >= 0)
        syscall(SYS_close, fd);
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
