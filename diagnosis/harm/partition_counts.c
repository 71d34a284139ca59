/* partition_counts.c
 * How many partitions each topic is known to have
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "partition_counts.h"

static kafka_table counts = KAFKA_TABLE_OF(int64_t, "topics", .is_optional = true); /* by cluster and topic */

/* Partitions are numbered from 0 without gaps. Metadata lists all of them, also after a topic was created again. */
void
kafka_note_partition_counts(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    bool is_metadata = message->exchange->api_key == KAFKA_API_METADATA;

    if (message->is_malformed || message->is_partial)
        return;
    for (const kafka_topic_row *topic = message->topics; topic; topic = topic->next) {
        if (!topic->partitions || !kafka_topic_of(topic))
            continue;

        int64_t *count =
            kafka_table_get(&counts, (kafka_key){ kafka_cluster_at(event->connection), kafka_topic_of(topic), 0 });
        if (is_metadata)
            *count = 0;
        for (const kafka_partition_row *row = topic->partitions; row && row->topic == topic; row = row->next)
            if (is_metadata || row->error == 0)
                *count = MAX(*count, (int64_t)row->partition + 1);
    }
}

int64_t
kafka_partition_count(const kafka_cluster *cluster, const kafka_topic *topic)
{
    const int64_t *count = kafka_table_find(&counts, (kafka_key){ cluster, topic, 0 });

    return count ? *count : 0;
}
