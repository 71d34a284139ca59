/* record_counts.c
 * Counts the records of a partition from their batch headers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "record_counts.h"

#include <stdlib.h>

#include "aborted_transactions.h"
#include "compression/budget.h"
#include "records/record_batch.h"
#include "types/omissions.h"
#include "wrapped_records.h"

/* Takes what the dissection of the records has found since the previous records field. */
static void
add_dissected(kafka_record_counts *records, const kafka_reader *r)
{
    kafka_budget *budget = kafka_budget_of(r->pinfo);

    records->ratio = budget->compressed > 0 ? (double)budget->decompressed / (double)budget->compressed : 0;
    budget->compressed = budget->decompressed = 0;
}

void
kafka_fill_record_counts(kafka_partition_row *row, kafka_message_summary *summary, const kafka_reader *r,
                         const kafka_value *value)
{
    kafka_record_counts *records = row->records;
    kafka_aborted_walk aborted = { .pool = r->pinfo->pool, .row = row };
    uint32_t offset = value->offset, end = offset + (uint32_t)value->length;
    kafka_batch_header header;

    *records = (kafka_record_counts){
        .first_offset = KAFKA_ABSENT,
        .next_offset = KAFKA_ABSENT,
        .data_end = KAFKA_ABSENT,
        .bytes = (uint32_t)MAX(value->number, value->length), /* the former if records are omitted */
        .at = value->offset,
        .end = end,
        .sound_end = r->checks.sound_end,
        .producer = { KAFKA_ABSENT, KAFKA_ABSENT, KAFKA_ABSENT },
        .first_timestamp = KAFKA_ABSENT,
        .max_timestamp = KAFKA_ABSENT,
    };
    while (kafka_next_batch(r, &offset, end, &header)) {
        if (!summary->is_request && (uint8_t)header.magic > KAFKA_BATCH_FORMAT) /* no consumer gets past it */
            break;
        if (summary->is_request && header.offset == value->offset) {
            records->producer = header.producer;
            records->crc = header.crc;
            records->first_timestamp = header.first_timestamp;
        }
        records->max_timestamp = MAX(records->max_timestamp, header.max_timestamp);
        if (records->count == 0)
            records->first_offset = header.base_offset;
        records->next_offset = (int64_t)((uint64_t)header.last_offset + 1);
        if (!header.is_control)
            records->data_end = records->next_offset;
        else if (header.records > 0) /* compaction may leave an empty one */
            records->markers += (uint32_t)header.records;
        records->count += MAX(header.records, 0);
        if (row->fields && kafka_pass_batch(&aborted, &header))
            records->aborted += MAX(header.records, 0);
        if (header.magic == KAFKA_BATCH_FORMAT || header.is_compressed || records->batches == 0)
            records->batches++;
        records->codecs |= (uint8_t)(1U << header.codec);
        if (header.records < 0)
            kafka_add_wrapper(records, r, header.offset, header.length, false);
        records->compressed_bytes += header.is_compressed ? header.length : 0;
    }
    records->has_no_whole_batch = records->batches == 0 && kafka_lacks_first_batch(r, value->offset, records->bytes);
    if (kafka_hides_batches(r->tvb, end)) {
        records->next_offset = KAFKA_ABSENT;
        summary->is_partial = true;
    } else if (!summary->is_request) {
        records->has_partial_end = kafka_is_partial_batch(r, offset, end);
    }
    if (records->compressed_bytes > 0)
        add_dissected(records, r);
}

struct kafka_acquired_ranges {
    wmem_array_t *all;    /* kafka_acquired_range */
    int64_t counted_last; /* the last offset that count_in_batches() has received */
    uint32_t next_batch;  /* the byte offset of the first batch that a further range may cover */
    bool is_sorted;
};

