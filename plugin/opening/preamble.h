/* preamble.h
 * What a client or a load balancer sends before the payload of a connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OPENING_PREAMBLE_H
#define KAFKA_OPENING_PREAMBLE_H

#include "cursor.h"

#define KAFKA_MAX_TARGET 255 /* bytes of a host name: RFC 1035, 2.3.4 */

/**
 * A preamble consists of any number of PROXY headers, and of requests for a tunnel with SOCKS 4, SOCKS 5 or HTTP
 * CONNECT. The last part may be unfinished. It counts for the flags once its first bytes have identified it.
 */
typedef struct {
    uint32_t length;    /* of the parts that are complete */
    bool is_unfinished; /* the bytes after those parts may begin another one */
    bool has_proxy_header;
    bool has_tunnel;
    uint16_t target_port;                   /* of the last tunnel; 0: unknown */
    char target_host[KAFKA_MAX_TARGET + 1]; /* printable ASCII: a name in lower case, or an address */
} kafka_preamble;

/** A quick test that most other bytes fail. */
bool kafka_may_begin_preamble(uint8_t first_byte);

/** Reads the first bytes that a client has sent. The server's answers are not needed. */
void kafka_read_preamble(const uint8_t *bytes, uint32_t length, kafka_preamble *preamble);

/** Are the bytes a whole answer with which a proxy accepts a step towards a tunnel? */
bool kafka_is_tunnel_answer(const uint8_t *bytes, uint32_t length);

/** The length of the PROXY header that the bytes begin with: 0 if there is none, and above `length` if it is cut. */
uint32_t kafka_proxy_header_length(const uint8_t *bytes, uint32_t length);

/**
 * The length of what a proxy has put before Kafka's messages inside TLS: a whole PROXY header, or the metadata that
 * Istio's sidecars exchange, which may go on after these bytes. 0 if they begin with neither.
 */
uint32_t kafka_inner_preamble_length(const uint8_t *bytes, uint32_t length);

#endif
