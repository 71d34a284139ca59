/* slow_follower.c
 * Writes with acks=all wait for one follower
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/*
 * Some follower is always the last one. It is to blame if it took long from the leader's response to its next request,
 * and a write that has waited is answered right after that request. A follower outside the ISR releases no write.
 */
#define MIN_WAIT    (kafka_slow_ms * KAFKA_MILLISECOND / 2)
#define MAX_RELEASE (25 * KAFKA_MILLISECOND)
#define MIN_WRITES  5
#define LONG_WAIT   (2 * KAFKA_SECOND) /* one such write is enough */
#define MAX_PAUSE   KAFKA_MINUTE       /* between the writes of a series */

static kafka_cause slow_follower = {
    .on_wire =
        "Writes are slow because they wait for one follower's late Fetch requests. This needs a capture at the leader",
    .chart = KAFKA_CHART_WAITS,
    .name = "slow_follower",
    .title = "Writes wait for a slow follower",
    .severity = KAFKA_WARNING,
    .advice = "Check the disk, the GC log and the network link of the follower. More num.replica.fetchers help if it "
              "fetches many partitions. It stays in sync, and keeps delaying writes, as long as it catches up within "
              "replica.lag.time.max.ms.",
    .explains = KAFKA_LATE | KAFKA_WAITING,
};

/* The last request of a follower that was late. */
typedef struct {
    kafka_sighting request;
    int32_t id;
    int64_t offset;
} late_fetch;

typedef struct {
    kafka_run writes;
    uint64_t long_waits; /* writes that took LONG_WAIT or more */
    kafka_longest longest;
} delays;

static kafka_table late_fetches =
    KAFKA_TABLE_OF(late_fetch, "replicated partitions", .lifetime = KAFKA_MINUTE); /* by leader and partition */
static kafka_table followers = KAFKA_TABLE_OF(delays, "followers");                /* by leader and ID */

/* Followers may use another listener than producers. */
static kafka_key
key_of(const kafka_event *event, const kafka_partition_row *row)
{
    return kafka_key_of_row(event->connection->broker->host, row);
}

/* Brokers send each other no Metadata, so a follower's topic IDs often have no name. Its offset then takes its place.
 */
static kafka_key
nameless_key(const kafka_event *event, int32_t partition, uint64_t offset)
{
    return (kafka_key){ event->connection->broker->host, NULL, (int64_t)(offset ^ (uint64_t)partition << 48) };
}

static const late_fetch *
late_fetch_for(const kafka_event *event, const kafka_partition_row *row)
{
    const kafka_sent_batch *sent = kafka_batch_in(event->request, row);
    uint64_t end = (uint64_t)row->offset + (uint64_t)(sent ? sent->count : 1);
    const late_fetch *fetch = kafka_table_find(&late_fetches, nameless_key(event, row->partition, end));

    return fetch ? fetch : kafka_table_find(&late_fetches, key_of(event, row));
}

static void
on_request(const kafka_event *event)
{
    const kafka_follower *follower =
        event->message->exchange->is_of_follower ? kafka_follower_on(event->connection) : NULL;

    if (!follower || follower->away <= MIN_WAIT)
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_topic *topic = kafka_topic_of(row->topic);
        kafka_key key =
            topic && topic->has_name ? key_of(event, row) : nameless_key(event, row->partition, (uint64_t)row->offset);
        *(late_fetch *)kafka_table_get(&late_fetches, key) =
            (late_fetch){ kafka_sighting_at(event), follower->id, row->offset };
    }
}

static void
count_delay(const kafka_event *event, const kafka_partition_row *row, const late_fetch *fetch, int64_t wait)
{
    const kafka_broker *leader = kafka_broker_of(event->connection);
    const kafka_client *follower = fetch->request.connection.client;
    delays *series = kafka_table_get(&followers, (kafka_key){ leader, NULL, fetch->id });

    kafka_sighting sent = kafka_sighting_of(event->connection, event->request->sent);
    if (event->now.ns - series->writes.last.ns > MAX_PAUSE)
        *series = (delays){ 0 };
    kafka_add_span_to_run(&series->writes, sent.connection, sent.when, event->now);
    if (wait >= LONG_WAIT)
        series->long_waits++;
    kafka_keep_longest(&series->longest, sent, kafka_sighting_at(event));
    if (series->writes.count < MIN_WRITES && series->long_waits == 0)
        return;

    kafka_occurrence found = kafka_occurrence_of_run(&series->writes, &slow_follower);
    found.subject = (kafka_subject){ .broker = leader, .variant = follower->host };
    kafka_add_example(&found, fetch->request);
    kafka_add_evidence(&found,
                       "The leader %s answers at least %" PRIu64
                       " slow write%s right after a late Fetch request of this follower. For %s-%d, that is frame %u.",
                       leader->label, found.total, KAFKA_PLURAL(found.total),
                       kafka_mention_topic(kafka_topic_of(row->topic)), row->partition, fetch->request.when.frame);
    kafka_report(&found, KAFKA_SAYS_NONE, "Follower %d (%s) delays writes with acks=all; one of them takes %.3f s",
                 fetch->id, follower->host, kafka_cite_duration(&found, series->longest.first, series->longest.last));
}

static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;

    if (message->exchange->api_key != KAFKA_API_PRODUCE || !event->request || !message->has_times ||
        message->times[KAFKA_BROKER_TIME] <= MIN_WAIT)
        return;
    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        const late_fetch *fetch = kafka_topic_of(row->topic) ? late_fetch_for(event, row) : NULL;
        if (fetch && row->error == 0 && fetch->offset > row->offset &&
            message->first_segment.ns - fetch->request.when.ns <= MAX_RELEASE) {
            count_delay(event, row, fetch, message->times[KAFKA_BROKER_TIME]);
            return;
        }
    }
}

const kafka_analyzer kafka_slow_follower_analyzer = {
    .causes = KAFKA_CAUSES(&slow_follower),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE, KAFKA_API_FETCH),
    .roles = KAFKA_ROLES(KAFKA_OFFSET),
    .on_request = on_request,
    .on_response = on_response,
};
