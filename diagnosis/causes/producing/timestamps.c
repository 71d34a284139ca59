/* timestamps.c
 * A producer gives its records timestamps that are far from the present
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "diagnosis/rules/violations.h"

/*
 * Old timestamps are normal in mirroring and backfills, and the capture's clock may be the wrong one. So a timestamp
 * counts only if the broker rejects it, if it is in the wrong unit, or if it is ahead of a clock that others share.
 */

/* Milliseconds */
#define MAX_SKEW    (60 * 1000)
#define MAX_AHEAD   (3600 * 1000) /* the default of log.message.timestamp.after.max.ms in Kafka 4 */
#define YEAR_1971   INT64_C(31536000000)
#define MIN_SECONDS INT64_C(1000000000)       /* a time after 2001, in seconds */
#define MIN_MICROS  INT64_C(1000000000000000) /* the same in microseconds */

static kafka_cause wrong = {
    .on_wire = "The broker returns INVALID_TIMESTAMP. Or it accepts timestamps that are in the wrong unit, over an "
               "hour ahead, or so old (1970) that retention deletes the records at once",
    .name = "wrong_timestamps",
    .title = "Records have wrong timestamps",
    .severity = KAFKA_ERROR,
    .advice = "Check the clocks of producer and broker, and that the application passes milliseconds since 1970. "
              "Retention and time lookups use these timestamps. The topic's message.timestamp.before.max.ms and "
              "message.timestamp.after.max.ms set the limits; message.timestamp.type=LogAppendTime discards the "
              "producer's times.",
};

/* The numbers of the last such requests in the connection, plus 1 */
typedef struct {
    unsigned unusual, of_wrong_type;
} connection_state;

typedef struct {
    kafka_run rejected, accepted;
    int64_t first_offset; /* of the accepted ones */
    int32_t first_partition;
    bool is_deleted; /* the log start offset has passed it */
} tally;

static kafka_table tallies = KAFKA_TABLE_OF(tally, "topics of producers");                 /* by client and topic */
static kafka_table punctual = KAFKA_TABLE_OF(bool, "captures", .lifetime = KAFKA_LASTING); /* see has_right_clock() */

/* Do the timestamps of any producer agree with the capture's clock? */
static bool
has_right_clock(void)
{
    return kafka_table_first(&punctual) != NULL;
}

static int64_t
milliseconds_of(kafka_moment moment)
{
    return kafka_timestamp_of(moment) / KAFKA_MILLISECOND;
}

/* A capture of 1970 has no date: it is made from pasted bytes, or its host's clock was never set. */
static bool
is_unusual(int64_t timestamp, int64_t now)
{
    return timestamp >= 0 && now >= YEAR_1971 && (timestamp - now > MAX_AHEAD || timestamp < YEAR_1971);
}

/* The timestamp of a batch that is farthest from the time of its request; negative if it has none. */
static int64_t
farthest(int64_t first, int64_t max, int64_t now)
{
    return first < 0 || max < 0 ? KAFKA_ABSENT : max - now > now - first ? max : first;
}

static void
on_request(const kafka_event *event)
{
    connection_state *state = event->state;
    int64_t now = milliseconds_of(event->now);

    /* A batch of the type LogAppendTime gets INVALID_TIMESTAMP whatever its time is; the violation explains that. */
    for (const kafka_violation *violation = event->message->violations; violation; violation = violation->next)
        if (violation->rule == KAFKA_RULE_TIMESTAMP_TYPE)
            state->of_wrong_type = event->message->exchange->number + 1;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        int64_t timestamp =
            row->records ? farthest(row->records->first_timestamp, row->records->max_timestamp, now) : KAFKA_ABSENT;
        if (is_unusual(timestamp, now))
            state->unusual = event->message->exchange->number + 1;
        else if (timestamp >= 0 && !has_right_clock() && ABS(timestamp - now) < MAX_SKEW)
            kafka_table_add(&punctual, (kafka_key){ 0 });
    }
}

static int64_t
timestamp_of(const kafka_event *event, const kafka_sent_batch *batch)
{
    return farthest(batch->first_timestamp, batch->max_timestamp, milliseconds_of(event->request->sent));
}

static const char *
unit_of(int64_t timestamp)
{
    if (timestamp >= MIN_MICROS)
        return " That looks like microseconds or nanoseconds.";
    return timestamp >= MIN_SECONDS && timestamp < YEAR_1971 ? " That looks like seconds." : "";
}

