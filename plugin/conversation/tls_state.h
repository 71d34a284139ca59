/* tls_state.h
 * What the record headers of a connection show about TLS, without any keys
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_TLS_STATE_H
#define KAFKA_CONVERSATION_TLS_STATE_H

#include "state/clock.h"
#include "wireshark/tcp_segment.h"

#define KAFKA_ENCRYPTED_ALERT (-1)

/** What one side has sent during the handshake. */
typedef struct {
    kafka_moment alert;   /* with which it has ended the handshake */
    int16_t alert_code;   /* RFC 8446, 6; or KAFKA_ENCRYPTED_ALERT, which may also be a close_notify */
    bool has_code;        /* `alert_code` has been decrypted, which may precede `alert` */
    bool is_lost;         /* a record header was not captured */
    uint32_t next_record; /* sequence number */
    uint8_t head[7];      /* of that record: its header and two more bytes, which may span segments */
    uint8_t head_length;
} kafka_tls_side;

/** Initially zero. Wireshark's TLS dissector offers these facts only in its tree. */
typedef struct {
    bool is_used;
    bool begins_with_size; /* the client's first bytes are the size of a plaintext request */
    bool follows_client;   /* see kafka_begin_tls_handshake() */
    bool has_server_hello;
    bool has_changed_cipher;
    bool is_finished;          /* the client has begun the encrypted part of its handshake */
    bool has_application_data; /* the client has sent more; in TLS 1.3, that may still belong to the handshake */
    bool is_accepted;          /* the broker has then sent something other than an alert */
    bool is_left;              /* before the broker's reaction, the client has sent an alert such as close_notify */
    uint16_t first_encrypted;  /* length of the client's first encrypted record */
    kafka_tls_side client, broker;
} kafka_tls_state;

/** Does the segment begin with an alert, or with an encrypted record of that size? */
bool kafka_is_tls_alert(const kafka_tcp_segment *segment);

/** Follows the client's records from this sequence number on, at which the opening says that its ClientHello ends. */
void kafka_begin_tls_handshake(kafka_tls_state *tls, uint32_t hello_end);

/** Applies the code of the broker's first encrypted alert, or -1. `has_request` if the client has sent a request. */
void kafka_set_broker_alert(kafka_tls_state *tls, int code, bool has_request);

/** Applies a segment with new payload; `is_first` if it is the first such one of its direction. */
void kafka_update_tls_state(kafka_tls_state *tls, const kafka_tcp_segment *segment, bool is_from_client, bool is_first,
                            kafka_moment now);

#endif
