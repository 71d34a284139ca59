/* client_hello.h
 * Where a ClientHello ends, and whether ALPN names another protocol than Kafka
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OPENING_CLIENT_HELLO_H
#define KAFKA_OPENING_CLIENT_HELLO_H

#include <wsutil/wmem/wmem.h>

#include "cursor.h"

/* Wireshark's TLS dissector offers these facts only in its tree, and only for the connections that it gets. */

/** What the names in ALPN stand for. Of several names, the one that is listed last here counts. */
typedef enum {
    KAFKA_ALPN_UNKNOWN, /* There is no name, or only that of a proxy such as Istio's. */
    KAFKA_ALPN_HTTP,    /* A Kafka client offers it too if it shares its TLS settings with an HTTP client. */
    KAFKA_ALPN_HTTP2,   /* Browsers, curl and gRPC offer it. A Kafka client rarely shares its settings with those. */
    KAFKA_ALPN_OTHER,
    KAFKA_ALPN_KAFKA
} kafka_alpn;

/** The types of handshake messages, as on the wire. */
typedef enum {
    KAFKA_CLIENT_HELLO = 1,
    KAFKA_SERVER_HELLO = 2
} kafka_hello_type;

typedef struct {
    kafka_match match;
    uint32_t length; /* of its records, as far as their headers are there; 0: its type is not */
    kafka_alpn offer;
} kafka_client_hello;

/** Do the bytes begin with the header of a TLS record and the type of a ClientHello? */
bool kafka_begins_client_hello(const uint8_t *bytes, uint32_t length);

/** Returns a cursor at the length of a hello. It does not match if the first record begins with another message. */
kafka_cursor kafka_find_hello(const uint8_t *bytes, uint32_t length, kafka_hello_type type);

/** Reads the records at the start of the bytes. A malformed ClientHello matches if its length is complete. */
kafka_client_hello kafka_read_client_hello(wmem_allocator_t *pool, const uint8_t *bytes, uint32_t length);

/** Returns the server's choice if the bytes begin with a whole ServerHello. TLS 1.3 has it in a later message. */
kafka_alpn kafka_read_alpn_choice(const uint8_t *bytes, uint32_t length);

#endif
