/* record_counts.h
 * Counts the records of a partition from their batch headers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_RECORD_COUNTS_H
#define KAFKA_SUMMARY_RECORD_COUNTS_H

#include "message_summary.h"

/** Fills `row->records` from a records field, and marks the summary as partial if batches are hidden. */
void kafka_fill_record_counts(kafka_partition_row *row, kafka_message_summary *summary, const kafka_reader *r,
                              const kafka_value *value);

/** Adds a range of offsets that a share consumer has acquired. `records` may be NULL. */
void kafka_count_acquired(kafka_record_counts *records, const kafka_reader *r, int64_t first, int64_t last);

/** Gives the range that was added last its delivery count, if it begins at `first`. `records` may be NULL. */
void kafka_set_delivery_count(kafka_record_counts *records, int64_t first, int16_t count);

typedef struct {
    int64_t first, last;
    int64_t records;        /* without markers, and without offsets that compaction has removed */
    int16_t delivery_count; /* 0: unknown */
} kafka_acquired_range;

/** Returns the range with this number, which counts from 0, or NULL after the last one. `records` may be NULL. */
const kafka_acquired_range *kafka_acquired_range_at(const kafka_record_counts *records, unsigned number);

/** Returns the range with this offset, or NULL. */
const kafka_acquired_range *kafka_find_acquired(const kafka_record_counts *records, int64_t offset);

/** Returns whether a share consumer has received the record at this offset without acquiring it. */
bool kafka_is_unacquired(const kafka_record_counts *records, int64_t offset);

#endif
