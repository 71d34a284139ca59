/* batch_rules.c
 * Checks produced and fetched batches
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "checks.h"

#include <wsutil/crc32.h>

#include "sampling.h"
#include "compression/budget.h"
#include "messages.h"
#include "records/record_batch.h"
#include "types/lengths.h"
#include "types/omissions.h"
#include "violations.h"

#define FIRST_WITH_BATCHES 3 /* versions of Produce */
#define FIRST_WITH_ZSTD    7
#define RECORDS_OFFSET     (KAFKA_BATCH_OVERHEAD + KAFKA_BATCH_MIN_LENGTH)
#define LZ4_FLAGS_OFFSET   4
#define LZ4_IS_INDEPENDENT 0x20
#define MAX_SAMPLE         ((size_t)4 << 20) /* decompressed bytes of a message, if there is a budget */

typedef struct {
    kafka_dissection *m;
    const kafka_partition_row *row;
    kafka_batch_header batch;
    const uint8_t *bytes; /* of the batch */
    bool reads_records;
    bool is_unlimited; /* not a sample */
    bool is_partial;   /* some records were not checked */
    size_t allowance;  /* bytes that may still be decompressed */
    uint64_t cost;
} check;

/* A violation at an offset in the current batch. */
#define VIOLATION(c, rule, at, format, ...)                                                              \
    KAFKA_VIOLATION((c)->m, rule, (c)->row->topic, (c)->batch.offset + (at), "in partition %d, " format, \
                    (c)->row->partition, __VA_ARGS__)

/* ---------------------------------------------------------------------------------------------------------- records */

/* False if a fetched batch is damaged: then nobody is to blame for its content. */
static bool
check_crc(check *c)
{
    bool is_batch = c->batch.magic == KAFKA_BATCH_FORMAT;
    uint32_t at = is_batch ? KAFKA_BATCH_CRC_OFFSET : KAFKA_BATCH_OVERHEAD, stored = c->batch.crc;
    const uint8_t *covered = c->bytes + at + sizeof stored;
    unsigned length = c->batch.length - at - (unsigned)sizeof stored;
    uint32_t right = is_batch ? kafka_crc32c(covered, length) : crc32_ccitt(covered, length);

    if (stored == right)
        return true;
    if (stored == (is_batch ? crc32_ccitt(covered, length) : kafka_crc32c(covered, length))) {
        VIOLATION(c, KAFKA_RULE_CRC, at, "the CRC is a %s",
                  is_batch ? "CRC-32 instead of a CRC-32C" : "CRC-32C instead of a CRC-32");
        return true;
    }
    VIOLATION(c, c->m->is_request ? KAFKA_RULE_CRC : KAFKA_RULE_DAMAGE, at, "the CRC is 0x%08x instead of 0x%08x",
              stored, right);
    return c->m->is_request;
}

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
check_records(check *c, const uint8_t *records, uint32_t length)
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
            VIOLATION(c, KAFKA_RULE_RECORD_FORMAT, RECORDS_OFFSET + scale * start,
                      "record %d has an invalid length or field", count);
            count = declared;
            break;
        }
        uint32_t at = RECORDS_OFFSET + scale * delta.offset;
        if (count > 0 && delta.number <= previous)
            VIOLATION(c, KAFKA_RULE_OFFSET_DELTAS, at, "the offsetDelta of record %d is %" PRId64 " after %" PRId64,
                      count, delta.number, previous);
        else if (delta.number < 0 || (delta.number > last && !(c->m->is_request && delta.number == count)))
            VIOLATION(c, KAFKA_RULE_OFFSET_DELTAS, at,
                      "the offsetDelta of record %d is %" PRId64 ", outside of 0 to %d", count, delta.number, last);
    }
    if (count != declared)
        VIOLATION(c, KAFKA_RULE_RECORD_FORMAT, KAFKA_BATCH_COUNT_OFFSET, "a batch declares %d records and contains %d",
                  declared, count);
    tvb_free(tvb);
}

/* Kafka reads only the first frame, which is whole. */
static void
check_lz4(check *c, const uint8_t *data, uint32_t length, const kafka_decompressed *made, kafka_codec_result result)
{
    if (!kafka_is_lz4_header(data, length))
        VIOLATION(c, KAFKA_RULE_COMPRESSION, RECORDS_OFFSET, "the header of the %s frame has a wrong checksum", "LZ4");
    if (!(data[LZ4_FLAGS_OFFSET] & LZ4_IS_INDEPENDENT))
        VIOLATION(c, KAFKA_RULE_LZ4_FRAME, RECORDS_OFFSET + LZ4_FLAGS_OFFSET, "the %s frame has linked blocks", "LZ4");
    if (made->length > made->first_frame) {
        VIOLATION(c, KAFKA_RULE_LZ4_FRAME, RECORDS_OFFSET, "the records continue in a second %s frame", "LZ4");
        return;
    }
    if (result == KAFKA_CORRUPT)
        VIOLATION(c, KAFKA_RULE_AFTER_LZ4, c->batch.length - 1, "other bytes follow the %s frame", "LZ4");
    check_records(c, made->data, (uint32_t)made->length);
}

