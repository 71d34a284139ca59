/* client_hello.c
 * Where a ClientHello ends, and whether it is for another protocol than Kafka
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "client_hello.h"

#include <string.h>

#include "wireshark/tls_record.h"

/* RFC 8446, 4 and 4.1.2, and RFC 7301 */
#define CLIENT_HELLO       1
#define VERSION_AND_RANDOM 34
#define ALPN               16

bool
kafka_begins_client_hello(const uint8_t *bytes, uint32_t length)
{
    return length > KAFKA_TLS_HEADER_LENGTH && kafka_tls_record_at(bytes, length).type == KAFKA_TLS_HANDSHAKE &&
           bytes[KAFKA_TLS_HEADER_LENGTH] == CLIENT_HELLO;
}

static bool
is_other_protocol(kafka_cursor name)
{
    static const char *const prefixes[] = { "http/", "h2",   "spdy/", "grpc",  "istio-h", "acme-tls/", "postgresql",
                                            "tds/",  "mqtt", "amqp",  "xmpp-", "imap",    "pop3" };

    for (unsigned i = 0; i < G_N_ELEMENTS(prefixes); i++)
        if (name.length >= strlen(prefixes[i]) && memcmp(name.bytes, prefixes[i], strlen(prefixes[i])) == 0)
            return true;
    return false;
}

/* Kafka has no name in ALPN. Its clients offer none, but proxies such as Istio's have their own. */
static bool
offers_other_protocol(kafka_cursor names)
{
    bool has_other = false;

    while (kafka_has_more(&names)) {
        kafka_cursor name = kafka_take_vector(&names, 1);
        if (name.length > 0 && g_strstr_len((const char *)name.bytes, name.length, "kafka"))
            return false;
        has_other = has_other || is_other_protocol(name);
    }
    return has_other;
}

static bool
is_for_other_protocol(kafka_cursor hello)
{
    kafka_take_bytes(&hello, VERSION_AND_RANDOM);
    kafka_take_vector(&hello, 1); /* the session ID */
    kafka_take_vector(&hello, 2); /* cipher suites */
    kafka_take_vector(&hello, 1); /* compression methods */

    kafka_cursor extensions = kafka_take_vector(&hello, 2);
    while (kafka_has_more(&extensions)) {
        uint32_t type = kafka_take_number(&extensions, 2);
        kafka_cursor content = kafka_take_vector(&extensions, 2);
        if (type == ALPN)
            return offers_other_protocol(kafka_take_vector(&content, 2));
    }
    return false;
}

kafka_client_hello
kafka_read_client_hello(wmem_allocator_t *pool, const uint8_t *bytes, uint32_t length)
{
    if (length <= KAFKA_TLS_HEADER_LENGTH && length > 0 && bytes[0] == KAFKA_TLS_HANDSHAKE)
        return (kafka_client_hello){ .match = KAFKA_PARTIAL_MATCH };
    if (!kafka_begins_client_hello(bytes, length))
        return (kafka_client_hello){ .match = KAFKA_MISMATCH };

    kafka_cursor records = { bytes, length, 0, KAFKA_MATCH };
    uint8_t *joined = wmem_alloc(pool, length); /* A message may span records. */
    for (uint32_t joined_length = 0;;) {
        uint32_t start = records.at;
        uint32_t end = start + kafka_tls_record_at(bytes + start, length - start).length;

        kafka_expect(&records, kafka_take_number(&records, 1) == KAFKA_TLS_HANDSHAKE);
        kafka_take_bytes(&records, 2); /* the version */

        kafka_cursor content = kafka_take_vector(&records, 2);
        if (records.match == KAFKA_MISMATCH) /* Another kind of record ends the message too early. */
            return (kafka_client_hello){ .match = KAFKA_MATCH, .length = start };
        if (records.match == KAFKA_PARTIAL_MATCH)
            return (kafka_client_hello){ .match = KAFKA_PARTIAL_MATCH, .length = end };
        memcpy(joined + joined_length, content.bytes, content.length);
        joined_length += content.length;

        kafka_cursor message = { joined, joined_length, 1, KAFKA_MATCH };
        kafka_cursor hello = kafka_take_vector(&message, 3);
        if (hello.match == KAFKA_MATCH)
            return (kafka_client_hello){ KAFKA_MATCH, records.at, is_for_other_protocol(hello) };
    }
}