static void
report(const kafka_event *event, const kafka_sent_batch *batch, const kafka_run *run, kafka_severity severity,
       const char *fate, const char *remark)
{
    int64_t now = milliseconds_of(event->request->sent), timestamp = timestamp_of(event, batch);
    double ahead = (double)(timestamp - now) / 1000, distance = ABS(ahead);
    double unit = distance >= 2 * 86400 ? 86400 : distance >= 3600 ? 3600 : 1;
    kafka_occurrence found = kafka_occurrence_of_run(run, &wrong);
    char comparison[80] = "";

    found.subject.topic = batch->topic;
    found.weight += (int64_t)severity << 40;
    kafka_rate(&found, severity);
    if (now >= YEAR_1971)
        snprintf(comparison, sizeof comparison, ", %.1f %s %s the time of capture", distance / unit,
                 unit > 3600 ? "days"
                 : unit > 1  ? "h"
                             : "s",
                 ahead > 0 ? "after" : "before");
    kafka_add_evidence(&found, "The batch in frame %u has the timestamp %" PRId64 "%s.%s %s",
                       event->request->sent.frame, timestamp, comparison, unit_of(timestamp), remark);
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_TOPIC, "Records from %s for %s are %s",
                 found.subject.client->label, kafka_mention_topic(batch->topic), fate);
}

static tally *
count_batch(const kafka_event *event, const kafka_sent_batch *batch, bool is_rejected)
{
    tally *sum = kafka_table_get(&tallies, (kafka_key){ event->connection->client, batch->topic, 0 });
    kafka_connection_ref ref = kafka_ref(event->connection);

    kafka_add_span_to_run(is_rejected ? &sum->rejected : &sum->accepted, ref, event->request->sent, event->now);
    return sum;
}

static void
on_rejected(const kafka_event *event, const kafka_sent_batch *batch)
{
    bool agrees = ABS(timestamp_of(event, batch) - milliseconds_of(event->request->sent)) < MAX_SKEW;

    report(event, batch, &count_batch(event, batch, true)->rejected, KAFKA_ERROR, "rejected for a wrong timestamp",
           agrees ? "The broker answers with INVALID_TIMESTAMP. Its clock may differ from that of the capturing host, "
                    "the topic's limit may be tight, or another record of the batch may be too old."
                  : "The broker answers with INVALID_TIMESTAMP.");
}

static void
on_accepted(const kafka_event *event, const kafka_sent_batch *batch, int64_t offset, int64_t log_start)
{
    tally *sum = count_batch(event, batch, false);
    bool has_wrong_unit = *unit_of(timestamp_of(event, batch)) != '\0';

    if (sum->accepted.count == 1) {
        sum->first_offset = offset;
        sum->first_partition = batch->partition;
    }
    if (timestamp_of(event, batch) >= YEAR_1971) {
        bool is_certain = has_wrong_unit || has_right_clock();
        report(event, batch, &sum->accepted, is_certain ? KAFKA_WARNING : KAFKA_NOTE, "dated in the future",
               is_certain ? "The broker accepts it, and time-based retention keeps its segment until that date."
                          : "The broker accepts it. The clock of the capturing host could be the wrong one.");
        return;
    }
    sum->is_deleted |=
        batch->partition == sum->first_partition && sum->first_offset >= 0 && log_start > sum->first_offset;
    if (sum->is_deleted)
        report(event, batch, &sum->accepted, KAFKA_ERROR, "dated 1970, and deleted early",
               "The broker accepts it, and the log start offset has already passed the first of these records.");
    else if (has_wrong_unit)
        report(event, batch, &sum->accepted, KAFKA_WARNING, "dated 1970",
               "The broker accepts it, and time-based retention deletes a segment that has no newer record.");
}

/* Moves to the next field with a role that each partition has once. */
static int64_t
take_number(const kafka_field **rest, kafka_role role)
{
    const kafka_field *field = kafka_find_field(*rest, role);

    *rest = field ? field->next : NULL;
    return field ? field->value.number : KAFKA_ABSENT;
}

static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    const connection_state *state = event->state;
    const kafka_field *times = message->fields, *starts = message->fields;

    if (!event->request || state->of_wrong_type > message->exchange->number)
        return;

    bool is_examined = state->unusual > message->exchange->number && !message->is_partial;
    for (const kafka_partition_row *row = message->partitions; row && (is_examined || message->errors);
         row = row->next) {
        bool is_replaced = take_number(&times, KAFKA_OFFSET_TIME) >= 0; /* by LogAppendTime */
        int64_t log_start = take_number(&starts, KAFKA_LOG_START_OFFSET);
        bool is_rejected = row->error == KAFKA_CODE_INVALID_TIMESTAMP;
        const kafka_sent_batch *batch = is_rejected || (is_examined && row->error == 0 && !is_replaced)
                                            ? kafka_batch_in(event->request, row)
                                            : NULL;
        if (batch && is_rejected && timestamp_of(event, batch) >= 0)
            on_rejected(event, batch);
        else if (batch && is_unusual(timestamp_of(event, batch), milliseconds_of(event->request->sent)))
            on_accepted(event, batch, row->offset, log_start);
    }
}

const kafka_analyzer kafka_timestamps_analyzer = {
    .causes = KAFKA_CAUSES(&wrong),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_RECORDS, KAFKA_OFFSET, KAFKA_OFFSET_TIME, KAFKA_LOG_START_OFFSET),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_response = on_response,
};
