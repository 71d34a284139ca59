/* growing_lag.c
 * A consumer falls further and further behind
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/* Lag rises and falls with each batch, and jumps with a burst. A trend is several rising samples in a row. */
#define SAMPLE_INTERVAL (2 * KAFKA_SECOND)
#define MIN_SAMPLES     4
#define MIN_DURATION    (8 * KAFKA_SECOND)
#define MIN_GROWTH      100                 /* records */
#define MIN_SHORTFALL   10                  /* percent of the produced records that were not consumed */
#define MIN_STALL       (20 * KAFKA_SECOND) /* without a fetch; processing one response rarely takes so long */

static kafka_cause growing_lag = {
    .id = KAFKA_CAUSE_GROWING_LAG,
    .area = KAFKA_AREA_CONSUMING,
    .on_wire = "The high watermark (with `read_committed`, the last stable offset) keeps moving away from the "
               "fetched or committed offset, or a member stops fetching while producers write",
    .chart = KAFKA_CHART_LAG,
    .name = "growing_lag",
    .title = "Consumer lag grows",
    .severity = KAFKA_WARNING,
    .advice =
        "Process faster, or add consumers, up to the number of partitions. If each Fetch response is full and the next "
        "request follows at once, raise max.partition.fetch.bytes and fetch.max.bytes.",
    .filter = "kafka.api_key in {1, 8}",
    .explains = KAFKA_IDLE,
};

static const char stall_advice[] =
    "Take a thread dump of the consumer. It keeps its partitions until max.poll.interval.ms has passed.";

typedef struct {
    int64_t lag, high_watermark;
} sample;

typedef struct {
    kafka_run samples;
    sample first, last;
} trend;

/* A client that prefetches, as librdkafka does, shows its lag only in its commits. */
typedef struct {
    const kafka_topic *topic;
    int32_t partition;
    int64_t high_watermark; /* with read_committed, the last stable offset: the consumer cannot pass it */
    int64_t position;       /* after the last fetched records */
    kafka_run fetches;
    trend fetched, committed;
    trend worst; /* the longest one from which the consumer has not recovered */
    bool is_worst_committed;
} consumer;

static void judge(void *entry);

static kafka_table consumers =
    KAFKA_TABLE_OF(consumer, "consumed partitions", .conclude = judge); /* by client, topic and partition */

/* A consumer that hangs receives no more high watermarks, but it sends heartbeats, and producers learn the offsets. */
typedef struct {
    int64_t since, last; /* heartbeats of this generation */
    int32_t generation;
} membership;

static kafka_table memberships = KAFKA_TABLE_OF(membership, "clients");      /* by client */
static kafka_table log_ends = KAFKA_TABLE_OF(int64_t, "written partitions"); /* by broker, topic and partition */

static void
add_sample(const kafka_event *event, consumer *reader, bool is_committed, int64_t lag)
{
    trend *series = is_committed ? &reader->committed : &reader->fetched;
    sample now = { lag, reader->high_watermark };

    if (reader->is_worst_committed == is_committed && lag - reader->worst.first.lag < MIN_GROWTH)
        reader->worst.samples.count = 0;
    if (series->samples.count > 0 && lag > series->first.lag &&
        event->now.ns - series->samples.last.ns < SAMPLE_INTERVAL)
        return;
    if (series->samples.count == 0 || lag <= series->last.lag ||
        series->samples.last_connection.id != event->connection->id)
        *series = (trend){ .first = now };
    series->last = now;
    kafka_extend_run(&series->samples, event->connection, event->now);

    int64_t growth = lag - series->first.lag, produced = now.high_watermark - series->first.high_watermark;
    if (series->samples.count >= MAX(MIN_SAMPLES, reader->worst.samples.count) && growth >= MIN_GROWTH &&
        growth <= produced && growth >= produced / 100 * MIN_SHORTFALL &&
        event->now.ns - series->samples.first.ns >= MIN_DURATION) {
        reader->worst = *series;
        reader->is_worst_committed = is_committed;
    }
}

static void
add_offsets(const kafka_event *event, bool is_commit)
{
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_topic *topic = (is_commit ? row->offset : row->lag) >= 0 ? kafka_topic_of(row->topic) : NULL;
        consumer *reader =
            topic ? kafka_table_get(&consumers, (kafka_key){ event->connection->client, topic, row->partition }) : NULL;
        if (!reader)
            continue;
        reader->topic = topic;
        reader->partition = row->partition;
        if (!is_commit) {
            bool is_limited = event->message->exchange->is_read_committed && row->last_stable_offset >= 0;
            reader->high_watermark = is_limited ? row->last_stable_offset : row->high_watermark;
            reader->position = row->high_watermark - row->lag;
            kafka_extend_run(&reader->fetches, event->connection, event->now);
        }
        add_sample(event, reader, is_commit,
                   MAX(reader->high_watermark - (is_commit ? row->offset : reader->position), 0));
    }
}

