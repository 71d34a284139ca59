/* client_deliveries.c
 * Which fetched records are new to their reader
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "client_deliveries.h"

#include "summary/record_counts.h"

typedef struct {
    int64_t low, end;  /* of the adjoining deliveries up to the last one */
    uint64_t topic_id; /* its first half; 0: unknown */
} offsets;

static kafka_table by_usage =
    KAFKA_TABLE_OF(offsets, "fetched partitions", .is_optional = true); /* and by cluster and partition */
static kafka_table by_connection =
    KAFKA_TABLE_OF(offsets, "fetched partitions", .has_owners = true, .is_optional = true);

/* Markers and compaction leave offsets without records. Their places are not kept, so they count as known offsets. */
static uint64_t
count_repeated(const offsets *known, const kafka_record_counts *records, int64_t start)
{
    int64_t end = MAX(records->next_offset, start);
    int64_t known_offsets = MIN(known->end, end) - MAX(known->low, start);

    if (known_offsets <= 0)
        return 0;

    int64_t new_offsets = end - start - known_offsets;
    int64_t delivered = kafka_delivered_records(records);
    return delivered > new_offsets ? (uint64_t)MIN(delivered - new_offsets, known_offsets) : 0;
}

static void
note_new_records(kafka_deliveries *deliveries, kafka_moment now)
{
    if (deliveries->first.frame == 0)
        deliveries->first = now;
    deliveries->last = now;
}

/* The broker tells a share consumer how often its group has received each record. */
static void
add_acquisition(kafka_deliveries *deliveries, const kafka_record_counts *records, kafka_moment now)
{
    const kafka_acquired_range *range;

    for (unsigned i = 0; (range = kafka_acquired_range_at(records, i)); i++) {
        if (range->delivery_count > 1)
            deliveries->repeated += (uint64_t)range->records;
        else if (range->records > 0)
            note_new_records(deliveries, now);
    }
}

/*
 * A log that ends before the delivered records has been truncated, and one with another topic ID has been created
 * again.
 */
static void
add_delivery(kafka_deliveries *deliveries, offsets *known, const kafka_partition_row *row, kafka_moment now)
{
    const kafka_record_counts *records = row->records;
    int64_t start = MAX(records->first_offset, 0);
    uint64_t topic_id = known->topic_id;

    if (row->topic->id)
        memcpy(&topic_id, row->topic->id, sizeof topic_id);

    bool is_other_log = known->end > row->high_watermark || (known->topic_id != 0 && known->topic_id != topic_id);
    bool is_apart = start > known->end || records->next_offset <= known->low;
    if (is_other_log || is_apart)
        known->low = known->end = start;
    deliveries->repeated += count_repeated(known, records, start);

    bool has_records = records->is_count_partial || kafka_delivered_records(records) > 0;
    bool has_other_offsets = start >= known->end || start < known->low || records->next_offset > known->end;
    if (has_records && has_other_offsets)
        note_new_records(deliveries, now);
    *known = (offsets){ MIN(known->low, start), MAX(known->end, records->next_offset), topic_id };
}

/* Only the end of the capture shows whether several groups share the client ID, so both cases are counted. */
void
kafka_count_delivery(const kafka_event *event, kafka_usage *usage, const kafka_partition_row *row)
{
    kafka_key key = { usage, kafka_cluster_at(event->connection), row->partition };
    offsets *of_group;

    if (row->records->ranges) {
        add_acquisition(&usage->to_group, row->records, event->now);
        add_acquisition(&usage->to_client, row->records, event->now);
        return;
    }
    if (usage->group) {
        of_group = kafka_table_get(&by_usage, key);
        key.first = usage->ungrouped;
    } else {
        of_group = kafka_table_get(&by_connection, (kafka_key){ &event->connection->owner, usage, row->partition });
    }
    add_delivery(&usage->to_group, of_group, row, event->now);
    add_delivery(&usage->to_client, kafka_table_get(&by_usage, key), row, event->now);
}
