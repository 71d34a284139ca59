/* programs.c
 * Notes the programs and libraries that a process uses, so that the command can explain an empty capture
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "programs.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "files.h"
#include "wrapper.h"

#define MAX_FOLDER 1024 /* less than PATH_MAX, because a new process may have a small stack */

static bool
has_variable(char *const *variables, const char *prefix, const char *part)
{
    for (; variables && *variables; variables++) {
        if (strncmp(*variables, prefix, strlen(prefix)) == 0 && strstr(*variables, part))
            return true;
    }
    return false;
}

/* PHP loads extensions with RTLD_DEEPBIND, so their libraries call the C library directly unless they are preloaded. */
void
kafka_note_library(const char *path)
{
    const char *name = basename(path);

    if (strstr(name, "io_uring") || strstr(name, "liburing"))
        kafka_append_note(KAFKA_LOADS_IO_URING, name, "", "");
    if (strstr(name, "librdkafka") && !has_variable(environ, "LD_PRELOAD=", "librdkafka")) {
        if (dlsym(RTLD_DEFAULT, "zend_error"))
            kafka_append_note(KAFKA_LOADS_INTO_PHP, path, "", "");
        dlerror();
    }
}

static kafka_note
kind_of_start(char *const *variables)
{
    if (!has_variable(variables, "LD_PRELOAD=", "recorder.so") ||
        !has_variable(variables, "KAFKASHARK_RECORDING=", "/"))
        return KAFKA_STARTS_CLEARED;
    if (kafka_tester() != 0 && !has_variable(variables, "KAFKASHARK_TESTER=", ""))
        return KAFKA_STARTS_APART;
    return KAFKA_STARTS;
}

/* A static program never loads this library, so only the process that starts it can note it. */
static void
note_program(const char *name, char *const *variables)
{
    if (!name || !kafka_is_recording())
        return;
    if (has_variable(variables, "KAFKASHARK_RECORDING=off", "")) /* The Python package starts one of our commands. */
        return;

    int saved = errno;
    char folder[MAX_FOLDER] = "";
    const char *search_path = strchr(name, '/') ? NULL : secure_getenv("PATH");

    if (*name != '/')
        syscall(SYS_getcwd, folder, sizeof folder);
    kafka_append_note(kind_of_start(variables), name, folder, search_path ? search_path : "");
    errno = saved;
}

#define EXECUTE(name, parameters, arguments, variables) \
    WRAPPER(int, name, parameters)                      \
    {                                                   \
        note_program(path, variables);                  \
        return NEXT(name) arguments;                    \
    }

/* clang-format off */
EXECUTE(execv, (const char *path, char **words), (path, words), environ)
EXECUTE(execvp, (const char *path, char **words), (path, words), environ)
EXECUTE(execve, (const char *path, char **words, char **variables), (path, words, variables), variables)
EXECUTE(execvpe, (const char *path, char **words, char **variables), (path, words, variables), variables)
EXECUTE(posix_spawn, (pid_t *child, const char *path, void *actions, void *settings, char **words, char **variables),
        (child, path, actions, settings, words, variables), variables)
EXECUTE(posix_spawnp, (pid_t *child, const char *path, void *actions, void *settings, char **words, char **variables),
        (child, path, actions, settings, words, variables), variables)
/* clang-format on */

/* Keeps `next` if it is another library's wrapper, or if this architecture has only one version. */
static void *
current_version(void *next, const char *name)
{
    void *current = dlvsym(RTLD_NEXT, name, "GLIBC_2.15");
    Dl_info of_next, of_current;

    dlerror();
    if (current == next || !dladdr(current, &of_current) || !dladdr(next, &of_next))
        return next;
    return of_current.dli_fbase == of_next.dli_fbase ? current : next;
}

/* In glibc 2.34, dlsym() finds the oldest posix_spawn(), which passes a file of an unknown format to the shell. */
__attribute__((constructor)) static void
find_current_versions(void)
{
    int saved = errno;

    next_posix_spawn = current_version(NEXT(posix_spawn), "posix_spawn");
    next_posix_spawnp = current_version(NEXT(posix_spawnp), "posix_spawnp");
    errno = saved;
}
