/* record_times.c
 * The timestamps of the records within a batch
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "record_times.h"

#include <wsutil/pint.h>

#include "compression/decompress.h"
#include "wireshark/compat.h"

#define MAX_BYTES        (100 << 20) /* of a batch, and of its decompressed records */
#define MAX_VARLONG_BITS 64

/* The bits of the attributes */
#define CODEC           7
#define LOG_APPEND_TIME 8

/* Positions in a batch of format 2 */
#define BATCH_LOW_ATTRIBUTES 22
#define BATCH_BASE_TIME      27

/* Positions in a message of format 1 */
#define MESSAGE_LENGTH     8
#define MESSAGE_ATTRIBUTES 17
#define MESSAGE_TIME       18
#define MESSAGE_KEY        26

typedef struct {
    const uint8_t *data;
    size_t length;
} span;

typedef struct {
    int64_t from_ms, until_ms;
} time_range;

static bool
is_within(time_range range, int64_t time_ms)
{
    return time_ms >= range.from_ms && time_ms <= range.until_ms;
}

/* Takes `length` bytes from the front of `rest`. Returns false if there are fewer. */
static bool
take(span *rest, uint64_t length, span *taken)
{
    if (length > rest->length)
        return false;
    *taken = (span){ rest->data, (size_t)length };
    rest->data += length;
    rest->length -= (size_t)length;
    return true;
}

/* Takes a zigzag varint. */
static bool
take_varlong(span *rest, int64_t *number)
{
    uint64_t bits = 0;
    span byte;

    for (unsigned shift = 0; shift < MAX_VARLONG_BITS && take(rest, 1, &byte); shift += 7) {
        bits |= (uint64_t)(*byte.data & 0x7f) << shift;
        if (*byte.data < 0x80) {
            *number = (int64_t)(bits >> 1) ^ -(int64_t)(bits & 1);
            return true;
        }
    }
    return false;
}

/* Takes the key or the value of a message. A null one is empty. */
static bool
take_bytes(span *rest, span *bytes)
{
    span length;

    return take(rest, sizeof(int32_t), &length) && take(rest, (uint64_t)MAX((int32_t)pntoh32(length.data), 0), bytes);
}

/* A record begins with its length, a byte of attributes, and the difference of its time from `base_ms`. */
static bool
search_records(span rest, uint64_t base_ms, time_range range)
{
    int64_t length, delta_ms;
    span record, attributes;

    while (take_varlong(&rest, &length) && take(&rest, (uint64_t)length, &record) && take(&record, 1, &attributes) &&
           take_varlong(&record, &delta_ms))
        if (is_within(range, (int64_t)(base_ms + (uint64_t)delta_ms)))
            return true;
    return false;
}

static bool
search_messages(span rest, time_range range)
{
    span message;

    while (rest.length >= MESSAGE_KEY) {
        if (rest.data[BATCH_MAGIC] == 1 && is_within(range, (int64_t)pntoh64(rest.data + MESSAGE_TIME)))
            return true;
        if (!take(&rest, BATCH_OVERHEAD + (uint64_t)pntoh32(rest.data + MESSAGE_LENGTH), &message))
            break;
    }
    return false;
}

static bool
search_batch(span rest, const batch *b, time_range range)
{
    span header, key, content;

    if (!take(&rest, b->is_set ? MESSAGE_KEY : BATCH_HEADER, &header))
        return false;

    uint8_t attributes = header.data[b->is_set ? MESSAGE_ATTRIBUTES : BATCH_LOW_ATTRIBUTES];
    if (attributes & LOG_APPEND_TIME) /* The broker's time replaces those of the records. */
        return is_within(range, b->time_ms);
    content = rest;
    if (b->is_set && !(take_bytes(&rest, &key) && take_bytes(&rest, &content)))
        return false;

    kafka_decompressed plain = { 0 };
    kafka_codec_result result = KAFKA_DECOMPRESSED;
    if (attributes & CODEC) {
        result = kafka_decompress((kafka_codec)(attributes & CODEC), content.data, content.length, MAX_BYTES, &plain);
        content = (span){ plain.data, plain.length };
    }

    bool is_found = b->is_set ? search_messages(content, range)
                              : search_records(content, pntoh64(header.data + BATCH_BASE_TIME), range);
    g_free(plain.data);
    return is_found || result == KAFKA_TOO_LARGE;
}

bool
record_times_reach(segment *s, const batch *b, int64_t from_ms, int64_t until_ms)
{
    const time_range range = { from_ms, until_ms };

    if (b->magic == 0 || (b->magic == 1 && !b->is_set)) /* There is at most one time, and the header has it. */
        return is_within(range, b->time_ms);
    if (b->there > MAX_BYTES)
        return true;

    g_autofree uint8_t *bytes = g_malloc(b->there);
    return !segment_read(s, b->position, bytes, b->there) || search_batch((span){ bytes, b->there }, b, range);
}
