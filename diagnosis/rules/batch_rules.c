/* batch_rules.c
 * Checks the headers of produced and fetched batches
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "checks.h"

#include "batch_check.h"
#include "compression/budget.h"
#include "messages.h"
#include "records/common.h"
#include "sampling.h"
#include "types/omissions.h"

#define FIRST_WITH_BATCHES    3 /* versions of Produce */
#define FIRST_WITH_ZSTD       7
#define FIRST_FETCH_WITH_ZSTD 10
#define MAX_SAMPLE            ((size_t)4 << 20) /* decompressed bytes of a message, if there is a budget */

static void
check_producer(kafka_batch_check *c, bool is_transactional)
{
    int64_t id = c->batch.producer.id;

    if (id >= 0 && c->batch.producer.sequence < 0)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_PRODUCER, KAFKA_BATCH_SEQUENCE_OFFSET,
                              "a batch with a producer ID has the baseSequence %d", c->batch.producer.sequence);
    else if (is_transactional && (id < 0 || !kafka_parties_of(c->m->exchange)->transactional_id))
        KAFKA_BATCH_VIOLATION(c, id < 0 ? KAFKA_RULE_TRANSACTION : KAFKA_RULE_PRODUCER, KAFKA_BATCH_PRODUCER_OFFSET,
                              "a transactional batch has no %s ID", id < 0 ? "producer" : "transactional");
}

static void
check_produced_header(kafka_batch_check *c)
{
    int32_t count = c->batch.declared_records, last = c->batch.last_offset_delta;
    int16_t version = c->m->exchange->api_version;

    if (c->batch.base_offset != 0)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_BASE_OFFSET, 0, "baseOffset is %" PRId64 " instead of 0",
                              c->batch.base_offset);
    if (count <= 0)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_RECORD_COUNT, KAFKA_BATCH_COUNT_OFFSET, "a batch declares %d records",
                              count);
    else if (last != count - 1)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_RECORD_COUNT, KAFKA_BATCH_LAST_DELTA_OFFSET,
                              "lastOffsetDelta is %d instead of %d", last, count - 1);
    if (c->batch.is_control)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_CONTROL, KAFKA_BATCH_CODEC_OFFSET, "the request has a %s batch", "control");
    if (c->batch.attributes & KAFKA_BATCH_HAS_LOG_APPEND_TIME)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_TIMESTAMP_TYPE, KAFKA_BATCH_CODEC_OFFSET, "the timestamp type is %s",
                              "LogAppendTime");
    if (c->batch.codec == KAFKA_ZSTD && version < FIRST_WITH_ZSTD)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_COMPRESSION, KAFKA_BATCH_CODEC_OFFSET, "Produce v%d has a batch with zstd",
                              version);
    check_producer(c, c->batch.attributes & KAFKA_BATCH_IS_TRANSACTIONAL);
}

/* A consumer says with the version of Fetch which formats it can read (KIP-32, KIP-98, KIP-110). */
static void
check_fetched_format(kafka_batch_check *c)
{
    static const int16_t first_with_format[] = { 0, 2, 4 };
    int16_t version = c->m->exchange->api_version;

    if (version < first_with_format[c->batch.magic])
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_FETCH_FORMAT, KAFKA_MAGIC_OFFSET,
                              "Fetch v%d is answered with message format %d", version, c->batch.magic);
    else if (c->batch.codec == KAFKA_ZSTD && c->batch.magic == KAFKA_BATCH_FORMAT && version < FIRST_FETCH_WITH_ZSTD)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_FETCH_ZSTD, KAFKA_BATCH_CODEC_OFFSET,
                              "Fetch v%d is answered with a batch that zstd has compressed", version);
}

static void
check_message_header(kafka_batch_check *c)
{
    if (c->batch.codec == KAFKA_ZSTD)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_COMPRESSION, KAFKA_MESSAGE_CODEC_OFFSET,
                              "a message of format %d is compressed with zstd", c->batch.magic);
    else if (c->batch.codec > KAFKA_ZSTD)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_COMPRESSION, KAFKA_MESSAGE_CODEC_OFFSET,
                              "a message has the unknown compression type %u", c->batch.codec);
}

