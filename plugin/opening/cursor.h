/* cursor.h
 * Reads bytes that may be incomplete, or of another protocol
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OPENING_CURSOR_H
#define KAFKA_OPENING_CURSOR_H

#include <stddef.h>
#include <stdint.h>

typedef enum {
    KAFKA_MATCH,         /* Everything that was read is as expected. */
    KAFKA_PARTIAL_MATCH, /* The bytes have ended, and were as expected until then. */
    KAFKA_MISMATCH
} kafka_match;

/** After the first result other than KAFKA_MATCH, the cursor stays in its place, and all reads return 0 or NULL. */
typedef struct {
    const uint8_t *bytes;
    uint32_t length;
    uint32_t at;
    kafka_match match;
} kafka_cursor;

/** Returns the next `count` bytes, and moves past them. */
static inline const uint8_t *
kafka_take_bytes(kafka_cursor *cursor, uint32_t count)
{
    if (cursor->match == KAFKA_MATCH && count > cursor->length - cursor->at)
        cursor->match = KAFKA_PARTIAL_MATCH;
    if (cursor->match != KAFKA_MATCH)
        return NULL;
    cursor->at += count;
    return cursor->bytes + cursor->at - count;
}

/** Reads an unsigned big-endian number of up to four bytes. */
static inline uint32_t
kafka_take_number(kafka_cursor *cursor, uint32_t size)
{
    const uint8_t *bytes = kafka_take_bytes(cursor, size);
    uint32_t number = 0;

    for (uint32_t i = 0; bytes && i < size; i++)
        number = number << 8 | bytes[i];
    return number;
}

/** Reads a length of `size` bytes, and returns a cursor for the bytes that it announces. */
static inline kafka_cursor
kafka_take_vector(kafka_cursor *cursor, uint32_t size)
{
    uint32_t length = kafka_take_number(cursor, size);
    const uint8_t *bytes = kafka_take_bytes(cursor, length);

    return (kafka_cursor){ bytes, bytes ? length : 0, 0, cursor->match };
}

/** States a condition on what was just read. */
static inline void
kafka_expect(kafka_cursor *cursor, bool holds)
{
    if (!holds && cursor->match == KAFKA_MATCH)
        cursor->match = KAFKA_MISMATCH;
}

/** Is there another byte to read? */
static inline bool
kafka_has_more(const kafka_cursor *cursor)
{
    return cursor->match == KAFKA_MATCH && cursor->at < cursor->length;
}

#endif
