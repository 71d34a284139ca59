/* record_rules.c
 * Checks the content of a batch or message: its CRC, its compression and its records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "batch_check.h"

#include "compression/budget.h"
#include "compression/signatures.h"
#include "messages.h"
#include "records/record_batch.h"
#include "types/lengths.h"

#define INT32_SIZE         4
#define LZ4_FIRST_BYTE     0x04
#define LZ4_FLAGS_OFFSET   4
#define LZ4_IS_INDEPENDENT 0x20

/* The compressed bytes of a batch or message. */
typedef struct {
    uint32_t at; /* in the batch */
    uint32_t length;
} payload;

/* False if a fetched batch is damaged: then nobody is to blame for its content. */
static bool
check_crc(kafka_batch_check *c)
{
    bool is_batch = c->batch.magic == KAFKA_BATCH_FORMAT;
    uint32_t at = is_batch ? KAFKA_BATCH_CRC_OFFSET : KAFKA_BATCH_OVERHEAD, stored = c->batch.crc;
    const uint8_t *covered = c->bytes + at + sizeof stored;
    unsigned length = c->batch.length - at - (unsigned)sizeof stored;
    uint32_t right = is_batch ? kafka_crc32c(covered, length) : kafka_crc32(covered, length);

    if (stored == right)
        return true;
    if (stored == (is_batch ? kafka_crc32(covered, length) : kafka_crc32c(covered, length))) {
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_CRC, at, "the CRC is a %s",
                              is_batch ? "CRC-32 instead of a CRC-32C" : "CRC-32C instead of a CRC-32");
        return true;
    }
    KAFKA_BATCH_VIOLATION(c, c->m->is_request ? KAFKA_RULE_CRC : KAFKA_RULE_DAMAGE, at,
                          "the CRC is 0x%08x instead of 0x%08x", stored, right);
    return c->m->is_request;
}

/* --------------------------------------------------------------------------------------------------------- format 2 */

static void
keep_offset_delta(kafka_reader *r, proto_tree *tree _U_, kafka_role role, const kafka_value *value)
{
    if (role == KAFKA_RECORD_OFFSET_DELTA)
        *(kafka_value *)r->context = *value;
}

/* False unless the fields of the record fill its length. */
static bool
read_record(kafka_reader *r)
{
    uint32_t end = r->end, raw, prefix;

    if (!peek_uvarint(r, NULL, 0, &raw, &prefix) || zigzag(raw) < 0 || (uint32_t)zigzag(raw) > left(r) - prefix)
        return false;
    r->end = r->offset + prefix + (uint32_t)zigzag(raw);
    kafka_read_fields(r, NULL, &kafka_batch_record);
    if (r->failure != KAFKA_FINE || left(r) > 0)
        return false;
    r->end = end;
    return true;
}

/* Compaction leaves gaps in the offset deltas of a fetched batch. */
static void
check_records(kafka_batch_check *c, const uint8_t *records, uint32_t length)
{
    tvbuff_t *tvb = tvb_new_real_data(records, length, (int)length);
    int32_t declared = c->batch.declared_records, last = c->batch.last_offset_delta;
    int32_t count = 0;
    uint32_t scale = !c->batch.is_compressed; /* decompressed bytes have no offset in the message */
    kafka_value delta = { .number = -1 };
    kafka_reader r;

    kafka_reader_init(&r, tvb, c->m->reader.pinfo);
    kafka_tell_roles(&r, keep_offset_delta, &delta);
    r.quiet = r.is_stored = true;
    r.version = KAFKA_BATCH_FORMAT;
    for (; left(&r) > 0; count++) {
        int64_t previous = delta.number;
        uint32_t start = r.offset;
        if (!read_record(&r)) {
            KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_RECORD_FORMAT, KAFKA_RECORDS_OFFSET + scale * start,
                                  "record %d has an invalid length or field", count);
            count = declared;
            break;
        }
        uint32_t at = KAFKA_RECORDS_OFFSET + scale * delta.offset;
        bool is_next_in_request = c->m->is_request && delta.number == count;
        if (count > 0 && delta.number <= previous)
            KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_OFFSET_DELTAS, at,
                                  "the offsetDelta of record %d is %" PRId64 " after %" PRId64, count, delta.number,
                                  previous);
        else if (delta.number < 0 || (delta.number > last && !is_next_in_request))
            KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_OFFSET_DELTAS, at,
                                  "the offsetDelta of record %d is %" PRId64 ", outside of 0 to %d", count,
                                  delta.number, last);
    }
    if (count != declared)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_RECORD_FORMAT, KAFKA_BATCH_COUNT_OFFSET,
                              "a batch declares %d records and contains %d", declared, count);
    tvb_free(tvb);
}

