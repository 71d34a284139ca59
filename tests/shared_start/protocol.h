/* protocol.h
 * What client.c and the servers send each other
 *
 * The client sends its umask with its three standard streams. The server answers with one byte if it takes the job,
 * and with another one for the exit status.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TESTS_SHARED_START_PROTOCOL_H
#define KAFKA_TESTS_SHARED_START_PROTOCOL_H

#include <sys/socket.h>
#include <sys/stat.h>

#define STREAMS 3

typedef struct {
    struct msghdr header;
    struct iovec payload;
    mode_t mask;
    _Alignas(struct cmsghdr) char streams[CMSG_SPACE(STREAMS * sizeof(int))];
} job_message;

/** Prepares a message for sendmsg() or recvmsg(), and returns the place of its file descriptors. */
static inline int *
prepare_message(job_message *job)
{
    *job = (job_message){
        .header = { .msg_iov = &job->payload,
                    .msg_iovlen = 1,
                    .msg_control = job->streams,
                    .msg_controllen = sizeof job->streams },
        .payload = { &job->mask, sizeof job->mask },
    };
    struct cmsghdr *rights = CMSG_FIRSTHDR(&job->header);
    rights->cmsg_len = CMSG_LEN(STREAMS * sizeof(int));
    rights->cmsg_level = SOL_SOCKET;
    rights->cmsg_type = SCM_RIGHTS;
    return (int *)CMSG_DATA(rights);
}

#endif
