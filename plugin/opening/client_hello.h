/* client_hello.h
 * Where a ClientHello ends, and whether it is for another protocol than Kafka
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OPENING_CLIENT_HELLO_H
#define KAFKA_OPENING_CLIENT_HELLO_H

#include <wsutil/wmem/wmem.h>

#include "cursor.h"

/* Wireshark's TLS dissector offers these facts only in its tree, and only for the connections that it gets. */

typedef struct {
    kafka_match match;
    uint32_t length;            /* of its records, as far as their headers are there; 0: its type is not */
    bool is_for_other_protocol; /* ALPN offers a protocol such as HTTP, and none with Kafka's name */
} kafka_client_hello;

/** Do the bytes begin with the header of a TLS record and the type of a ClientHello? */
bool kafka_begins_client_hello(const uint8_t *bytes, uint32_t length);

/** Reads the records at the start of the bytes. A malformed ClientHello matches if its length is complete. */
kafka_client_hello kafka_read_client_hello(wmem_allocator_t *pool, const uint8_t *bytes, uint32_t length);

#endif
