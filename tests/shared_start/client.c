/* client.c
 * Takes the place of tshark, and hands its job to server.c. If that is absent or declines, it becomes a new tshark.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/un.h>
#include <unistd.h>

#include "protocol.h"

static bool
hand_over(int server, const char *path)
{
    struct sockaddr_un address = { .sun_family = AF_UNIX };
    job_message job;
    int *streams = prepare_message(&job);
    char taken;

    snprintf(address.sun_path, sizeof address.sun_path, "%s", path);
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
    const char *path = getenv("KAFKASHARK_SHARED_START");
    int server = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    unsigned char status;

    /* If the socket has the number of a standard stream, that stream is closed and cannot be passed on. */
    if (argc > 1 && path && server >= STREAMS && hand_over(server, path)) {
        if (read(server, &status, 1) != 1) /* A signal has ended tshark. */
            abort();
        return status;
    }
    argv[0] = "tshark";
    execvp(argv[0], argv);
    perror(argv[0]);
    return 127;
}
