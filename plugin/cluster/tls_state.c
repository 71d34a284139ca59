/* tls_state.c
 * What the record headers of a connection show about TLS, without any keys
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tls_state.h"

/* RFC 8446, 5.1. As the size of a Kafka message, a record header would be above 300 MB. */
#define HEADER_LENGTH      5
#define CHANGE_CIPHER_SPEC 20
#define ALERT              21
#define HANDSHAKE          22
#define APPLICATION_DATA   23
#define CLIENT_HELLO       1
#define MAX_RECORD_LENGTH  (16384 + 2048)

#define ENCRYPTED_ALERT 19 /* bytes in TLS 1.3; a Finished message has at least 53 */
#define JAVA_PADDING    16

static bool
is_record(const uint8_t *bytes, uint32_t length)
{
    return length > HEADER_LENGTH && bytes[0] >= CHANGE_CIPHER_SPEC && bytes[0] <= APPLICATION_DATA && bytes[1] == 3 &&
           bytes[2] <= 4 && pntoh16(bytes + 3) <= MAX_RECORD_LENGTH;
}

static bool
is_alert(const uint8_t *record)
{
    uint16_t length = pntoh16(record + 3);

    return record[0] == ALERT ||
           (record[0] == APPLICATION_DATA && (length == ENCRYPTED_ALERT || length == ENCRYPTED_ALERT + JAVA_PADDING));
}

bool
kafka_is_tls_alert(const kafka_tcp_segment *segment)
{
    return is_record(segment->payload, segment->captured) && is_alert(segment->payload);
}

static void
read_client_record(kafka_tls_state *tls, const uint8_t *record, uint32_t captured, kafka_moment now)
{
    if (is_alert(record)) {
        if (tls->is_finished || tls->client_alert.frame != 0)
            return;
        tls->client_alert = now;
        tls->client_alert_code =
            record[0] == ALERT && captured > HEADER_LENGTH + 1 ? record[HEADER_LENGTH + 1] : KAFKA_ABSENT;
    } else if (record[0] == CHANGE_CIPHER_SPEC) {
        tls->has_changed_cipher = true;
    } else if (record[0] == APPLICATION_DATA || (tls->has_changed_cipher && record[HEADER_LENGTH] != CLIENT_HELLO)) {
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
        tls->is_lost = at >= segment->captured || !is_record(segment->payload + at, segment->captured - at);
        if (!tls->is_lost) {
            read_client_record(tls, segment->payload + at, segment->captured - at, now);
            tls->next_record += HEADER_LENGTH + pntoh16(segment->payload + at + 3);
        }
    }
}

void
kafka_update_tls_state(kafka_tls_state *tls, const kafka_tcp_segment *segment, bool is_from_client, bool is_first,
                       kafka_moment now)
{
    const uint8_t *bytes = segment->payload;
    uint8_t type = is_record(bytes, segment->captured) ? bytes[0] : 0;

    if (is_first && is_from_client) {
        tls->begins_with_size = segment->captured > 1 && bytes[0] == 0 && bytes[1] == 0;
        tls->has_client_hello = type == HANDSHAKE && bytes[HEADER_LENGTH] == CLIENT_HELLO;
        tls->next_record = segment->sequence;
    } else if (is_first) {
        tls->has_server_hello = type == HANDSHAKE;
        if (type == ALERT)
            tls->broker_alert = now;
    }
    tls->is_used |= tls->has_client_hello || (type == APPLICATION_DATA && !tls->begins_with_size);
    if (is_from_client && tls->has_client_hello)
        read_client_records(tls, segment, now);
}
