/* tls_state.h
 * What the record headers of a connection show about TLS, without any keys
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_TLS_STATE_H
#define KAFKA_CONVERSATION_TLS_STATE_H

#include "state/clock.h"
#include "wireshark/tcp_segment.h"

/** Initially zero. Wireshark's TLS dissector offers these facts only in its tree. */
typedef struct {
    bool is_used;
    bool begins_with_size; /* the client's first bytes are the size of a plaintext request */
    bool has_client_hello;
    bool has_server_hello;
    bool has_changed_cipher;
    bool is_finished;          /* the client has sent its part of the handshake */
    bool has_application_data; /* the client has sent more */
    bool is_lost;              /* a record header of the client's handshake was not captured */
    int16_t client_alert_code; /* -1: encrypted */
    uint32_t next_record;      /* sequence number of the client's next record */
    kafka_moment client_alert; /* sent instead of finishing */
    kafka_moment broker_alert; /* the broker's very first bytes */
} kafka_tls_state;

/** Does the segment begin with an alert, or with an encrypted record of that size? */
bool kafka_is_tls_alert(const kafka_tcp_segment *segment);

/** Applies a segment with new payload; `is_first` if it is the first such one of its direction. */
void kafka_update_tls_state(kafka_tls_state *tls, const kafka_tcp_segment *segment, bool is_from_client, bool is_first,
                            kafka_moment now);

#endif
