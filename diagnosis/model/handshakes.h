/* handshakes.h
 * The plaintext part of a connection's TLS handshake
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_HANDSHAKES_H
#define KAFKA_DIAGNOSIS_MODEL_HANDSHAKES_H

#include "cluster/connections.h"
#include "wireshark/tls_record.h"

typedef enum {
    KAFKA_HANDSHAKE_UNKNOWN, /* there is none, or the capture does not show its end */
    KAFKA_HANDSHAKE_SUCCEEDED,
    KAFKA_HANDSHAKE_IGNORED,  /* the broker has closed after the ClientHello, without sending a byte */
    KAFKA_HANDSHAKE_REFUSED,  /* by a readable alert of the broker */
    KAFKA_HANDSHAKE_DROPPED,  /* the broker has answered the hello, and later closed or sent an encrypted alert */
    KAFKA_HANDSHAKE_REJECTED, /* by an alert of the client */
    KAFKA_HANDSHAKE_ABANDONED /* the client has closed after the broker's hello, without an error or a request */
} kafka_handshake_end;

/** What a side has sent as its certificate. TLS 1.3 shows nothing of it. */
typedef struct {
    bool is_empty; /* the list has no certificate */
    bool has_validity;
    int64_t not_before, not_after; /* seconds since 1970 */
    const char *names;             /* whom it is for, as a list for sentences; NULL: unknown */
} kafka_presented;

/** The content of a handshake that has not succeeded. Members are zero if unknown. Strings last with the capture. */
typedef struct {
    const char *server_name;  /* from SNI */
    const char *missing_name; /* the host that the client has asked for, if the broker's certificate is not for it */
    uint16_t offered_version, version;
    bool has_certificate_request;
    kafka_presented of_client, of_broker;
} kafka_handshake;

/**
 * Applies a segment, after conversation/sequence.h has. The name in SNI becomes the dialed endpoint, and another
 * protocol in ALPN makes the connection foreign.
 */
void kafka_update_handshake(packet_info *pinfo, kafka_direction *direction, const kafka_tcp_segment *segment);

/** What has become of the handshake of a connection that has ended. */
kafka_handshake_end kafka_end_of_handshake(const kafka_connection *connection);

/** The variant of a finding about requests that a client has sent before the broker's refusal of TLS reached it. */
extern const char kafka_before_refusal[];

kafka_handshake kafka_handshake_of(const kafka_connection *connection);

/** The name of an alert in the RFCs, or its number; valid until the end of the capture. */
const char *kafka_alert_name(int16_t code);

/** Does the alert say that the peer's certificate is not accepted? */
static inline bool
kafka_is_certificate_alert(int16_t code)
{
    /* OpenSSL sends decrypt_error if a trusted CA has the issuer's name, but another key. */
    return (code >= KAFKA_ALERT_BAD_CERTIFICATE && code <= KAFKA_ALERT_CERTIFICATE_UNKNOWN) ||
           code == KAFKA_ALERT_UNKNOWN_CA || code == KAFKA_ALERT_DECRYPT_ERROR;
}

#endif
