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
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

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

    const char *folder = secure_getenv("KAFKASHARK_RECORDING"), *key_log = getenv("SSLKEYLOGFILE");
    if (!folder || strlen(folder) >= PATH_MAX - NAME_MAX)
        return;
    for (int file = 0; file < KAFKA_FILE_COUNT; file++)
        stpcpy(stpcpy(paths[file], folder), names[file]);

    int saved = errno;
    is_on = syscall(SYS_faccessat, AT_FDCWD, paths[KAFKA_EVENTS], W_OK) == 0;
    if (!is_on && key_log && strcmp(key_log, paths[KAFKA_KEYS]) == 0)
        unsetenv("SSLKEYLOGFILE"); /* Python raises an exception if it cannot open that file */
    errno = saved;
}

bool
kafka_is_recording(void)
{
    start();
    return is_on;
}

/* Beyond RLIMIT_FSIZE, a write raises SIGXFSZ, which would end the program. */
static bool
write_all(long fd, const struct iovec *pieces, int count)
{
    sigset_t too_large, before;
    long size = 0;

    for (int i = 0; i < count; i++)
        size += (long)pieces[i].iov_len;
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
