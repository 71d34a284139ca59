/* client.c
 * Takes the place of tshark or Python, and hands its job to server.c or python_server.py
 *
 * If the server is absent or declines the job, the client becomes the real program.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/un.h>
#include <unistd.h>

#include "protocol.h"

#ifdef KAFKA_PYTHON
#define PROGRAM KAFKA_PYTHON
#else
#define PROGRAM "tshark"
#endif

/* These commands import large libraries, so they have a server of their own. */
static bool
is_dataset_command(const char *module, const char *command)
{
    return strcmp(module, "kafkashark") == 0 && command &&
           (strcmp(command, "scan") == 0 || strcmp(command, "report") == 0);
}

/* Returns the name of the server's socket, or NULL. For Python, that is the module of -m, or "datasets". */
static const char *
server_name(char **argv)
{
    if (strcmp(PROGRAM, "tshark") == 0)
        return PROGRAM;
    for (char **word = argv + 1; *word && **word == '-'; word++)
        if (strcmp(*word, "-m") == 0)
            return word[1] && is_dataset_command(word[1], word[2]) ? "datasets" : word[1];
    return NULL;
}

static bool
hand_over(int server, const char *folder, const char *name)
{
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    job_message job;
    int *streams = prepare_message(&job);
    char taken;

    snprintf(address.sun_path, sizeof address.sun_path, "%s/%s", folder, name);
    job.mask = umask(0);
    umask(job.mask);
    for (int i = 0; i < STREAMS; i++)
        streams[i] = i;
    return connect(server, (struct sockaddr *)&address, sizeof address) == 0 &&
           sendmsg(server, &job.header, MSG_NOSIGNAL) > 0 && read(server, &taken, 1) == 1;
}

int
main(int argc, char **argv)
{
    const char *folder = getenv("KAFKASHARK_SHARED_START");
    const char *name = argc > 1 ? server_name(argv) : NULL;
    int server = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    unsigned char status;

    /* If the socket has the number of a standard stream, that stream is closed and cannot be passed on. */
    if (folder && *folder && name && server >= STREAMS && hand_over(server, folder, name)) {
        if (read(server, &status, 1) != 1) /* A signal has ended the job. */
            abort();
        return status;
    }
    argv[0] = PROGRAM;
    execvp(argv[0], argv);
    perror(argv[0]);
    return 127;
}
