/* tls_state.c
 * What the record headers of a connection show about TLS, without any keys
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tls_state.h"

#include "wireshark/tls_record.h"

#define CLIENT_HELLO    1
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

static void
read_client_record(kafka_tls_state *tls, kafka_tls_record record, const uint8_t *content, uint32_t captured,
                   kafka_moment now)
{
    if (is_alert(record)) {
        if (tls->is_finished || tls->client_alert.frame != 0)
            return;
        tls->client_alert = now;
        tls->client_alert_code = record.type == KAFKA_TLS_ALERT && captured > 1 ? content[1] : -1;
    } else if (record.type == KAFKA_TLS_CHANGE_CIPHER_SPEC) {
        tls->has_changed_cipher = true;
    } else if (record.type == KAFKA_TLS_APPLICATION_DATA || (tls->has_changed_cipher && content[0] != CLIENT_HELLO)) {
        tls->has_application_data = tls->is_finished;
        tls->is_finished = true;
    }
}

static void
read_client_records(kafka_tls_state *tls, const kafka_tcp_segment *segment, kafka_moment now)
{
    while (!tls->has_application_data && !tls->is_lost) {
        uint32_t at = tls->next_record - segment->sequence;
        if (at >= segment->length && at <= INT32_MAX)
            return;

        kafka_tls_record record = record_at(segment, at);
        tls->is_lost = record.type == KAFKA_TLS_NO_RECORD;
        if (!tls->is_lost) {
            at += KAFKA_TLS_HEADER_LENGTH;
            read_client_record(tls, record, segment->payload + at, segment->captured - at, now);
            tls->next_record += record.length;
        }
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
        tls->has_client_hello = type == KAFKA_TLS_HANDSHAKE && bytes[KAFKA_TLS_HEADER_LENGTH] == CLIENT_HELLO;
        tls->next_record = segment->sequence;
    } else if (is_first) {
        tls->has_server_hello = type == KAFKA_TLS_HANDSHAKE;
        if (type == KAFKA_TLS_ALERT)
            tls->broker_alert = now;
    }
    tls->is_used |= tls->has_client_hello || (type == KAFKA_TLS_APPLICATION_DATA && !tls->begins_with_size);
    if (is_from_client && tls->has_client_hello)
        read_client_records(tls, segment, now);
}