/* `previous` is the header of the batch before this one in the partition; NULL: none. False if it cannot be read. */
static bool
check_header(kafka_batch_check *c, const kafka_batch_header *previous)
{
    const kafka_batch_header *batch = &c->batch;
    bool is_produced = c->m->is_request, needs_batch = is_produced && c->m->exchange->api_version >= FIRST_WITH_BATCHES;
    int8_t expected = needs_batch ? KAFKA_BATCH_FORMAT : is_produced && previous ? previous->magic : batch->magic;

    if (batch->magic != expected || batch->magic < 0 || batch->magic > KAFKA_BATCH_FORMAT) {
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_MAGIC, KAFKA_MAGIC_OFFSET, "the magic byte names the message format %d",
                              batch->magic);
        return false;
    }
    if (c->m->exchange->api_key == KAFKA_API_FETCH)
        check_fetched_format(c);
    if (batch->magic != KAFKA_BATCH_FORMAT) {
        check_message_header(c);
        return true;
    }
    if (c->batch.codec > KAFKA_ZSTD)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_COMPRESSION, KAFKA_BATCH_CODEC_OFFSET,
                              "a batch has the unknown compression type %u", c->batch.codec);
    if (is_produced && previous)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_ONE_BATCH, 0, "the request has %s", "more than one batch");
    else if (is_produced)
        check_produced_header(c);
    else if (previous && batch->base_offset <= previous->last_offset)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_BATCH_ORDER, 0,
                              "a batch with baseOffset %" PRId64 " follows offset %" PRId64, batch->base_offset,
                              previous->last_offset);
    return true;
}

/* What follows the last whole batch. A broker cuts a fetched one at the size that the client has asked for. */
static void
check_rest(kafka_batch_check *c, uint32_t offset, uint32_t end, bool has_batch)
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
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_AFTER_BATCH, 0, "%u bytes that are no batch follow the batch", rest);
    else if (is_too_short)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_BATCH_LENGTH, KAFKA_BATCH_LENGTH_OFFSET,
                              "a batch has the length %d, which is too small", length);
    else if (has_bad_magic)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_MAGIC, KAFKA_MAGIC_OFFSET,
                              "an incomplete batch names the message format %d",
                              (int8_t)r->data[offset + KAFKA_MAGIC_OFFSET]);
    else if (c->m->is_request && has_batch)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_TRAILING_BYTES, 0,
                              "an incomplete batch of length %u follows the last whole one", rest);
    else if (c->m->is_request)
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_BATCH_LENGTH, has_length ? KAFKA_BATCH_LENGTH_OFFSET : 0,
                              "the batch does not fit into the records field, whose length is %u", rest);
    else if (c->row->records->has_no_whole_batch && c->m->exchange->api_key == KAFKA_API_FETCH &&
             c->m->exchange->api_version >= KAFKA_FIRST_WITH_WHOLE_BATCH &&
             !c->m->exchange->is_of_follower) /* a KRaft leader does cut it */
        KAFKA_BATCH_VIOLATION(c, KAFKA_RULE_WHOLE_BATCH, has_length ? KAFKA_BATCH_LENGTH_OFFSET : 0,
                              "the first batch does not fit into the records field, whose length is %u", rest);
}

static void
check_partition(kafka_batch_check *c)
{
    const kafka_reader *r = &c->m->reader;
    const kafka_record_counts *records = c->row->records;
    uint32_t offset = records->at, end = offset + kafka_kept_length(r->tvb, offset, records->bytes);
    kafka_batch_header previous = { 0 };

    for (; kafka_next_batch(r, &offset, end, &c->batch); previous = c->batch) {
        c->bytes = r->data + c->batch.offset;
        if (!check_header(c, previous.length > 0 ? &previous : NULL))
            return;
        kafka_check_batch_content(c, offset - c->batch.offset);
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
    kafka_batch_check c = { .m = m };
    bool has_records = false, are_all_checked = true;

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
        c.is_partial = !c.reads_records;
        if (m->is_request || c.reads_records)
            check_partition(&c);
        c.row->records->is_checked = !c.is_partial;
        are_all_checked &= !c.is_partial;
    }
    if (c.cost > 0)
        kafka_charge_check(m->conversation, c.cost);
    if (has_records)
        kafka_count_check(are_all_checked);
}