/* A range may also cover markers, and offsets that compaction has removed. It must follow the previous range. */
static void
count_in_batches(kafka_record_counts *records, const kafka_reader *r, int64_t first, int64_t last)
{
    uint32_t offset = records->ranges->next_batch;
    kafka_batch_header header;

    while (kafka_next_batch(r, &offset, records->end, &header)) {
        int64_t first_in_batch = MAX(first, header.base_offset);
        int64_t last_in_batch = MIN(last, header.last_offset);
        if (!header.is_control && header.records > 0 && first_in_batch <= last_in_batch)
            records->acquired += MIN(last_in_batch - first_in_batch, header.records - 1) + 1;
        if (header.last_offset > last)
            break;
        records->ranges->next_batch = offset;
    }
}

void
kafka_count_acquired(kafka_record_counts *records, const kafka_reader *r, int64_t first, int64_t last)
{
    if (!records || records->count == 0 || first < 0 || last < first)
        return;
    if (!records->ranges) {
        records->ranges = wmem_new(r->pinfo->pool, struct kafka_acquired_ranges);
        *records->ranges = (struct kafka_acquired_ranges){
            .all = wmem_array_new(r->pinfo->pool, sizeof(kafka_acquired_range)),
            .counted_last = -1,
            .next_batch = records->at,
            .is_sorted = true,
        };
        records->first_offset = first;
    }

    int64_t before = records->acquired;

    /* Kafka sends ascending ranges. For others, the batches are not read again, which could take quadratic time. */
    if (first > records->ranges->counted_last) {
        count_in_batches(records, r, first, last);
        records->ranges->counted_last = last;
    } else {
        records->acquired += MIN(last - first, records->count - 1) + 1;
        records->ranges->is_sorted = false;
    }
    records->acquired = MIN(records->acquired, records->count - records->markers);

    kafka_acquired_range range = { .first = first, .last = last, .records = records->acquired - before };
    wmem_array_append(records->ranges->all, &range, 1);
}

void
kafka_set_delivery_count(kafka_record_counts *records, int64_t first, int16_t count)
{
    if (!records || !records->ranges)
        return;

    wmem_array_t *all = records->ranges->all;
    kafka_acquired_range *range = wmem_array_index(all, wmem_array_get_count(all) - 1);
    if (range->first == first)
        range->delivery_count = count;
}

const kafka_acquired_range *
kafka_acquired_range_at(const kafka_record_counts *records, unsigned number)
{
    if (!records || !records->ranges || number >= wmem_array_get_count(records->ranges->all))
        return NULL;
    return wmem_array_index(records->ranges->all, number);
}

static int
compare_starts(const void *one, const void *other)
{
    int64_t a = ((const kafka_acquired_range *)one)->first;
    int64_t b = ((const kafka_acquired_range *)other)->first;

    return (a > b) - (a < b);
}

/* A range within another one is extended to that one's end, because a binary search needs ascending ends too. */
static void
sort_ranges(struct kafka_acquired_ranges *ranges)
{
    kafka_acquired_range *all = wmem_array_get_raw(ranges->all);

    wmem_array_sort(ranges->all, compare_starts);
    for (unsigned i = 1; i < wmem_array_get_count(ranges->all); i++)
        all[i].last = MAX(all[i].last, all[i - 1].last);
    ranges->is_sorted = true;
}

static int
compare_with_range(const void *key, const void *element)
{
    int64_t offset = *(const int64_t *)key;
    const kafka_acquired_range *range = element;

    if (offset < range->first)
        return -1;
    return offset > range->last ? 1 : 0;
}

const kafka_acquired_range *
kafka_find_acquired(const kafka_record_counts *records, int64_t offset)
{
    struct kafka_acquired_ranges *ranges = records->ranges;

    if (!ranges)
        return NULL;
    if (!ranges->is_sorted)
        sort_ranges(ranges);
    return bsearch(&offset, wmem_array_get_raw(ranges->all), wmem_array_get_count(ranges->all),
                   sizeof(kafka_acquired_range), compare_with_range);
}

bool
kafka_is_unacquired(const kafka_record_counts *records, int64_t offset)
{
    return records->ranges && !kafka_find_acquired(records, offset);
}
