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
#define MAX_SILENCE     (20 * KAFKA_SECOND) /* after which a stalled member may have left */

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
static kafka_table stalls = KAFKA_TABLE_OF(kafka_failure, "clients");        /* by client, and broker or NULL for all */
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
    if (event->message->exchange->api_key == KAFKA_API_OFFSET_COMMIT)
        add_offsets(event, true);
}

static void
on_setback(const kafka_event *event)
{
    const kafka_subject *subject = &event->setback->subject;

    if (event->setback->habit == KAFKA_STOPPED_FETCHING)
        *(kafka_failure *)kafka_table_get(&stalls, (kafka_key){ subject->client, subject->broker, 0 }) =
            *event->setback;
}

static void
on_response(const kafka_event *event)
{
    const kafka_exchange *exchange = event->message->exchange;

    if (exchange->api_key == KAFKA_API_FETCH && !exchange->is_of_follower)
        add_offsets(event, false);
    if (exchange->api_key != KAFKA_API_PRODUCE || !kafka_table_first(&consumers))
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        int64_t *end = kafka_table_get(
            &log_ends, (kafka_key){ kafka_broker_of(event->connection), kafka_topic_of(row->topic), row->partition });
        *end = MAX(*end, row->offset);
    }
}

/* The stall that has followed the last fetch, and still lasts; NULL if there is none. */
static const kafka_failure *
find_stall(const kafka_run *fetches, const kafka_broker *broker)
{
    const kafka_failure *stall = kafka_table_find(&stalls, (kafka_key){ fetches->last_connection.client, broker, 0 });

    return stall && stall->series.first.ns <= fetches->last.ns && fetches->last.ns < stall->when.ns &&
                   kafka_now.ns - stall->when.ns < MAX_SILENCE
               ? stall
               : NULL;
}

static void
check_stall(const consumer *reader)
{
    const kafka_connection_ref *connection = &reader->fetches.last_connection;
    kafka_moment fetched = reader->fetches.last;
    const kafka_failure *stall = find_stall(&reader->fetches, NULL);
    const int64_t *end =
        kafka_table_find(&log_ends, (kafka_key){ connection->broker, reader->topic, reader->partition });

    if (!stall)
        stall = find_stall(&reader->fetches, connection->broker);
    if (!stall || !end || kafka_has_gap_after(*connection, fetched.frame) || *end - reader->high_watermark < MIN_GROWTH)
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
        reader->position, fetched.frame, kafka_seconds(stall->when.ns - fetched.ns), *end);
    kafka_report(&found, "%s has stopped fetching %s-%d, and its lag grew to %" PRId64 " records",
                 connection->client->label, reader->topic->name, reader->partition, found.weight);
}

static void
judge(void *entry)
{
    const consumer *reader = entry;

    const trend *worst = &reader->worst;
    if (reader->fetches.count > 0)
        check_stall(reader);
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
    .apis = KAFKA_APIS(KAFKA_API_FETCH, KAFKA_API_OFFSET_COMMIT, KAFKA_API_PRODUCE),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_OFFSET),
    .on_request = on_request,
    .on_response = on_response,
    .on_setback = on_setback,
    .on_capture_end = on_capture_end,
};
