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
record_in(const uint8_t *bytes, uint32_t captured)
{
    return kafka_tls_record_at(bytes, MAX(captured, 1) - 1);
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
    return is_alert(record_in(segment->payload, segment->captured));
}

static void
set_alert(kafka_tls_side *side, kafka_tls_record record, const uint8_t *content, uint32_t captured, kafka_moment now)
{
    if (side->alert.frame != 0)
        return;
    side->alert = now;
    if (!side->has_code)
        side->alert_code = record.length == PLAIN_ALERT && captured > 1 ? content[1] : KAFKA_ENCRYPTED_ALERT;
}

static void
read_client_record(kafka_tls_state *tls, kafka_tls_record record, const uint8_t *content, uint32_t captured,
                   kafka_moment now)
{
    if (is_alert(record)) {
        if (!tls->is_finished)
            set_alert(&tls->client, record, content, captured, now);
        if (!tls->is_accepted && tls->broker.alert.frame == 0)
            tls->is_left = true;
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
        if (record.type == KAFKA_TLS_HANDSHAKE)
            tls->has_server_hello = true;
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
        return tls->follows_client && !tls->client.is_lost &&
               !(tls->has_application_data && (tls->is_accepted || tls->broker.is_lost));
    return !tls->broker.is_lost && !tls->is_accepted;
}

/* Adds the segment's bytes to the head of the side's next record. False if a later segment has to complete it. */
static bool
collect_head(kafka_tls_side *side, const kafka_tcp_segment *segment)
{
    uint32_t at = side->next_record + side->head_length - segment->sequence;

    while (at < segment->captured && side->head_length < sizeof side->head)
        side->head[side->head_length++] = segment->payload[at++];
    return at < segment->length || at > INT32_MAX ||
           side->head_length >= (side->head[0] == KAFKA_TLS_ALERT ? PLAIN_ALERT : KAFKA_TLS_HEADER_LENGTH + 1);
}

static void
read_records(kafka_tls_state *tls, const kafka_tcp_segment *segment, bool is_from_client, kafka_moment now)
{
    kafka_tls_side *side = is_from_client ? &tls->client : &tls->broker;
    const uint8_t *content = side->head + KAFKA_TLS_HEADER_LENGTH;

    while (is_followed(tls, is_from_client) && collect_head(side, segment)) {
        kafka_tls_record record = record_in(side->head, side->head_length);
        uint32_t captured = side->head_length - KAFKA_TLS_HEADER_LENGTH;

        side->head_length = 0;
        if (record.type == KAFKA_TLS_NO_RECORD)
            side->is_lost = true;
        else if (is_from_client)
            read_client_record(tls, record, content, captured, now);
        else
            read_broker_record(tls, record, content, captured, now);
        side->next_record += record.length;
    }
}

void
kafka_begin_tls_handshake(kafka_tls_state *tls, uint32_t hello_end)
{
    if (tls->follows_client)
        return;
    tls->is_used = tls->follows_client = true;
    tls->begins_with_size = false; /* A later segment of the ClientHello may have come first. */
    tls->client.next_record = hello_end;
}

/* An orderly close after a request shows that the handshake has succeeded, even without a session ticket. */
void
kafka_set_broker_alert(kafka_tls_state *tls, int code, bool has_request)
{
    if (code == KAFKA_ALERT_CLOSE_NOTIFY || code == KAFKA_ALERT_USER_CANCELED) {
        if (has_request)
            tls->is_accepted = true;
    } else if (code >= 0) {
        tls->broker.has_code = true;
        tls->broker.alert_code = (int16_t)code;
    }
}

void
kafka_update_tls_state(kafka_tls_state *tls, const kafka_tcp_segment *segment, bool is_from_client, bool is_first,
                       kafka_moment now)
{
    const uint8_t *bytes = segment->payload;
    kafka_tls_type type = record_in(bytes, segment->captured).type;

    if (is_first && is_from_client) {
        tls->begins_with_size = segment->captured > 1 && bytes[0] == 0 && bytes[1] == 0;
    } else if (is_first) {
        tls->has_server_hello = type == KAFKA_TLS_HANDSHAKE;
        tls->broker.next_record = segment->sequence;
    }
    read_records(tls, segment, is_from_client, now);
    if (type == KAFKA_TLS_APPLICATION_DATA && !tls->begins_with_size)
        tls->is_used = true;
}