static void
check_compressed_records(check *c, const uint8_t *data, uint32_t length)
{
    kafka_decompressed made = { 0 };
    kafka_codec_result result = kafka_decompress_records && c->allowance > 0
                                    ? kafka_decompress((kafka_codec)c->batch.codec, data, length, c->allowance, &made)
                                    : KAFKA_TOO_LARGE;

    c->allowance -= made.length;
    c->cost += made.length;
    if (made.first_frame > 0)
        check_lz4(c, data, length, &made, result);
    else if (result == KAFKA_DECOMPRESSED)
        check_records(c, made.data, (uint32_t)made.length);
    else if (result == KAFKA_CORRUPT)
        VIOLATION(c, KAFKA_RULE_COMPRESSION, RECORDS_OFFSET, "the records are not valid %s data",
                  kafka_codec_name(c->batch.codec));
    c->is_partial |= result == KAFKA_TOO_LARGE;
    g_free(made.data);
}

static void
check_content(check *c, uint32_t kept)
{
    if (!c->reads_records || kept < c->batch.length) {
        c->is_partial = true;
        return;
    }
    c->cost += kept;
    if (kafka_check_crc && !check_crc(c))
        return;
    c->is_partial |= !kafka_check_crc;
    if (c->batch.magic != KAFKA_BATCH_FORMAT)
        return;
    /* A sample must cost the same whoever has read its records. The dissector reads LZ4 frames that Kafka refuses. */
    if (c->is_unlimited && c->batch.offset < c->row->records->sound_end && c->batch.codec != KAFKA_LZ4)
        return;
    if (c->batch.is_compressed && kept > RECORDS_OFFSET)
        check_compressed_records(c, c->bytes + RECORDS_OFFSET, kept - RECORDS_OFFSET);
    else
        check_records(c, c->bytes + RECORDS_OFFSET, kept - RECORDS_OFFSET);
}

/* ---------------------------------------------------------------------------------------------------------- headers */

static void
check_producer(check *c, bool is_transactional)
{
    int64_t id = c->batch.producer.id;

    if (id >= 0 && c->batch.producer.sequence < 0)
        VIOLATION(c, KAFKA_RULE_PRODUCER, KAFKA_BATCH_SEQUENCE_OFFSET,
                  "a batch with a producer ID has the baseSequence %d", c->batch.producer.sequence);
    else if (is_transactional && (id < 0 || !kafka_parties_of(c->m->exchange)->transactional_id))
        VIOLATION(c, id < 0 ? KAFKA_RULE_TRANSACTION : KAFKA_RULE_PRODUCER, KAFKA_BATCH_PRODUCER_OFFSET,
                  "a transactional batch has no %s ID", id < 0 ? "producer" : "transactional");
}

static void
check_produced_header(check *c)
{
    int32_t count = c->batch.declared_records, last = c->batch.last_offset_delta;
    int16_t version = c->m->exchange->api_version;

    if (c->batch.base_offset != 0)
        VIOLATION(c, KAFKA_RULE_BASE_OFFSET, 0, "baseOffset is %" PRId64 " instead of 0", c->batch.base_offset);
    if (count <= 0)
        VIOLATION(c, KAFKA_RULE_RECORD_COUNT, KAFKA_BATCH_COUNT_OFFSET, "a batch declares %d records", count);
    else if (last != count - 1)
        VIOLATION(c, KAFKA_RULE_RECORD_COUNT, KAFKA_BATCH_LAST_DELTA_OFFSET, "lastOffsetDelta is %d instead of %d",
                  last, count - 1);
    if (c->batch.is_control)
        VIOLATION(c, KAFKA_RULE_CONTROL, KAFKA_BATCH_CODEC_OFFSET, "the request has a %s batch", "control");
    if (c->batch.attributes & KAFKA_BATCH_HAS_LOG_APPEND_TIME)
        VIOLATION(c, KAFKA_RULE_TIMESTAMP_TYPE, KAFKA_BATCH_CODEC_OFFSET, "the timestamp type is %s", "LogAppendTime");
    if (c->batch.codec == KAFKA_ZSTD && version < FIRST_WITH_ZSTD)
        VIOLATION(c, KAFKA_RULE_COMPRESSION, KAFKA_BATCH_CODEC_OFFSET, "Produce v%d has a batch with zstd", version);
    check_producer(c, c->batch.attributes & KAFKA_BATCH_IS_TRANSACTIONAL);
}

