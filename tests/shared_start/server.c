/* server.c
 * Is preloaded into tshark 4.0, so that many tests share the registration of its 3,000 protocols
 *
 * The server stops where the plugin reads the command line, which is after the handoff of all built-in dissectors. It
 * accepts clients on its standard input, and forks for each. The child takes over the client's streams, environment
 * and limits, finishes epan_init(), and then runs tshark's main() with the client's arguments. In that second call,
 * the functions that must run only once do nothing.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifdef KAFKA_SHARED_START /* The linter also reads this file with other series, whose functions differ. */

#include <wireshark.h>

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <epan/epan.h>
#include <wiretap/wtap.h>
#include <wsutil/filesystem.h>
#include <wsutil/ws_getopt.h>

#include "protocol.h"

#define ORIGINAL(function) ((typeof(&(function)))dlsym(RTLD_NEXT, #function))

/* These options act before the fork, or start other programs. Of the client's open files, only three are passed on. */
#define NEEDS_OWN_START "^-[2lnqxPQV]*[iCDGLX]|^--(?!(en|dis)able-)|/dev/fd/|/proc/self/"
/* These variables are read before the fork. */
#define READ_AT_START   "^(HOME=|XDG_(?!CACHE_)|WIRESHARK_|G_)"

typedef int (*main_function)(int, char **, char **);

static main_function tshark_main;
static GRegex *needs_own_start, *read_at_start;
static char **arguments; /* of the job; NULL in the server */
static int client;

/* Returns the strings of a file such as /proc/self/environ. */
static char **
read_strings(const char *path)
{
    GPtrArray *strings = g_ptr_array_new();
    char *text;
    gsize length;

    if (!g_file_get_contents(path, &text, &length, NULL))
        _exit(1);
    for (gsize at = 0; at < length; at += strlen(text + at) + 1)
        g_ptr_array_add(strings, text + at);
    g_ptr_array_add(strings, NULL);
    return (char **)g_ptr_array_free(strings, false);
}

/* Does a string match the pattern, other than those in `except`? */
static bool
has_match(char **strings, const GRegex *pattern, char **except)
{
    for (; *strings; strings++)
        if (g_regex_match(pattern, *strings, 0, NULL) && !(except && g_strv_contains((const char **)except, *strings)))
            return true;
    return false;
}

static void
answer(int status, void *unused _U_)
{
    fflush(NULL);
    send(client, &(unsigned char){ status }, 1, MSG_NOSIGNAL);
}

/* Returns the file with the client's command line. Exits without an answer to decline the job. */
static char *
take_job(void)
{
    job_message job;
    int *streams = prepare_message(&job);
    struct ucred peer;
    struct rlimit limit;

    if (recvmsg(client, &job.header, 0) <= 0 ||
        getsockopt(client, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){ sizeof peer }) != 0)
        _exit(1);

    char *command_line = g_strdup_printf("/proc/%d/cmdline", peer.pid);
    char **variables = read_strings(g_strdup_printf("/proc/%d/environ", peer.pid));
    arguments = read_strings(command_line);
    if (has_match(arguments, needs_own_start, NULL) || has_match(variables, read_at_start, environ) ||
        has_match(environ, read_at_start, variables) || peer.uid != getuid() ||
        chdir(g_strdup_printf("/proc/%d/cwd", peer.pid)) != 0)
        _exit(1);
    for (int resource = 0; resource < RLIM_NLIMITS; resource++)
        if (prlimit(peer.pid, resource, NULL, &limit) != 0 || setrlimit(resource, &limit) != 0)
            _exit(1);
    for (int i = 0; i < STREAMS; i++) {
        dup2(streams[i], i);
        close(streams[i]);
    }
    environ = variables;
    tzset();
    umask(job.mask);
    fcntl(client, F_SETOWN, getpid());
    fcntl(client, F_SETFL, O_ASYNC); /* If the client is killed, SIGIO ends the job too. */
    answer(0, NULL);
    on_exit(answer, NULL);
    return command_line;
}

/* If SIGCHLD were ignored instead, the kernel would not add the CPU time of the jobs to that of the server. */
static void
reap_jobs(int number _U_)
{
    int saved = errno;

    while (waitpid(-1, nullptr, WNOHANG) > 0)
        continue;
    errno = saved;
}

/* Returns only in a child, with the result of take_job(). */
static char *
serve(void)
{
    needs_own_start = g_regex_new(NEEDS_OWN_START, G_REGEX_RAW, 0, NULL);
    read_at_start = g_regex_new(READ_AT_START, G_REGEX_RAW, 0, NULL);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    sigaction(SIGCHLD, &(struct sigaction){ .sa_handler = reap_jobs, .sa_flags = SA_RESTART }, nullptr);
    while ((client = accept4(STDIN_FILENO, NULL, NULL, SOCK_CLOEXEC)) >= 0) {
        if (fork() == 0) {
            signal(SIGCHLD, SIG_DFL);
            return take_job();
        }
        close(client);
    }
    _exit(1);
}

/* The functions below replace those of the C library, GLib and Wireshark. */

int
__libc_start_main(main_function program, int argc, char **argv, void *init, void *fini, void *loader, void *stack)
{
    tshark_main = program;
    return ORIGINAL(__libc_start_main)(program, argc, argv, init, fini, loader, stack);
}

gboolean
g_file_get_contents(const char *filename, char **contents, gsize *length, GError **error)
{
    if (!arguments && g_str_equal(filename, "/proc/self/cmdline"))
        filename = serve();
    return ORIGINAL(g_file_get_contents)(filename, contents, length, error);
}

char *
configuration_init(const char *arg0, const char *namespace_name)
{
    return arguments ? NULL : ORIGINAL(configuration_init)(arg0, namespace_name);
}

void
wtap_init(gboolean load_wiretap_plugins)
{
    if (!arguments)
        ORIGINAL(wtap_init)(load_wiretap_plugins);
}

gboolean
epan_init(register_cb cb, void *client_data, gboolean load_plugins)
{
    if (arguments)
        return true;
    if (!ORIGINAL(epan_init)(cb, client_data, load_plugins) || !arguments)
        return false;
    ws_optreset = ws_optind = 1;
    exit(tshark_main((int)g_strv_length(arguments), arguments, environ));
}

/* Freeing all protocols would make a job copy most of the server's memory. Tests with their own start still do it. */
void
epan_cleanup(void)
{
}

#endif
