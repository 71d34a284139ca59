/* hot_partition.c
 * Most records of a topic go to one partition
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "diagnosis/core/skipped_checks.h"

/* A capture may lack some brokers, so a partition without records counts only if its leader has received others. */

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

#define BALANCE_INTERVAL (5 * KAFKA_SECOND)
#define MIN_RECENT       (15 * KAFKA_SECOND) /* for a skew that follows a balanced time with as many records */

static kafka_cause hot_partition = {
    .on_wire = "One partition receives many times as many records as the others on the captured brokers",
    .chart = KAFKA_CHART_LOAD,
    .name = "hot_partition",
    .title = "One partition receives most records",
    .severity = KAFKA_WARNING,
    .advice = "Look at kafka.record.key in these requests: one key may dominate, or the application or its partitioner "
              "prefers this partition. Use a key with more values, or another partitioner.class (librdkafka: "
              "partitioner). Either change can reorder the records of a key. So does sending records without a key, "
              "which compacted topics reject.",
    .filter = "kafka.api_key == 0",
};

/* Loads are kept by broker, and added up by cluster only at the end, when the most is known about the brokers. */
typedef struct {
    const kafka_broker *previous_broker;
    int32_t previous_partition;
    int64_t next_comparison;
    uint64_t forgotten, forgotten_turns; /* the records and turns before the frame `since` */
    uint32_t since;
} topic_state;

typedef struct {
    kafka_run batches;
    uint64_t records;
    uint64_t bytes, turns, earlier; /* `earlier` counts the forgotten records */
    int32_t partition;
    int32_t leader; /* in the first Metadata response that lists it, plus 1; 0: unknown */
    const kafka_cluster *cluster;
} partition_load;

static void judge_topic(void *entry);

static kafka_table topics = KAFKA_TABLE_OF(topic_state, "topics", .conclude = judge_topic);
static kafka_table loads =
    KAFKA_TABLE_OF(partition_load, "written partitions", .has_owners = true); /* by topic, broker and partition */
static kafka_table leaders =
    KAFKA_TABLE_OF(int32_t, "partitions", .has_owners = true); /* by topic, cluster and partition */
static kafka_table listed_topics = KAFKA_TABLE_OF(bool, "topics", .has_owners = true); /* by topic and cluster */

static void
on_response(const kafka_event *event)
{
    if (event->message->exchange->api_key != KAFKA_API_METADATA)
        return;

    const kafka_cluster *cluster = kafka_cluster_at(event->connection);
    for (const kafka_topic_row *listed = event->message->topics; listed; listed = listed->next) {
        const kafka_topic *topic = listed->partitions ? kafka_topic_of(listed) : NULL;
        const kafka_owner *owner =
            topic ? kafka_owner_of(kafka_table_get(&topics, (kafka_key){ .first = topic })) : NULL;
        if (!owner || !kafka_table_add(&listed_topics, (kafka_key){ owner, cluster, 0 }))
            continue;
        for (const kafka_partition_row *row = listed->partitions; row && row->topic == listed; row = row->next)
            if (row->leader >= 0 && row->leader < INT32_MAX)
                *(int32_t *)kafka_table_get(&leaders, (kafka_key){ owner, cluster, row->partition }) = row->leader + 1;
    }
}

/* A balanced time must not hide a skew that follows it. */
static bool
forget_if_balanced(topic_state *state)
{
    partition_load *first = kafka_first_owned(&loads, kafka_owner_of(state)), *hottest = first;
    bool is_balanced = false;

    for (partition_load *load = first; load; load = kafka_next_owned(load))
        if (load->records > hottest->records)
            hottest = load;
    for (const partition_load *load = first; load; load = kafka_next_owned(load))
        if (kafka_key_of(load)->number != kafka_key_of(hottest)->number &&
            hottest->records < TIMES_SECOND * load->records)
            is_balanced = true;
    for (partition_load *load = first; load && is_balanced; load = kafka_next_owned(load)) {
        state->forgotten += load->records;
        state->forgotten_turns += load->turns;
        *load = (partition_load){ .earlier = load->earlier + load->records };
    }
    return is_balanced;
}

static void
on_request(const kafka_event *event)
{
    const kafka_broker *broker = kafka_broker_of(event->connection);

    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_topic *topic = row->records ? kafka_topic_of(row->topic) : NULL;
        if (!topic)
            continue;

        topic_state *state = kafka_table_get(&topics, (kafka_key){ .first = topic });
        if (event->now.ns >= state->next_comparison) {
            bool has_forgotten = forget_if_balanced(state);
            if (has_forgotten || state->since == 0)
                state->since = event->now.frame;
            state->next_comparison = event->now.ns + BALANCE_INTERVAL;
        }
        partition_load *load = kafka_table_get(&loads, (kafka_key){ kafka_owner_of(state), broker, row->partition });
        load->bytes += row->records->bytes;
        if (state->previous_broker != broker || state->previous_partition != row->partition)
            load->turns++;
        state->previous_broker = broker;
        state->previous_partition = row->partition;
        kafka_extend_run(&load->batches, event->connection, event->now);
        load->records += (uint64_t)row->records->count;
    }
}

static int
compare_loads(const void *first, const void *second)
{
    const partition_load *a = first, *b = second;

    if (a->cluster != b->cluster)
        return g_strcmp0(a->cluster->id, b->cluster->id);
    return (a->partition > b->partition) - (a->partition < b->partition);
}

