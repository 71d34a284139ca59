/* lengths.h
 * Lengths and varints, before what they announce is taken
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_LENGTHS_H
#define KAFKA_TYPES_LENGTHS_H

#include "reader.h"

/** Shows the length before an array or records as it is on the wire, `prefix` bytes from `start`. */
void kafka_show_length(kafka_reader *r, proto_tree *tree, length_kind kind, uint32_t start, uint32_t prefix,
                       int32_t length);

/** Shows the length before a string or a byte array in the same way. */
void kafka_show_string_length(kafka_reader *r, proto_tree *tree, length_kind kind, uint32_t start, uint32_t prefix,
                              int32_t length);

/* What follows takes nothing yet: it looks at what is at r->offset. False after a failure. */

/**
 * A length that is neither null nor a varint of several bytes, as most are; its parameters are those of
 * kafka_peek_length(). False if it is another one, or not right: then nothing is set.
 */
static inline bool
peek_short_length(const kafka_reader *r, length_kind kind, int32_t *length, uint32_t *prefix)
{
    uint32_t size = kind == LENGTH_INT32 ? 4 : kind == LENGTH_INT16 ? 2 : 1;
    int32_t number;

    if (!kafka_holds(r, size))
        return false;
    if (kind == LENGTH_COMPACT)
        number = (int8_t)r->data[r->offset] - 1;
    else if (kind == LENGTH_VARINT)     /* the lowest bit is the sign */
        number = r->data[r->offset] & 0x81 ? -1 : r->data[r->offset] >> 1;
    else
        number = kind == LENGTH_INT16 ? (int16_t)pntoh16(r->data + r->offset) : (int32_t)pntoh32(r->data + r->offset);
    if (number < 0 || (uint32_t)number > r->end - r->offset - size)
        return false;
    *length = number;
    *prefix = size;
    return true;
}

/** Any other length, for kafka_peek_length(). */
bool kafka_peek_other_length(kafka_reader *r, proto_tree *tree, int hf, length_kind kind, kafka_expert failure,
                             int32_t *length, uint32_t *prefix);

/**
 * The length at r->offset, and how many bytes it has itself. It was checked against what is left of the message behind
 * it; -1 means null.
 */
static inline bool
kafka_peek_length(kafka_reader *r, proto_tree *tree, int hf, length_kind kind, kafka_expert failure, int32_t *length,
                  uint32_t *prefix)
{
    return peek_short_length(r, kind, length, prefix) ||
           kafka_peek_other_length(r, tree, hf, kind, failure, length, prefix);
}

/**
 * The varint at r->offset, not taken yet: its value and how many bytes it has;
 * false after a failure. At most `bits` bits, as Kafka's ByteUtils: an int has 5
 * bytes at the most, a long 10.
 */
bool kafka_peek_varint(kafka_reader *r, proto_tree *tree, int hf, unsigned bits, uint64_t *value, uint32_t *length);

/** How the length of what is no string lies on the wire if the version decides. */
static inline length_kind
usual_length(const kafka_reader *r)
{
    return r->flexible ? LENGTH_COMPACT : LENGTH_INT32;
}

/** The number that a zig-zag varint stands for. */
static inline int32_t
zigzag(uint32_t number)
{
    return (int32_t)(number >> 1) ^ -(int32_t)(number & 1);
}

/** The same of a long. */
static inline int64_t
zigzag_long(uint64_t number)
{
    return (int64_t)(number >> 1) ^ -(int64_t)(number & 1);
}

/** kafka_peek_varint() for an int: most have one byte. */
static inline bool
peek_uvarint(kafka_reader *r, proto_tree *tree, int hf, uint32_t *value, uint32_t *length)
{
    uint64_t number;

    if (G_LIKELY(r->failure == KAFKA_FINE && left(r) > 0)) {
        *value = *kafka_next_bytes(r, 1);
        *length = 1;
        if (*value < 0x80)
            return true;
    }
    if (!kafka_peek_varint(r, tree, hf, 32, &number, length))
        return false;
    *value = (uint32_t)number;
    return true;
}

#endif
