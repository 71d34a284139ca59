/* twins.h
 * An exchange that the capture has twice, on two legs of a connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_TWINS_H
#define KAFKA_CONVERSATION_TWINS_H

#include <epan/wmem_scopes.h>
#include <stdint.h>

/** The exchange on one of the two legs. */
typedef struct {
    uint32_t request_frame;
    uint32_t response_frame; /* 0: there has been none so far */
    uint64_t origin;         /* a hash of the response's base offsets or cluster ID; 0: it has neither */
    bool has_error;
} kafka_twin;

/** A time on the capture's clock. Zero: none. */
typedef struct {
    int64_t start, end;
} kafka_interval;

/** The times of the exchange on the second leg, on the capture's clock. */
typedef struct {
    kafka_interval setup;   /* of the connection, with its handshakes, if this is its first request with a twin */
    kafka_interval blocked; /* the last time for which the server had kept its receive window closed */
    int64_t forwarded;      /* the first segment of the request */
    int64_t sent;           /* its last segment */
    int64_t answered;       /* the first segment of the response */
    int64_t received;       /* its last segment */
    int64_t lost;           /* how long it has waited for retransmissions between `sent` and `answered` */
} kafka_forwarding;

/** Both exchanges hold it. It is made when the second request is seen, which may later turn out to be no copy. */
typedef struct kafka_twins {
    unsigned holders;
    kafka_twin first, second;
    struct kafka_twins *onward; /* of the second exchange and its own copy, on a third leg; NULL: none */
    kafka_forwarding times;
    kafka_interval unread; /* the last time before the first twin's response for which its client's window was closed */

    uint64_t first_id, second_id;              /* of the connections */
    const struct kafka_connection *second_leg; /* only for later passes, because a single pass frees connections */
    const struct kafka_broker *server;         /* of the second leg */
    const char *gateway;                       /* its label; NULL: NAT has only translated the packets */
    int32_t first_correlation_id;
    unsigned first_number; /* of that request in its connection */

    bool is_working;   /* The request is not among those with which every client starts. */
    bool is_ambiguous; /* The first leg had several such requests, so the copy may be that of another one. */
    bool is_confirmed; /* The first pass has taken the second connection for a second leg. */
    bool is_void;      /* The responses have shown that these are two different exchanges. */
} kafka_twins;

/** `twins` may be NULL. */
static inline void
kafka_release_twins(kafka_twins *twins)
{
    while (twins && --twins->holders == 0) {
        kafka_twins *onward = twins->onward;
        wmem_free(wmem_file_scope(), twins);
        twins = onward;
    }
}

#endif
