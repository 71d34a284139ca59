/* tls_handshake.c
 * What Wireshark's TLS dissector decodes in the plaintext part of a handshake
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tls_handshake.h"

#include <epan/dissectors/packet-tls-utils.h>
#include <wsutil/pint.h>
#include <wsutil/str_util.h>

#include "wireshark/compat.h"
#include "wireshark/internals.h"
#include "wireshark/private_tree.h"
#include "wireshark/tls_record.h"

/*
 * The dissector "tls" joins a message that spans records only by storing state for the whole capture. So the messages
 * are cut out here, and passed one by one to the dissector for messages without records, which QUIC uses.
 */
#define MESSAGE_DISSECTOR "tls13-handshake"

/* RFC 8446, 5.1 and 4 */
#define MAJOR_VERSION  3
#define MESSAGE_HEADER 4

typedef struct {
    wmem_allocator_t *pool;
    kafka_tls_handshake *facts;
} tls_reading;

/*
 * Wireshark 4.6 numbers the sessions that it creates (tls.stream). This init routine runs before that of the TLS
 * dissector, which resets the counter, so the private session does not shift the numbers of the capture's.
 */
static void
create_session(void)
{
    dissector_handle_t tls = find_dissector("tls");
    packet_info pinfo = { 0 };

    kafka_use_private_conversation(&pinfo);
    if (tls && KAFKA_USES_INTERNALS)
        tls_set_appdata_dissector(tls, &pinfo, tls);
}

void
kafka_register_tls_handshake(void)
{
    if (KAFKA_WIRESHARK >= 406)
        register_init_routine(create_session);
}

/*
 * The format of a Certificate depends on the hellos that the session has seen last. These select TLS 1.2 and X.509.
 * The session cannot be set directly: its layout depends on how Wireshark was built, which the headers do not say.
 */
static void
select_tls12(packet_info *pinfo)
{
    /* After the version come a random and an empty session ID, then one cipher suite and one compression method. */
    static const uint8_t client_hello[MESSAGE_HEADER + 41] = {
        SSL_HND_CLIENT_HELLO, 0, 0, 41, 3, 3, [40] = 2, [43] = 1
    };
    static const uint8_t server_hello[MESSAGE_HEADER + 38] = { SSL_HND_SERVER_HELLO, 0, 0, 38, 3, 3 };

    kafka_dissect_privately(pinfo, MESSAGE_DISSECTOR, client_hello, sizeof client_hello, NULL, NULL);
    kafka_dissect_privately(pinfo, MESSAGE_DISSECTOR, server_hello, sizeof server_hello, NULL, NULL);
}

/* The extension supported_versions overrides the version field. Drafts and GREASE (RFC 8701) are ignored. */
static uint16_t
highest_version(const proto_node *tree)
{
    uint32_t highest = 0;

    for (const proto_node *item = tree; item; item = kafka_next_item(tree, item)) {
        if (kafka_item_is(item, "tls.handshake.extensions.supported_version") &&
            kafka_item_number(item) >> 8 == MAJOR_VERSION)
            highest = MAX(highest, kafka_item_number(item));
    }
    return (uint16_t)(highest ? highest : kafka_item_number(kafka_find_item(tree, "tls.handshake.version")));
}

static void
read_client_hello(const proto_node *tree, void *data)
{
    const tls_reading *reading = (const tls_reading *)data;
    char *name = kafka_item_bytes_as_text(reading->pool, kafka_find_item(tree, "tls.handshake.extensions_server_name"));

    reading->facts->server_name = name ? ascii_strdown_inplace(name) : NULL;
    reading->facts->offered_version = highest_version(tree);
}

static void
read_server_hello(const proto_node *tree, void *data)
{
    const tls_reading *reading = (const tls_reading *)data;

    reading->facts->has_server_hello = true;
    reading->facts->version = highest_version(tree);
}

static void
read_certificates(const proto_node *tree, void *data)
{
    const tls_reading *reading = (const tls_reading *)data;
    kafka_tls_handshake *facts = reading->facts;
    const proto_node *list_length = kafka_find_item(tree, "tls.handshake.certificates_length");

    for (const proto_node *item = tree; item; item = kafka_next_item(tree, item)) {
        if (kafka_item_is(item, "tls.handshake.certificate_length"))
            facts->certificate_count++;
    }
    facts->has_certificate_message = facts->certificate_count > 0 || (list_length && !kafka_item_number(list_length));

    const proto_node *first = kafka_find_item(tree, "tls.handshake.certificate_length");
    if (first && first->next && kafka_item_is(first->next, "tls.handshake.certificate"))
        kafka_read_certificate(reading->pool, first->next, &facts->certificate);
}

static void
read_message(packet_info *pinfo, const uint8_t *message, uint32_t length, kafka_tls_handshake *facts)
{
    tls_reading reading = { pinfo->pool, facts };
    kafka_tree_reader read = NULL;

    if (message[0] == SSL_HND_CLIENT_HELLO && facts->offered_version == 0)
        read = read_client_hello;
    else if (message[0] == SSL_HND_SERVER_HELLO && !facts->has_server_hello)
        read = read_server_hello;
    else if (message[0] == SSL_HND_CERTIFICATE && !facts->has_certificate_message)
        read = read_certificates;
    else if (message[0] == SSL_HND_CERT_REQUEST)
        facts->has_certificate_request = true;

    if (!KAFKA_USES_INTERNALS) {
        kafka_warn_of_missing_feature("the names, versions and certificates of TLS handshakes in the diagnosis");
        return;
    }
    if (read == read_certificates)
        select_tls12(pinfo);
    if (read)
        kafka_dissect_privately(pinfo, MESSAGE_DISSECTOR, message, length, read, &reading);
}

/* Copies the contents of the handshake records to `messages`, and returns their length. */
static uint32_t
join_records(const uint8_t *records, uint32_t length, uint8_t *messages)
{
    uint32_t joined = 0;

    for (uint32_t at = 0; at < length;) {
        kafka_tls_record record = kafka_tls_record_at(records + at, length - at);
        if (record.type != KAFKA_TLS_HANDSHAKE && record.type != KAFKA_TLS_ALERT)
            break;

        uint32_t present = MIN(record.length, length - at);
        if (record.type == KAFKA_TLS_HANDSHAKE) {
            memcpy(messages + joined, records + at + KAFKA_TLS_HEADER_LENGTH, present - KAFKA_TLS_HEADER_LENGTH);
            joined += present - KAFKA_TLS_HEADER_LENGTH;
        }
        at += present;
    }
    return joined;
}

kafka_tls_handshake
kafka_read_tls_handshake(packet_info *pinfo, const uint8_t *records, uint32_t length)
{
    uint8_t *messages = (uint8_t *)wmem_alloc(pinfo->pool, length);
    uint32_t joined = join_records(records, length, messages);
    kafka_tls_handshake facts = { 0 };

    for (uint32_t at = 0; joined - at >= MESSAGE_HEADER;) {
        uint32_t size = MESSAGE_HEADER + (pntoh32(messages + at) & 0xffffff); /* after one byte of type */
        if (size > joined - at)
            break;
        read_message(pinfo, messages + at, size, &facts);
        at += size;
    }
    return facts;
}