/* The loads of a topic, one for each cluster and partition, in that order. */
static GArray *
list_loads(const kafka_owner *topic)
{
    GArray *all = g_array_new(false, false, sizeof(partition_load));
    unsigned count = 0;

    for (const partition_load *load = kafka_first_owned(&loads, topic); load; load = kafka_next_owned(load)) {
        partition_load copy = *load;
        copy.cluster = kafka_cluster_of(kafka_key_of(load)->second);
        copy.partition = (int32_t)kafka_key_of(load)->number;

        const int32_t *leader = kafka_table_find(&leaders, (kafka_key){ topic, copy.cluster, copy.partition });
        copy.leader = leader ? *leader : 0;
        g_array_append_val(all, copy);
    }
    g_array_sort(all, compare_loads);

    partition_load *sorted = (partition_load *)(void *)all->data;
    for (unsigned i = 0; i < all->len; i++) {
        if (count == 0 || compare_loads(&sorted[count - 1], &sorted[i]) != 0) {
            sorted[count++] = sorted[i];
        } else {
            if (sorted[i].batches.count > 0)
                kafka_join_runs(&sorted[count - 1].batches, &sorted[i].batches);
            sorted[count - 1].records += sorted[i].records;
            sorted[count - 1].earlier += sorted[i].earlier;
            sorted[count - 1].bytes += sorted[i].bytes;
            sorted[count - 1].turns += sorted[i].turns;
        }
    }
    return g_array_set_size(all, count);
}

/* The partitions with records, and the others of their leaders. */
static unsigned
count_partitions(const kafka_owner *topic, const partition_load *all, unsigned count)
{
    GHashTable *captured = g_hash_table_new(NULL, NULL);
    unsigned partitions = 0;

    for (unsigned i = 0; i < count; i++) {
        if (all[i].leader == 0)
            partitions++;
        g_hash_table_add(captured, GINT_TO_POINTER(all[i].leader));
    }
    for (const int32_t *leader = kafka_first_owned(&leaders, topic); leader; leader = kafka_next_owned(leader))
        if (kafka_key_of(leader)->second == all->cluster && g_hash_table_contains(captured, GINT_TO_POINTER(*leader)))
            partitions++;
    g_hash_table_unref(captured);
    return partitions;
}

static void
judge_cluster(const topic_state *state, const partition_load *all, unsigned count)
{
    const partition_load *hottest = all;
    uint64_t second = 0, records = all->records;

    for (const partition_load *load = all + 1; load < all + count; load++) {
        records += load->records;
        second = MAX(second, MIN(load->records, hottest->records));
        if (load->records > hottest->records)
            hottest = load;
    }

    const kafka_run *hot = &hottest->batches;
    const kafka_client *writer = hot->last_connection.client;
    bool is_sustained = hottest->turns >= MIN_TURNS || (hot->count >= MIN_BATCHES && hottest->bytes >= MIN_BYTES &&
                                                        hot->last.ns - hot->first.ns >= MIN_DURATION);
    bool dominates = hottest->records >= MIN_RECORDS && hottest->records >= TIMES_SECOND * second;
    bool is_brief_after_balance = hottest->records < state->forgotten && hot->last.ns - hot->first.ns < MIN_RECENT;
    if (!is_sustained || !dominates || is_brief_after_balance)
        return;
    /* A backfill writes the partitions in turn: the last one has a turn of the usual length, or only catches up. */
    if (hottest->records * state->forgotten_turns < TIMES_SECOND * state->forgotten)
        return;
    for (const partition_load *load = all; load < all + count; load++) {
        bool catches_up = load != hottest && hottest->earlier + hottest->records / 2 < load->earlier + load->records;
        if (catches_up)
            return;
    }

    unsigned partitions = count_partitions(kafka_owner_of(state), all, count);
    if (partitions < 2 && hottest->leader == 0) /* the topic may have others, which get nothing */
        kafka_skip_check(hot_partition.name, (kafka_subject){ .client = writer }, KAFKA_LACKS_METADATA);
    if (partitions < 2 || hottest->records * (partitions - 1) < TIMES_AVERAGE * (records - hottest->records))
        return;

    kafka_occurrence found = kafka_occurrence_of_run(hot, &hot_partition);
    found.subject = (kafka_subject){ .broker = hot->last_connection.broker, .topic = kafka_key_of(state)->first };
    found.advice = kafka_fit_advice(writer, hot_partition.advice);
    kafka_add_evidence(&found,
                       "From frame %u on, it receives %" PRIu64 " of %" PRIu64
                       " records, most recently from %s. The next busiest partition in the capture receives %" PRIu64
                       ". Producers outside the capture could even this out.",
                       state->since, hottest->records, records, writer->label, second);
    kafka_report(&found, KAFKA_SAYS_TOPIC, "Hot partition %s-%d receives %.0f%% of its topic's %s records",
                 kafka_mention_topic(found.subject.topic), hottest->partition,
                 100.0 * (double)hottest->records / (double)records,
                 state->forgotten > 0 ? "most recently captured" : "captured");
}

static void
judge_topic(void *entry)
{
    GArray *list = list_loads(kafka_owner_of(entry));
    const partition_load *all = (const partition_load *)(void *)list->data;

    for (unsigned first = 0, end = 1; end <= list->len; end++) {
        if (end == list->len || all[end].cluster != all[first].cluster) {
            judge_cluster(entry, all + first, end - first);
            first = end;
        }
    }
    g_array_unref(list);
}

const kafka_analyzer kafka_hot_partition_analyzer = {
    .causes = KAFKA_CAUSES(&hot_partition),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE, KAFKA_API_METADATA),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_RECORDS, KAFKA_LEADER_ID),
    .on_request = on_request,
    .on_response = on_response,
    .concluded = KAFKA_TABLES(&topics),
};
