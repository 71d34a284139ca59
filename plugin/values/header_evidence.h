/* header_evidence.h
 * Whether the header of a key or value is credible, although no schema decodes its data
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_HEADER_EVIDENCE_H
#define KAFKA_VALUES_HEADER_EVIDENCE_H

#include "header.h"

/**
 * Returns whether the user should be told that the header's schema is missing or does not fit. Much other binary data
 * also begins with a zero byte, so the result is false if the bytes have another likely meaning.
 */
bool kafka_is_credible_header(const kafka_reader *r, const kafka_schema_header *header,
                              const kafka_record_part_of *part);

/**
 * Returns whether a key begins like those of __consumer_offsets: with its type in two bytes, and the group as a string.
 * The values of such records begin with their version, and version 0 may look like a header with a schema ID.
 */
bool kafka_is_like_internal_key(const uint8_t *bytes, uint32_t length);

/**
 * Returns the schema's name in packet scope. For an ID, a GUID and "content-ID", it is that of the file in a folder.
 * The other forms are "hash-DIGITS" and "fingerprint-DIGITS".
 */
const char *kafka_name_missing_schema(wmem_allocator_t *pool, const kafka_schema_header *header);

#endif
