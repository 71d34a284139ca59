/* tls_sender.h
 * Encrypts what one side of a connection sends
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_FUZZ_TLS_SENDER_H
#define KAFKA_FUZZ_TLS_SENDER_H

#include <glib.h>

#include "tls/keys.h"
#include "wireshark/tls_record.h"

/** The keys are derived by the code under test. tests/tls checks those against a builder of its own. */
typedef struct {
    kafka_tls_secret secret;
    kafka_tls_key key;
    uint64_t number; /* of the next record */
    GByteArray *stream;
} fuzz_tls_sender;

/** Appends a record to the stream. Only TLS 1.3 has padding. */
void fuzz_send_record(fuzz_tls_sender *sender, kafka_tls_type type, const uint8_t *content, uint32_t length,
                      uint32_t padding);

/** Goes on with the key after a KeyUpdate. */
void fuzz_use_next_key(fuzz_tls_sender *sender);

#endif
