/* ciphertext.h
 * TLS that is not decrypted
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_CIPHERTEXT_H
#define KAFKA_STREAM_CIPHERTEXT_H

#include "conversation/connection.h"

/** Both directions of the connection carry TLS. */
void kafka_set_encrypted(kafka_direction *direction);

/** Accounts for new bytes of a direction that carries TLS, after Wireshark's TLS dissector has had them. */
void kafka_count_ciphertext(kafka_direction *direction, packet_info *pinfo, const uint8_t *data, uint32_t captured,
                            uint32_t length);

/** TLS has delivered plaintext, and will hold back the next `awaited` bytes for reassembly. */
void kafka_count_plaintext(kafka_direction *direction, const packet_info *pinfo, uint32_t awaited);

/**
 * Looks for a chain of TLS records in a segment of a connection that has shown no Kafka message yet. Wireshark's TLS
 * dissector takes over only at a segment that begins with a record, which a busy connection may never have.
 */
void kafka_probe_ciphertext(kafka_direction *direction, const packet_info *pinfo, uint32_t sequence,
                            const uint8_t *data, uint32_t captured);

/** Is the connection known to carry TLS? */
bool kafka_is_encrypted(const kafka_direction *direction);

/** Are the bytes distributed evenly, as encrypted or compressed ones are? False if they are too few to tell. */
bool kafka_looks_random(tvbuff_t *tvb);

/** The last frame in which TLS has decrypted bytes of the direction, or 0. */
uint32_t kafka_last_plaintext(const kafka_direction *direction);

#endif