/* ------------------------------------------------------------------------------------------------- formats 0 and 1 */

/* Moves `at` past a key or value, which any negative length makes null. False if it does not end within the message. */
static bool
skip_bytes(const uint8_t *message, uint32_t length, uint32_t *at)
{
    if (*at > length || length - *at < INT32_SIZE)
        return false;

    uint32_t size = (uint32_t)MAX((int32_t)pntoh32(message + *at), 0);
    *at += INT32_SIZE;
    if (size > length - *at)
        return false;
    *at += size;
    return true;
}

/* False unless the key and the value are within the message. Kafka ignores any bytes after them. */
static bool
find_value(const uint8_t *message, uint32_t length, payload *value)
{
    uint32_t at = KAFKA_MESSAGE_KEY_OFFSET(message[KAFKA_MAGIC_OFFSET]);

    if (!skip_bytes(message, length, &at))
        return false;
    value->at = at + INT32_SIZE;
    if (!skip_bytes(message, length, &at))
        return false;
    value->length = at - value->at;
    return true;
}

/* A broker converts a produced message to a newer format, which has no other negative timestamp. */
static bool
has_invalid_timestamp(const kafka_batch_check *c, const uint8_t *message)
{
    return c->m->is_request && message[KAFKA_MAGIC_OFFSET] == 1 &&
           (int64_t)pntoh64(message + KAFKA_MESSAGE_KEY_OFFSET(0)) < KAFKA_NO_TIMESTAMP;
}

/* Returns what is wrong with a message inside a compressed one, or NULL. Only a broker compares their formats. */
static const char *
fault_of_wrapped(const kafka_batch_check *c, const uint8_t *message, uint32_t length)
{
    uint32_t covered = KAFKA_MAGIC_OFFSET;
    uint8_t magic = message[KAFKA_MAGIC_OFFSET];
    payload value;

    if (kafka_check_crc && pntoh32(message + KAFKA_BATCH_OVERHEAD) != kafka_crc32(message + covered, length - covered))
        return "has a wrong CRC";
    if (magic >= KAFKA_BATCH_FORMAT || (c->m->is_request && magic != (uint8_t)c->batch.magic))
        return "has another format than its wrapper";
    if (message[KAFKA_MESSAGE_CODEC_OFFSET] & KAFKA_CODEC_MASK)
        return "is compressed a second time";
    if (!find_value(message, length, &value))
        return "has an invalid length of its key or value";
    return has_invalid_timestamp(c, message) ? "has a timestamp below -1" : NULL;
}

/* In format 1, the offsets inside are relative, and the wrapper has that of the last message, or 0 (KIP-31). */
static void
check_wrapped_messages(kafka_batch_check *c, uint32_t at, const uint8_t *set, uint32_t rest)
{
    int64_t last_offset = 0;
    unsigned count = 0;

    do {
        int32_t size = rest >= KAFKA_BATCH_OVERHEAD ? (int32_t)pntoh32(set + KAFKA_BATCH_LENGTH_OFFSET) : 0;
        uint32_t length = KAFKA_BATCH_OVERHEAD + (uint32_t)size;
        bool is_whole = size >= KAFKA_MESSAGE_MIN_LENGTH && length <= rest;
        const char *fault = is_whole ? fault_of_wrapped(c, set, length) : "is incomplete, or has an invalid size";
        if (fault) {
            KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_MESSAGE_FORMAT, at, "message %u of a compressed set %s", count, fault);
            return;
        }
        last_offset = (int64_t)pntoh64(set);
        set += length;
        rest -= length;
        count++;
    } while (rest > 0);
    if (c->batch.magic == 1 && c->batch.base_offset != 0 && c->batch.base_offset < last_offset)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_MESSAGE_FORMAT, 0,
                              "a compressed message has the offset %" PRId64 ", but the last one in it has %" PRId64,
                              c->batch.base_offset, last_offset);
}

/* ------------------------------------------------------------------------------------------------------ compression */

/* Reports data that has the signature of another codec than the attributes name, and returns whether it has. */
static bool
report_other_codec(kafka_batch_check *c, payload packed)
{
    const char *actual = kafka_other_signature((kafka_codec)c->batch.codec, c->bytes + packed.at, packed.length);
    bool is_batch = c->batch.magic == KAFKA_BATCH_FORMAT;

    if (actual)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_COMPRESSION,
                              is_batch ? KAFKA_BATCH_CODEC_OFFSET : KAFKA_MESSAGE_CODEC_OFFSET,
                              "the records have the signature of %s data, but the attributes name the codec %s", actual,
                              kafka_codec_name(c->batch.codec));
    return actual != NULL;
}

