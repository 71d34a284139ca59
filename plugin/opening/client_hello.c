/* client_hello.c
 * Where a ClientHello ends, and whether ALPN names another protocol than Kafka
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "client_hello.h"

#include <string.h>

#include "wireshark/tls_record.h"

/* RFC 8446, 4 and 4.1, and RFC 7301 */
#define VERSION_AND_RANDOM    34
#define SUITE_AND_COMPRESSION 3
#define ALPN                  16

bool
kafka_begins_client_hello(const uint8_t *bytes, uint32_t length)
{
    return length > KAFKA_TLS_HEADER_LENGTH && kafka_tls_record_at(bytes, length).type == KAFKA_TLS_HANDSHAKE &&
           bytes[KAFKA_TLS_HEADER_LENGTH] == KAFKA_CLIENT_HELLO;
}

kafka_cursor
kafka_find_hello(const uint8_t *bytes, uint32_t length, kafka_hello_type type)
{
    kafka_tls_record header = kafka_tls_record_at(bytes, length);
    kafka_cursor record = { bytes, MIN(length, header.length), 0, KAFKA_MATCH };

    kafka_expect(&record, header.type == KAFKA_TLS_HANDSHAKE);
    kafka_take_bytes(&record, KAFKA_TLS_HEADER_LENGTH);
    kafka_expect(&record, kafka_take_number(&record, 1) == type);
    return record;
}

static bool
has_prefix(kafka_cursor name, const char *prefix)
{
    return name.length >= strlen(prefix) && memcmp(name.bytes, prefix, strlen(prefix)) == 0;
}

/* Kafka has no registered name, so any name with that word counts. */
static kafka_alpn
meaning_of(kafka_cursor name)
{
    static const char *const others[] = { "grpc", "istio-h", "acme-tls/", "postgresql", "tds/",
                                          "mqtt", "amqp",    "xmpp-",     "imap",       "pop3" };

    if (name.length > 0 && g_strstr_len((const char *)name.bytes, name.length, "kafka"))
        return KAFKA_ALPN_KAFKA;
    if (has_prefix(name, "http/"))
        return KAFKA_ALPN_HTTP;
    if (has_prefix(name, "h2") || has_prefix(name, "spdy/"))
        return KAFKA_ALPN_HTTP2;
    for (unsigned i = 0; i < G_N_ELEMENTS(others); i++)
        if (has_prefix(name, others[i]))
            return KAFKA_ALPN_OTHER;
    return KAFKA_ALPN_UNKNOWN;
}

static kafka_alpn
meaning_of_all(kafka_cursor names)
{
    kafka_alpn result = KAFKA_ALPN_UNKNOWN;

    while (kafka_has_more(&names)) {
        kafka_alpn meaning = meaning_of(kafka_take_vector(&names, 1));
        result = MAX(result, meaning);
    }
    return result;
}

static kafka_alpn
alpn_in(kafka_cursor extensions)
{
    while (kafka_has_more(&extensions)) {
        uint32_t type = kafka_take_number(&extensions, 2);
        kafka_cursor content = kafka_take_vector(&extensions, 2);
        if (type == ALPN)
            return meaning_of_all(kafka_take_vector(&content, 2));
    }
    return KAFKA_ALPN_UNKNOWN;
}

static kafka_alpn
offer_in(kafka_cursor hello)
{
    kafka_take_bytes(&hello, VERSION_AND_RANDOM);
    kafka_take_vector(&hello, 1); /* the session ID */
    kafka_take_vector(&hello, 2); /* cipher suites */
    kafka_take_vector(&hello, 1); /* compression methods */
    return alpn_in(kafka_take_vector(&hello, 2));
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
            return (kafka_client_hello){ KAFKA_MATCH, records.at, offer_in(hello) };
    }
}

kafka_alpn
kafka_read_alpn_choice(const uint8_t *bytes, uint32_t length)
{
    kafka_cursor record = kafka_find_hello(bytes, length, KAFKA_SERVER_HELLO);
    kafka_cursor hello = kafka_take_vector(&record, 3);

    kafka_take_bytes(&hello, VERSION_AND_RANDOM);
    kafka_take_vector(&hello, 1); /* the session ID */
    kafka_take_bytes(&hello, SUITE_AND_COMPRESSION);
    return alpn_in(kafka_take_vector(&hello, 2));
}
