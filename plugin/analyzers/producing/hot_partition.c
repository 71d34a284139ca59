/* hot_partition.c
 * Most records of a topic go to one partition
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analysis/runs.h"

/* A capture may show only some brokers, so a partition without records counts only if its leader has received others.
 */

#define MIN_RECORDS   500 /* in the partition; fewer are no load */
#define TIMES_AVERAGE 5   /* of the other partitions */
#define TIMES_SECOND  3   /* of the next busiest one */

/*
 * Without keys, partitioners stay with one partition for a batch.size (16 KiB) or for some milliseconds. That is no
 * skew: it takes several turns of the same partition, or many batches, bytes and seconds in one.
 */
#define MIN_TURNS    5
#define MIN_BATCHES  10
#define MIN_BYTES    (5 * 16384)
#define MIN_DURATION KAFKA_SECOND

static kafka_cause hot_partition = {
    .name = "hot_partition",
    .title = "One partition receives most records",
    .severity = KAFKA_WARNING,
    .advice = "Look at kafka.record.key in these requests: one key probably dominates, or the application chooses the "
              "partition. Use a key with more values or none, or another partitioner.class (librdkafka: partitioner).",
    .filter = "kafka.api_key == 0",
};

typedef struct {
    const kafka_topic *topic;
    const struct partition_load *hottest, *second, *previous;
    uint64_t records;
    unsigned partitions; /* with records */
} topic_load;

typedef struct partition_load {
    topic_load *of_topic;
    kafka_run batches; /* `amount` counts records */
    uint64_t bytes, turns;
    int32_t partition;
} partition_load;

/* From the first Metadata response that lists a topic. */
static kafka_table leaders = KAFKA_TABLE_OF(int32_t);     /* by topic and partition */
static kafka_table led_counts = KAFKA_TABLE_OF(unsigned); /* by topic and leader */

static kafka_table topics = KAFKA_TABLE_OF(topic_load);         /* by topic and cluster */
static kafka_table partitions = KAFKA_TABLE_OF(partition_load); /* by topic_load and partition */
static kafka_table seen = KAFKA_TABLE_OF(bool);                 /* topics in Metadata; counted leaders and partitions */

static void
on_response(const kafka_event *event)
{
    if (event->message->exchange->api_key != KAFKA_API_METADATA)
        return;
    for (const kafka_topic_row *listed = event->message->topics; listed; listed = listed->next) {
        const kafka_topic *topic = listed->partitions ? kafka_topic_of(listed) : NULL;
        if (!topic || !kafka_table_add(&seen, (kafka_key){ .first = topic }))
            continue;
        for (const kafka_partition_row *row = listed->partitions; row && row->topic == listed; row = row->next) {
            int32_t *leader =
                row->leader >= 0 ? kafka_table_get(&leaders, (kafka_key){ topic, NULL, row->partition }) : NULL;
            if (leader) { /* the other table is never the larger one */
                *leader = row->leader;
                ++*(unsigned *)kafka_table_get(&led_counts, (kafka_key){ topic, NULL, row->leader });
            }
        }
    }
}

static void
on_request(const kafka_event *event)
{
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_topic *topic = row->records ? kafka_topic_of(row->topic) : NULL;
        topic_load *all =
            topic ? kafka_table_get(&topics, (kafka_key){ topic, event->connection->broker->cluster, 0 }) : NULL;
        partition_load *load = all ? kafka_table_get(&partitions, (kafka_key){ all, NULL, row->partition }) : NULL;
        if (!load)
            continue;
        all->topic = topic;
        all->records += (uint64_t)row->records->count;
        load->of_topic = all;
        load->partition = row->partition;
        load->batches.amount += (uint64_t)row->records->count;
        load->bytes += row->records->bytes;
        load->turns += all->previous != load;
        all->previous = load;
        kafka_extend_run(&load->batches, event->connection, event->now);
    }
}

/* Ranks a partition, and counts it together with the others of its leader. */
static void
add_to_topic(const partition_load *load)
{
    topic_load *all = load->of_topic;
    const int32_t *leader = kafka_table_find(&leaders, (kafka_key){ all->topic, NULL, load->partition });

    if (!leader)
        all->partitions += kafka_table_add(&seen, (kafka_key){ .first = load });
    else if (kafka_table_add(&seen, (kafka_key){ all, NULL, *leader }))
        all->partitions += *(const unsigned *)kafka_table_find(&led_counts, (kafka_key){ all->topic, NULL, *leader });
    if (!all->hottest || load->batches.amount > all->hottest->batches.amount) {
        all->second = all->hottest;
        all->hottest = load;
    } else if (!all->second || load->batches.amount > all->second->batches.amount) {
        all->second = load;
    }
}

static void
judge(const topic_load *all)
{
    const kafka_run *hot = &all->hottest->batches;
    uint64_t second = all->second ? all->second->batches.amount : 0;
    bool is_sustained =
        all->hottest->turns >= MIN_TURNS || (hot->count >= MIN_BATCHES && all->hottest->bytes >= MIN_BYTES &&
                                             hot->last.time - hot->first.time >= MIN_DURATION);

    if (!is_sustained || hot->amount < MIN_RECORDS || hot->amount < TIMES_SECOND * second ||
        hot->amount * (all->partitions - 1) < TIMES_AVERAGE * (all->records - hot->amount))
        return;

    kafka_occurrence found = kafka_occurrence_of_run(hot, &hot_partition);
    found.subject = (kafka_subject){ .broker = hot->last_connection->broker, .topic = all->topic };
    kafka_finding *finding =
        kafka_report(&found, "Hot partition %s-%d receives %.0f%% of the captured records", all->topic->name,
                     all->hottest->partition, 100.0 * (double)hot->amount / (double)all->records);
    kafka_set_evidence(finding,
                       "It receives %" PRIu64 " of %" PRIu64 " records, last from %s. The next busiest of the %u "
                       "partitions on the captured brokers receives %" PRIu64
                       ". Producers outside the capture could even this out.",
                       hot->amount, all->records, hot->last_connection->client->label, all->partitions, second);
}

static void
on_capture_end(const kafka_event *event _U_)
{
    for (topic_load *all = kafka_table_first(&topics); all; all = kafka_table_next(all))
        all->hottest = all->second = NULL;
    for (const partition_load *load = kafka_table_first(&partitions); load; load = kafka_table_next(load))
        add_to_topic(load);
    for (const topic_load *all = kafka_table_first(&topics); all; all = kafka_table_next(all))
        if (all->partitions > 1)
            judge(all);
}

const kafka_analyzer kafka_hot_partition_analyzer = {
    .causes = KAFKA_CAUSES(&hot_partition),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE, KAFKA_API_METADATA),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_RECORDS, KAFKA_LEADER_ID),
    .on_request = on_request,
    .on_response = on_response,
    .on_capture_end = on_capture_end,
};