/* `previous` is the header of the batch before this one in the partition; NULL: none. False if it cannot be read. */
static bool
check_header(check *c, const kafka_batch_header *previous)
{
    const kafka_batch_header *batch = &c->batch;
    bool is_produced = c->m->is_request, needs_batch = is_produced && c->m->exchange->api_version >= FIRST_WITH_BATCHES;
    int8_t expected = needs_batch ? KAFKA_BATCH_FORMAT : is_produced && previous ? previous->magic : batch->magic;

    if (batch->magic != expected || batch->magic < 0 || batch->magic > KAFKA_BATCH_FORMAT) {
        VIOLATION(c, KAFKA_RULE_MAGIC, KAFKA_MAGIC_OFFSET, "the magic byte names the message format %d", batch->magic);
        return false;
    }
    if (batch->magic != KAFKA_BATCH_FORMAT)
        return true;
    if (c->batch.codec > KAFKA_ZSTD)
        VIOLATION(c, KAFKA_RULE_COMPRESSION, KAFKA_BATCH_CODEC_OFFSET, "a batch has the unknown compression type %u",
                  c->batch.codec);
    if (is_produced && previous)
        VIOLATION(c, KAFKA_RULE_ONE_BATCH, 0, "the request has %s", "more than one batch");
    else if (is_produced)
        check_produced_header(c);
    else if (previous && batch->base_offset <= previous->last_offset)
        VIOLATION(c, KAFKA_RULE_BATCH_ORDER, 0, "a batch with baseOffset %" PRId64 " follows offset %" PRId64,
                  batch->base_offset, previous->last_offset);
    return true;
}

/* What follows the last whole batch. A broker cuts a fetched one at the size that the client has asked for. */
static void
check_rest(check *c, uint32_t offset, uint32_t end, bool has_batch)
{
    const kafka_reader *r = &c->m->reader;
    uint32_t rest = kafka_wire_length(r->tvb, offset, end);

    if (rest == 0 || kafka_hides_batches(r->tvb, end))
        return;
    c->batch.offset = offset;

    bool has_length = end - offset >= KAFKA_BATCH_OVERHEAD;
    int32_t length = has_length ? (int32_t)pntoh32(r->data + offset + KAFKA_BATCH_LENGTH_OFFSET) : 0;
    bool is_too_short = has_length && length < KAFKA_BATCH_MIN_LENGTH &&
                        (length < KAFKA_MESSAGE_MIN_LENGTH || (uint32_t)length <= rest - KAFKA_BATCH_OVERHEAD);
    bool has_bad_magic = end - offset > KAFKA_MAGIC_OFFSET && r->data[offset + KAFKA_MAGIC_OFFSET] > KAFKA_BATCH_FORMAT;
    if (c->m->is_request && has_batch && (is_too_short || has_bad_magic))
        VIOLATION(c, KAFKA_RULE_AFTER_BATCH, 0, "%u bytes that are no batch follow the batch", rest);
    else if (is_too_short)
        VIOLATION(c, KAFKA_RULE_BATCH_LENGTH, KAFKA_BATCH_LENGTH_OFFSET,
                  "a batch has the length %d, which is too small", length);
    else if (c->m->is_request && has_batch)
        VIOLATION(c, KAFKA_RULE_TRAILING_BYTES, 0, "an incomplete batch of length %u follows the last whole one", rest);
    else if (c->m->is_request)
        VIOLATION(c, KAFKA_RULE_BATCH_LENGTH, has_length ? KAFKA_BATCH_LENGTH_OFFSET : 0,
                  "the batch does not fit into the records field, whose length is %u", rest);
}

static void
check_partition(check *c)
{
    const kafka_reader *r = &c->m->reader;
    const kafka_record_counts *records = c->row->records;
    uint32_t offset = records->at, end = offset + kafka_kept_length(r->tvb, offset, records->bytes);
    kafka_batch_header previous = { 0 };

    for (; kafka_next_batch(r, &offset, end, &c->batch); previous = c->batch) {
        c->bytes = r->data + c->batch.offset;
        if (!check_header(c, previous.length > 0 ? &previous : NULL))
            return;
        check_content(c, offset - c->batch.offset);
    }
    check_rest(c, offset, end, previous.length > 0);
}

/* Somebody looks at every record anyway, or a filter or -T fields asks for expert infos. */
static bool
are_all_wanted(const kafka_dissection *m)
{
    return kafka_checks_all_records || is_visible(m->tree) || kafka_expert_infos_are_referenced(m->tree);
}

void
kafka_check_batch_rules(kafka_dissection *m)
{
    check c = { .m = m };
    bool has_records = false;

    for (c.row = m->builder.summary.partitions; c.row; c.row = c.row->next) {
        if (!c.row->records) {
            if (m->is_request && c.row->has_records_field && m->exchange->api_version >= FIRST_WITH_BATCHES)
                KAFKA_VIOLATION(m, KAFKA_RULE_ONE_BATCH, c.row->topic, c.row->topic->name.at,
                                "in partition %d, the request has no batch", c.row->partition);
            continue;
        }
        if (!has_records) {
            c.is_unlimited = are_all_wanted(m);
            c.reads_records = c.is_unlimited || kafka_may_check_records(m->conversation);
            c.allowance = MIN((size_t)MIN(kafka_decompress_limit, 1024) << 20, c.is_unlimited ? SIZE_MAX : MAX_SAMPLE);
            has_records = true;
        }
        if (!m->is_request && !c.reads_records)
            break;
        check_partition(&c);
    }
    if (c.cost > 0)
        kafka_charge_check(m->conversation, c.cost);
    if (has_records)
        kafka_count_check(c.reads_records && !c.is_partial);
}
