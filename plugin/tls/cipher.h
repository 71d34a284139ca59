/* cipher.h
 * Decrypts a single record with AES-GCM or ChaCha20-Poly1305, or computes its number
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_CIPHER_H
#define KAFKA_TLS_CIPHER_H

#include "keys.h"
#include "piece.h"

#define KAFKA_TLS_TAG_LENGTH 16

/** The offset of the ciphertext in a record. In TLS 1.2 with GCM, a part of the nonce follows the header. */
uint32_t kafka_ciphertext_offset(const kafka_tls_key *key);

/** That part of the nonce, which most senders count up. The record must be whole, and long enough for a tag. */
uint64_t kafka_explicit_nonce(const kafka_tls_piece *record);

/**
 * Decrypts a record into `text`, which has room for KAFKA_TLS_MAX_LENGTH bytes. Returns false if its tag is wrong. If
 * its end is missing, this decrypts what is captured, and cannot tell whether the key and the number are right.
 */
bool kafka_decrypt_record(const kafka_tls_key *key, uint64_t number, const kafka_tls_piece *record, uint8_t *text);

/** For TLS 1.3 with AES-GCM: computes the number of a whole record. Returns false if this is not its key. */
bool kafka_compute_record_number(const kafka_tls_key *key, const kafka_tls_piece *record, uint64_t *number);

#endif
