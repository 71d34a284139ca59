/* peers.h
 * Who talks to whom how much, from TCP alone
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_PEERS_H
#define KAFKA_DIAGNOSIS_HARM_PEERS_H

#include "cluster/connections.h"

/** The connections from a client host to a broker endpoint. Bytes are TCP payload, without retransmissions. */
typedef struct {
    const char *host;
    const kafka_broker *broker;
    kafka_moment first, last; /* packets */
    uint64_t connections;
    uint64_t failed_connections; /* the client's SYN was refused or not answered */
    uint64_t failed_tls;         /* connections that ended after a ClientHello, without any data from the broker */
    uint64_t resets;             /* of established connections, from the side of the broker */
    uint64_t to_broker, from_broker;
    uint64_t undecrypted; /* of these bytes */
    uint64_t retransmissions;
    uint64_t stalls;   /* connections on which bytes have waited long for a retransmission or a zero window */
    bool is_encrypted; /* any of the connections uses TLS, apart from `failed_tls` */
} kafka_peer;

/** Once the capture has ended: all kafka_peer, the busiest first. To be freed with g_ptr_array_unref(). */
GPtrArray *kafka_list_peers(void);

/** If most bytes are not decrypted, appends to the page whether TCP looks healthy, and the busiest ones. */
void kafka_append_encrypted_peers(GString *page, bool has_problems);

#endif
