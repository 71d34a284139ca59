/* binary_json.h
 * Converts MessagePack and CBOR (RFC 8949) to JSON
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_EMBEDDED_BINARY_JSON_H
#define KAFKA_EMBEDDED_BINARY_JSON_H

#include <epan/packet.h>

/** What the dissector of this series of Wireshark would make of a valid value. */
typedef struct {
    bool is_misread;   /* it would show another value, or only a part of it */
    uint32_t readable; /* how many of the first bytes it may be given: it would complain about the rest */
} kafka_misreading;

/**
 * Appends the one value that the bytes must be. Binary data is a string in base64, and a map's key that is no string
 * becomes one that holds its JSON. Returns NULL, or a constant text that says what is wrong; the JSON is then unusable.
 *
 * With KAFKA_NEEDS_COMPARABLE_VALUES, both differ from text: the data is {"bytes":"AA=="}, and the key 1 is "(1)".
 */
const char *kafka_append_binary_json(wmem_strbuf_t *json, bool is_cbor, const uint8_t *bytes, uint32_t length,
                                     kafka_misreading *misreading);

/**
 * Appends an IEEE 754 number of 2, 4 or 8 bytes with the fewest digits that identify it, in any locale. NaN and the
 * infinities are strings. Returns the number that was written.
 */
double kafka_append_ieee754(wmem_strbuf_t *json, uint64_t bits, unsigned size);

#endif
