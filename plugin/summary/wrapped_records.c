/* wrapped_records.c
 * Counts the records in compressed messages of the formats whose headers have no count
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "wrapped_records.h"

#include <wsutil/pint.h>

#include "compression/budget.h"
#include "records/common.h"
#include "records/legacy_layout.h"
#include "types/omissions.h"
#include "wireshark/log_once.h"

#define INT32_SIZE 4

typedef struct {
    const uint8_t *bytes;
    uint32_t length;
} byte_range;

struct kafka_wrapper_bytes {
    struct kafka_wrapper_bytes *next;
    byte_range message; /* It is empty if some of its bytes are missing. */
    bool is_legacy;
};

typedef struct {
    packet_info *pinfo;
    bool is_legacy;
    bool is_partial;
    int64_t records;
} counter;

void
kafka_add_wrapper(kafka_record_counts *records, const kafka_reader *r, uint32_t offset, uint32_t length, bool is_legacy)
{
    struct kafka_wrapper_bytes *wrapper = wmem_new0(r->pinfo->pool, struct kafka_wrapper_bytes);

    if (length <= r->captured - offset && kafka_kept_length(r->tvb, offset, length) == length)
        wrapper->message = (byte_range){ kafka_bytes_at(r, offset, (int)length), length };
    wrapper->is_legacy = is_legacy;
    wrapper->next = records->wrappers;
    records->wrappers = wrapper;
    records->is_count_partial = true;
}

/* Returns the bytes from `offset` on, which are empty if it lies beyond the end. */
static byte_range
bytes_from(byte_range all, size_t offset)
{
    if (offset >= all.length)
        return (byte_range){ NULL, 0 };
    return (byte_range){ all.bytes + offset, (uint32_t)(all.length - offset) };
}

static unsigned
codec_of(const counter *c, byte_range message)
{
    if (c->is_legacy)
        return kafka_legacy_codec(message.bytes, message.length);
    if (message.length > KAFKA_MESSAGE_CODEC_OFFSET)
        return message.bytes[KAFKA_MESSAGE_CODEC_OFFSET] & KAFKA_CODEC_MASK;
    return KAFKA_UNCOMPRESSED;
}

static byte_range
payload_of(const counter *c, byte_range wrapper)
{
    if (c->is_legacy)
        return bytes_from(wrapper, KAFKA_LEGACY_PAYLOAD_OFFSET);
    if (wrapper.length <= KAFKA_MAGIC_OFFSET)
        return (byte_range){ NULL, 0 };

    byte_range key = bytes_from(wrapper, KAFKA_MESSAGE_KEY_OFFSET(wrapper.bytes[KAFKA_MAGIC_OFFSET]));
    if (key.length < INT32_SIZE)
        return (byte_range){ NULL, 0 };

    int32_t key_length = (int32_t)pntoh32(key.bytes);
    byte_range value = bytes_from(key, INT32_SIZE + (size_t)MAX(key_length, 0));
    return bytes_from(value, INT32_SIZE);
}

/* Takes the next message off `set`. Returns false if there is no whole one. */
static bool
take_message(const counter *c, byte_range *set, byte_range *message)
{
    uint32_t prefix = c->is_legacy ? INT32_SIZE : KAFKA_BATCH_OVERHEAD;
    uint32_t smallest = c->is_legacy ? 1 + INT32_SIZE : KAFKA_MESSAGE_MIN_LENGTH;

    if (set->length < prefix)
        return false;

    uint32_t size = pntoh32(set->bytes + prefix - INT32_SIZE);
    if (size < smallest || size > set->length - prefix)
        return false;
    *message = (byte_range){ set->bytes, prefix + size };
    *set = bytes_from(*set, message->length);
    return true;
}

static void
count_wrapper(counter *c, byte_range wrapper, unsigned depth)
{
    byte_range payload = payload_of(c, wrapper);
    unsigned max_depth = c->is_legacy ? KAFKA_LEGACY_MAX_NESTING : 1;
    kafka_decompressed content;

    if (payload.length == 0 || depth == max_depth || !kafka_decompress_records || kafka_headers_only) {
        c->is_partial = true;
        return;
    }

    kafka_codec codec = (kafka_codec)codec_of(c, wrapper);
    kafka_codec_result result = kafka_decompress_to_count(c->pinfo, codec, payload.bytes, payload.length, &content);
    byte_range set = { content.data, (uint32_t)content.length };
    byte_range message;
    while (take_message(c, &set, &message)) {
        if (codec_of(c, message) == KAFKA_UNCOMPRESSED)
            c->records++;
        else
            count_wrapper(c, message, depth + 1);
    }
    if (result != KAFKA_DECOMPRESSED || set.length > 0)
        c->is_partial = true;
    g_free(content.data);
}

static void
warn_of_partial_count(const packet_info *pinfo)
{
    KAFKA_LOG_ONCE(
        "The count of records is too low in frame %u, and possibly in later frames. A compressed message of an old "
        "format can only be counted by decompressing it, but it was skipped, or is incomplete, damaged or too large.",
        pinfo->num);
}

int64_t
kafka_wrapped_records(kafka_record_counts *records, packet_info *pinfo)
{
    for (; records->wrappers; records->wrappers = records->wrappers->next) {
        counter c = { .pinfo = pinfo, .is_legacy = records->wrappers->is_legacy };
        count_wrapper(&c, records->wrappers->message, 0);
        records->wrapped_count += c.records;
        if (c.is_partial)
            warn_of_partial_count(pinfo);
    }
    return records->wrapped_count;
}
