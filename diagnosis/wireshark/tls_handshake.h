/* tls_handshake.h
 * What Wireshark's TLS dissector decodes in the plaintext part of a handshake
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_WIRESHARK_TLS_HANDSHAKE_H
#define KAFKA_DIAGNOSIS_WIRESHARK_TLS_HANDSHAKE_H

#include <epan/packet.h>
#include <stdint.h>

#include "certificate.h"

/**
 * What one side has sent. Versions are as on the wire (0x0303 is TLS 1.2), and 0 if unknown. Strings and arrays are in
 * pinfo->pool. TLS 1.3 encrypts everything after the hellos.
 */
typedef struct {
    const char *server_name;  /* in lower case, escaped and bounded; NULL if there is none */
    uint16_t offered_version; /* the highest; 0: no ClientHello has been read */

    bool has_server_hello; /* or a HelloRetryRequest */
    uint16_t version;      /* the selected one */
    bool has_certificate_request;

    bool has_certificate_message;
    unsigned certificate_count;    /* 0 only if the list is empty; decoding may end at a malformed certificate */
    kafka_certificate certificate; /* the first, which is the sender's own */
} kafka_tls_handshake;

/** To be called once, when the protocol is registered. */
void kafka_register_tls_handshake(void);

/**
 * Reads the bytes that one side of a connection has sent, from its first record and without a gap. Skips alerts, and
 * stops at ChangeCipherSpec, application data or anything that is no record. The bytes need not belong to the current
 * frame. Calls are independent. An incomplete message is not read.
 */
kafka_tls_handshake kafka_read_tls_handshake(packet_info *pinfo, const uint8_t *records, uint32_t length);

#endif
