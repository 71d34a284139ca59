/* tls_state.c
 * What the record headers of a connection show about TLS, without any keys
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tls_state.h"

#include "wireshark/tls_record.h"

#define CLIENT_HELLO    1
#define FATAL           2 /* the level of an alert */
#define PLAIN_ALERT     (KAFKA_TLS_HEADER_LENGTH + 2)
#define ENCRYPTED_ALERT (KAFKA_TLS_HEADER_LENGTH + 19) /* bytes in TLS 1.3; a Finished message has at least 53 */
#define JAVA_PADDING    16

/* Only a record of which the first byte of content was captured. */
static kafka_tls_record
record_at(const kafka_tcp_segment *segment, uint32_t offset)
{
    return offset < segment->captured ? kafka_tls_record_at(segment->payload + offset, segment->captured - offset - 1)
                                      : (kafka_tls_record){ KAFKA_TLS_NO_RECORD, 0 };
}

static bool
is_alert(kafka_tls_record record)
{
    return record.type == KAFKA_TLS_ALERT ||
           (record.type == KAFKA_TLS_APPLICATION_DATA &&
            (record.length == ENCRYPTED_ALERT || record.length == ENCRYPTED_ALERT + JAVA_PADDING));
}

bool
kafka_is_tls_alert(const kafka_tcp_segment *segment)
{
    return is_alert(record_at(segment, 0));
}

bool
kafka_is_client_hello(const kafka_tcp_segment *segment)
{
    return record_at(segment, 0).type == KAFKA_TLS_HANDSHAKE &&
           segment->payload[KAFKA_TLS_HEADER_LENGTH] == CLIENT_HELLO;
}

static void
set_alert(kafka_tls_side *side, kafka_tls_record record, const uint8_t *content, uint32_t captured, kafka_moment now)
{
    if (side->alert.frame != 0)
        return;
    side->alert = now;
    side->alert_code = record.length == PLAIN_ALERT && captured > 1 ? content[1] : KAFKA_ENCRYPTED_ALERT;
}

static void
read_client_record(kafka_tls_state *tls, kafka_tls_record record, const uint8_t *content, uint32_t captured,
                   kafka_moment now)
{
    if (is_alert(record)) {
        if (!tls->is_finished)
            set_alert(&tls->client, record, content, captured, now);
        tls->is_left |= !tls->is_accepted && tls->broker.alert.frame == 0;
    } else if (record.type == KAFKA_TLS_CHANGE_CIPHER_SPEC) {
        tls->has_changed_cipher = true;
    } else if (record.type == KAFKA_TLS_APPLICATION_DATA || (tls->has_changed_cipher && content[0] != CLIENT_HELLO)) {
        if (!tls->is_finished)
            tls->first_encrypted = (uint16_t)record.length;
        tls->has_application_data = tls->is_finished;
        tls->is_finished = true;
    }
}

/* Until the client has finished, an encrypted record of the size of an alert may be EncryptedExtensions. */
static void
read_broker_record(kafka_tls_state *tls, kafka_tls_record record, const uint8_t *content, uint32_t captured,
                   kafka_moment now)
{
    if (record.type == KAFKA_TLS_ALERT) {
        if (record.length == PLAIN_ALERT && (content[0] == FATAL || tls->begins_with_size))
            set_alert(&tls->broker, record, content, captured, now);
    } else if (!tls->is_finished) {
        tls->has_server_hello |= record.type == KAFKA_TLS_HANDSHAKE;
    } else if (!is_alert(record)) {
        tls->is_accepted = true;
    } else if (tls->has_server_hello) {
        set_alert(&tls->broker, record, content, captured, now);
    }
}

static bool
is_followed(const kafka_tls_state *tls, bool is_from_client)
{
    if (is_from_client)
        return tls->has_client_hello && !tls->client.is_lost &&
               !(tls->has_application_data && (tls->is_accepted || tls->broker.is_lost));
    return !tls->broker.is_lost && !tls->is_accepted;
}

static void
read_records(kafka_tls_state *tls, const kafka_tcp_segment *segment, bool is_from_client, kafka_moment now)
{
    kafka_tls_side *side = is_from_client ? &tls->client : &tls->broker;

    while (is_followed(tls, is_from_client)) {
        uint32_t at = side->next_record - segment->sequence;
        if (at >= segment->length && at <= INT32_MAX)
            return;

        kafka_tls_record record = record_at(segment, at);
        side->is_lost = record.type == KAFKA_TLS_NO_RECORD;
        if (side->is_lost)
            return;
        at += KAFKA_TLS_HEADER_LENGTH;
        if (is_from_client)
            read_client_record(tls, record, segment->payload + at, segment->captured - at, now);
        else
            read_broker_record(tls, record, segment->payload + at, segment->captured - at, now);
        side->next_record += record.length;
    }
}

void
kafka_update_tls_state(kafka_tls_state *tls, const kafka_tcp_segment *segment, bool is_from_client, bool is_first,
                       kafka_moment now)
{
    const uint8_t *bytes = segment->payload;
    kafka_tls_type type = record_at(segment, 0).type;

    if (is_first && is_from_client) {
        tls->begins_with_size = segment->captured > 1 && bytes[0] == 0 && bytes[1] == 0;
        tls->has_client_hello = kafka_is_client_hello(segment);
        tls->client.next_record = segment->sequence;
    } else if (is_first) {
        tls->has_server_hello = type == KAFKA_TLS_HANDSHAKE;
        tls->broker.next_record = segment->sequence;
    }
    tls->is_used |= tls->has_client_hello || (type == KAFKA_TLS_APPLICATION_DATA && !tls->begins_with_size);
    read_records(tls, segment, is_from_client, now);
}