static void
check_decompressed(kafka_batch_check *c, payload packed, const kafka_decompressed *made)
{
    if (c->batch.magic == KAFKA_BATCH_FORMAT)
        check_records(c, made->data, (uint32_t)made->length);
    else
        check_wrapped_messages(c, packed.at, made->data, (uint32_t)made->length);
}

/* Kafka reads only the first frame, which is whole. In format 0, it ignores the checksum of its header (KIP-57). */
static void
check_lz4(kafka_batch_check *c, payload packed, const kafka_decompressed *made, kafka_codec_result result)
{
    const uint8_t *data = c->bytes + packed.at;

    if (data[0] != LZ4_FIRST_BYTE) {
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_LZ4_FRAME, packed.at, "the %s data begins with a skippable frame", "LZ4");
        return;
    }
    if (c->batch.magic > 0 && !kafka_is_lz4_header(data, packed.length))
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_COMPRESSION, packed.at, "the header of the %s frame has a wrong checksum",
                              "LZ4");
    if (!(data[LZ4_FLAGS_OFFSET] & LZ4_IS_INDEPENDENT))
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_LZ4_FRAME, packed.at + LZ4_FLAGS_OFFSET, "the %s frame has linked blocks",
                              "LZ4");
    if (made->length > made->first_frame) {
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_LZ4_FRAME, packed.at, "the records continue in a second %s frame", "LZ4");
        return;
    }
    if (result == KAFKA_CORRUPT)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_AFTER_LZ4, packed.at + packed.length - 1, "other bytes follow the %s frame",
                              "LZ4");
    check_decompressed(c, packed, made);
}

static void
check_compressed(kafka_batch_check *c, payload packed)
{
    kafka_decompressed made = { 0 };
    kafka_codec_result result = KAFKA_TOO_LARGE;

    if (kafka_decompress_records && c->allowance > 0)
        result =
            kafka_decompress((kafka_codec)c->batch.codec, c->bytes + packed.at, packed.length, c->allowance, &made);
    c->allowance -= made.length;
    c->cost += made.length;
    if (made.odd_framing && result != KAFKA_CORRUPT)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_COMPRESSION, packed.at, "the %s data has %s",
                              kafka_codec_name(c->batch.codec), made.odd_framing);
    if (made.first_frame > 0)
        check_lz4(c, packed, &made, result);
    else if (result == KAFKA_DECOMPRESSED)
        check_decompressed(c, packed, &made);
    else if (result == KAFKA_CORRUPT && !report_other_codec(c, packed))
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_COMPRESSION, packed.at, "the records are not valid %s data",
                              kafka_codec_name(c->batch.codec));
    if (result == KAFKA_TOO_LARGE)
        c->is_partial = true;
    g_free(made.data);
}

/* ------------------------------------------------------------------------------------------------------------------ */

static void
check_message(kafka_batch_check *c)
{
    payload value;

    if (!find_value(c->bytes, c->batch.length, &value))
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_MESSAGE_FORMAT, KAFKA_BATCH_LENGTH_OFFSET,
                              "the key or the value of a message extends beyond its size of %u bytes",
                              c->batch.length - KAFKA_BATCH_OVERHEAD);
    else if (c->batch.is_compressed)
        check_compressed(c, value);
    else if (has_invalid_timestamp(c, c->bytes))
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_MESSAGE_FORMAT, KAFKA_MESSAGE_KEY_OFFSET(0),
                              "a message has the timestamp %" PRId64, c->batch.first_timestamp);
}

/* No valid record begins like compressed data, so the signature of a codec decides. */
static void
check_batch(kafka_batch_check *c)
{
    payload records = { KAFKA_RECORDS_OFFSET, c->batch.length - KAFKA_RECORDS_OFFSET };
    bool may_be_odd = kafka_may_have_odd_framing((kafka_codec)c->batch.codec, c->bytes + records.at, records.length);

    /* A sample must cost the same whoever has read its records. */
    if (c->is_unlimited && c->batch.offset < c->row->records->sound_end && !may_be_odd)
        return;
    if (c->batch.is_compressed && records.length > 0)
        check_compressed(c, records);
    else if (!report_other_codec(c, records))
        check_records(c, c->bytes + records.at, records.length);
}

void
kafka_check_batch_content(kafka_batch_check *c, uint32_t kept)
{
    if (!c->reads_records || kept < c->batch.length) {
        c->is_partial = true;
        return;
    }
    c->cost += kept;
    if (kafka_check_crc && !check_crc(c))
        return;
    if (!kafka_check_crc)
        c->is_partial = true;
    if (c->batch.magic == KAFKA_BATCH_FORMAT)
        check_batch(c);
    else
        check_message(c);
}