static void
on_request(const kafka_event *event)
{
    if (event->message->exchange->api_key == KAFKA_API_OFFSET_COMMIT) {
        add_offsets(event, true);
    } else if (event->group) {
        membership *member = kafka_table_get(&memberships, (kafka_key){ .first = event->connection->client });
        if (member->generation != event->request->generation)
            *member = (membership){ member->generation > 0 ? event->now.ns : 0, 0, event->request->generation };
        member->last = event->now.ns;
    }
}

static void
on_response(const kafka_event *event)
{
    const kafka_exchange *exchange = event->message->exchange;

    if (exchange->api_key == KAFKA_API_FETCH && !exchange->is_of_follower)
        add_offsets(event, false);
    if (exchange->api_key != KAFKA_API_PRODUCE || !kafka_table_first(&memberships))
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        int64_t *end = kafka_table_get(
            &log_ends, (kafka_key){ kafka_broker_of(event->connection), kafka_topic_of(row->topic), row->partition });
        *end = MAX(*end, row->offset);
    }
}

static void
check_stall(const consumer *reader, int64_t capture_end)
{
    const kafka_connection_ref *connection = &reader->fetches.last_connection;
    const kafka_connection *still_open = kafka_open_connection(*connection);
    kafka_moment fetched = reader->fetches.last;
    const membership *member = kafka_table_find(&memberships, (kafka_key){ .first = connection->client });
    const int64_t *end =
        kafka_table_find(&log_ends, (kafka_key){ connection->broker, reader->topic, reader->partition });

    if (!member || !end || member->since > fetched.ns || member->last - fetched.ns < MIN_STALL ||
        capture_end - member->last >= MIN_STALL ||
        (still_open && member->last - still_open->last_response.ns < MIN_STALL) ||
        kafka_has_gap_after(*connection, fetched.frame) || *end - reader->high_watermark < MIN_GROWTH)
        return;

    kafka_occurrence found = { .cause = &growing_lag,
                               .connection = *connection,
                               .when = fetched,
                               .weight = *end - reader->position,
                               .subject = { .client = connection->client,
                                            .topic = reader->topic,
                                            .group = kafka_only_group(connection->client) } };
    found.subject.variant = found.advice = stall_advice;
    kafka_add_evidence(
        &found,
        "Its last records ended at offset %" PRId64
        " in frame %u. It sent heartbeats for %.0f s more, while producers reached offset %" PRId64
        ". The application probably hangs; it could also have paused, or read from a replica outside the capture.",
        reader->position, fetched.frame, kafka_seconds(member->last - fetched.ns), *end);
    kafka_report(&found, "%s has stopped fetching %s-%d, and its lag grew to %" PRId64 " records",
                 connection->client->label, reader->topic->name, reader->partition, found.weight);
}

static void
judge(void *entry)
{
    const consumer *reader = entry;

    const trend *worst = &reader->worst;
    if (reader->fetches.count > 0)
        check_stall(reader, kafka_now.ns);
    if (worst->samples.count == 0)
        return;
    double seconds = kafka_run_seconds(&worst->samples);
    int64_t produced = worst->last.high_watermark - worst->first.high_watermark;
    kafka_occurrence found = kafka_occurrence_of_run(&worst->samples, &growing_lag);
    found.subject.topic = reader->topic;
    found.subject.group = kafka_only_group(found.subject.client);
    found.weight = worst->last.lag - worst->first.lag;
    found.total = 0; /* the count is that of partitions */
    kafka_add_evidence(&found,
                       "Over %.0f s, producers wrote %.0f records a second; the consumer %s %.0f a second. It had not "
                       "caught up when the capture ended.",
                       seconds, (double)produced / seconds, reader->is_worst_committed ? "committed" : "read",
                       (double)(produced - found.weight) / seconds);
    kafka_report(&found, "%s falls behind: its lag grew from %" PRId64 " to %" PRId64 " records in %s-%d",
                 found.subject.client->label, worst->first.lag, worst->last.lag, reader->topic->name,
                 reader->partition);
}

static void
on_capture_end(const kafka_event *event _U_)
{
    kafka_table_conclude(&consumers);
}

const kafka_analyzer kafka_growing_lag_analyzer = {
    .causes = KAFKA_CAUSES(&growing_lag),
    .apis = KAFKA_APIS(KAFKA_API_FETCH, KAFKA_API_OFFSET_COMMIT, KAFKA_API_PRODUCE, KAFKA_API_HEARTBEAT,
                       KAFKA_API_CONSUMER_GROUP_HEARTBEAT),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_OFFSET),
    .on_request = on_request,
    .on_response = on_response,
    .on_capture_end = on_capture_end,
};
