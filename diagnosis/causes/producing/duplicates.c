/* duplicates.c
 * A producer without idempotence repeats records that the broker has appended
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "conversation/connection_table.h"
#include "diagnosis/core/runs.h"

/*
 * A leader appends a batch before it waits for the replicas, so an error after that wait comes with the base offset.
 * Without a response, only a gap before the next base offset shows that the batch was appended.
 *
 * Java repeats a batch unchanged. librdkafka builds a new one, which begins with the same record and may contain
 * more. Equal batches are no retry unless the earlier one has failed. For the client, it has also failed if the
 * broker's response never arrives.
 */

#define MAX_BATCHES    32                  /* that are remembered of a partition until they succeed */
#define RETRY_LIFETIME (10 * KAFKA_MINUTE) /* librdkafka gives up after five minutes by default, Java after two */

static kafka_cause duplicates = {
    .on_wire = "A producer without idempotence resends a batch that was already written. It is only a note if other "
               "producers' writes make the evidence uncertain",
    .chart = KAFKA_CHART_RECORDS,
    .name = "duplicate_records",
    .title = "Records are written twice",
    .severity = KAFKA_WARNING,
    .advice = "Set enable.idempotence=true, with acks=all; the broker then discards what it already has. Consumers "
              "still receive the duplicates that are already written. Setting retries to 0 would lose records instead.",
    .follows_its_errors = true,
};

/* Copies of records that failed attempts have left in the log. */
typedef struct {
    int64_t known;      /* records with an offset */
    int64_t end;        /* the offset after the last of them */
    int64_t possible;   /* records whose fate no response has shown */
    kafka_moment since; /* the first attempt */
    kafka_connection_ref connection;
    bool is_response_lost; /* of the last attempt */
} copies;

typedef struct {
    kafka_connection_ref connection;
    unsigned request; /* its number in the connection */
    kafka_moment sent;
    int64_t first_timestamp, max_timestamp;
    int64_t count;
    uint32_t crc;
    bool has_failed;
    uint64_t response_end; /* TCP position after a response without an error; 0: there is none */
    copies earlier;        /* once it has failed or is answered, including its own */
} attempt;

/* What a client writes to a partition. It owns the attempts. */
typedef struct {
    uint64_t attempts;
    int64_t next_offset; /* after the last batch that is known to be appended */
    uint32_t next_frame; /* that has shown it; 0: none */
    int64_t unanswered;  /* records with an unknown fate since then */
    int64_t appended;    /* such records that a gap in the offsets accounts for, until they are repeated */
    bool is_explained;   /* the last gap is not also the work of other producers */
    bool is_shared;      /* offsets have shown other producers */
} partition_state;

/* The retries that have written duplicates. */
typedef struct {
    kafka_run retries;
    uint64_t records;
} duplication;

typedef struct {
    duplication proven, possible;
    bool is_inferred; /* some are proven only by a gap */
} tally;

static kafka_table partitions = KAFKA_TABLE_OF(partition_state, "partitions of producers");
static kafka_table attempts = KAFKA_TABLE_OF(attempt, "batches", .has_owners = true, .lifetime = RETRY_LIFETIME);
static kafka_table tallies = KAFKA_TABLE_OF(tally, "topics of producers"); /* by client and topic */

static void
add_copies(copies *sum, const copies *more)
{
    if (more->known + more->possible == 0)
        return;
    if (sum->since.frame == 0 || more->since.frame < sum->since.frame) {
        sum->since = more->since;
        sum->connection = more->connection;
    }
    sum->known += more->known;
    sum->possible += more->possible;
    sum->end = MAX(sum->end, more->end);
}

static void
fail_unanswered(partition_state *partition, attempt *batch)
{
    batch->has_failed = true;
    partition->unanswered += batch->count;
    add_copies(&batch->earlier,
               &(copies){ .possible = batch->count, .since = batch->sent, .connection = batch->connection });
}

/* --------------------------------------------------------------------------------------------------------- requests */

static bool
is_same(const attempt *batch, const attempt *failed)
{
    return batch->crc == failed->crc && batch->count == failed->count;
}

static bool
may_contain(const attempt *batch, const attempt *failed)
{
    return failed->first_timestamp > 0 && failed->first_timestamp >= batch->first_timestamp &&
           failed->max_timestamp <= batch->max_timestamp && failed->count < batch->count;
}

/* A successful attempt is kept until the client's TCP acknowledges the response. False if it is removed. */
static bool
check_delivery(attempt *answered, const attempt *batch)
{
    const kafka_connection *connection = kafka_connection_with_id(answered->connection.id);

    if (!connection || connection->from_broker->acknowledged >= answered->response_end) {
        kafka_table_remove(answered);
        return false;
    }

    bool is_broken = connection->closed_by != KAFKA_NOBODY || connection->from_broker->path.oldest.attempts > 0;
    answered->earlier.is_response_lost = is_broken && connection->id != batch->connection.id;
    answered->has_failed = answered->earlier.is_response_lost;
    return true;
}

/* Has the client sent `batch` on another connection, after that of an attempt has ended without a response? */
static bool
is_abandoned(const attempt *earlier, const attempt *batch)
{
    if (earlier->has_failed || earlier->response_end != 0 || earlier->connection.id == batch->connection.id)
        return false;
    return !kafka_open_connection(earlier->connection) &&
           !kafka_has_gap_after(earlier->connection, earlier->sent.frame);
}

/* The failed attempt with which a batch begins; NULL if it is no retry. Notices attempts that the client has left. */
static attempt *
find_original(partition_state *partition, const attempt *batch)
{
    attempt *original = NULL;

    for (attempt *at = kafka_first_owned(&attempts, kafka_owner_of(partition)), *next; at; at = next) {
        next = kafka_next_owned(at);
        if (at->response_end != 0 && !check_delivery(at, batch))
            continue;
        if (is_abandoned(at, batch))
            fail_unanswered(partition, at);
        bool begins_batch = at->first_timestamp == batch->first_timestamp && may_contain(batch, at);
        if (at->has_failed && (is_same(batch, at) || (!original && begins_batch)))
            original = at;
    }
    return original;
}

/* The retry takes the place of the attempts that it contains. */
static void
take_over(partition_state *partition, attempt *batch, attempt *original)
{
    int64_t room = batch->count - original->count;

    batch->earlier = original->earlier;
    kafka_table_remove(original);
    for (attempt *at = kafka_first_owned(&attempts, kafka_owner_of(partition)), *next; at; at = next) {
        next = kafka_next_owned(at);
        if (at->has_failed && at->count <= room && may_contain(batch, at)) {
            room -= at->count;
            add_copies(&batch->earlier, &at->earlier);
            kafka_table_remove(at);
        }
    }
}

static void
on_request(const kafka_event *event)
{
    if (event->message->exchange->no_response)
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        const kafka_record_counts *records = row->records;
        if (!records || records->producer.id >= 0 || records->count == 0 || !kafka_topic_of(row->topic))
            continue;

        partition_state *partition = kafka_table_get(&partitions, kafka_key_of_row(event->connection->client, row));
        attempt batch = { .connection = kafka_ref(event->connection),
                          .request = event->message->exchange->number,
                          .sent = event->now,
                          .first_timestamp = records->first_timestamp,
                          .max_timestamp = records->max_timestamp,
                          .count = records->count,
                          .crc = records->crc };
        attempt *original = find_original(partition, &batch);
        if (original)
            take_over(partition, &batch, original);

        kafka_key slot = { kafka_owner_of(partition), NULL, (int64_t)(partition->attempts % MAX_BATCHES) };
        partition->attempts++;
        *(attempt *)kafka_table_get(&attempts, slot) = batch;
    }
}

/* -------------------------------------------------------------------------------------------------------- responses */

static const char *
describe_fate(const copies *earlier, bool is_proven)
{
    if (earlier->is_response_lost)
        return "The broker had confirmed them at a lower offset, but the client's TCP had not acknowledged that "
               "response.";
    if (earlier->known > 0)
        return "The response to the earlier attempt has a lower offset for them.";
    if (is_proven)
        return "The earlier attempt was not confirmed, but the offsets have advanced by its records.";
    return "The earlier attempt was not confirmed, and the offsets do not show whether it was written.";
}

static void
report(const kafka_event *event, const kafka_partition_row *row, const attempt *batch, int64_t inferred,
       int64_t possible)
{
    const kafka_topic *topic = kafka_topic_of(row->topic);
    const copies *earlier = &batch->earlier;
    tally *sum = kafka_table_get(&tallies, (kafka_key){ event->connection->client, topic, 0 });
    bool is_proven = earlier->known + inferred > 0;

    if (!is_proven && sum->proven.retries.count > 0)
        return;
    if (inferred > 0)
        sum->is_inferred = true;

    duplication *written = is_proven ? &sum->proven : &sum->possible;
    written->records += (uint64_t)(is_proven ? earlier->known + inferred : possible);
    kafka_join_runs(&written->retries, &(kafka_run){ .count = 1,
                                                     .first = earlier->since,
                                                     .last = event->now,
                                                     .first_connection = earlier->connection,
                                                     .last_connection = kafka_ref(event->connection) });

    kafka_occurrence found = kafka_occurrence_of_run(&written->retries, &duplicates);
    found.subject.topic = topic;
    found.weight += is_proven ? INT32_MAX : 0;
    kafka_rate(&found, is_proven ? KAFKA_WARNING : KAFKA_NOTE);
    kafka_add_evidence(
        &found,
        "The producer is not idempotent: it has no producer ID. Frame %u repeats the records of frame %u, and they are "
        "appended to %s-%d at offset %" PRId64 ". %s",
        batch->sent.frame, earlier->since.frame, kafka_mention_topic(topic), row->partition, row->offset,
        describe_fate(earlier, is_proven));

    const char *verb = "may have written";
    if (is_proven)
        verb = sum->is_inferred ? "have probably written at least" : "have written at least";
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_TOPIC, "Retries of %s %s %" PRIu64 " duplicate record%s to %s",
                 found.subject.client->label, verb, written->records, KAFKA_PLURAL(written->records),
                 kafka_mention_topic(topic));
}

static void
advance(partition_state *partition, const kafka_event *event, int64_t offset, int64_t count)
{
    bool is_known = partition->next_frame != 0 && offset >= partition->next_offset &&
                    event->connection->last_gap <= partition->next_frame &&
                    event->connection->client->last_gap <= partition->next_frame;
    int64_t gap = offset - partition->next_offset;

    if (is_known && gap > partition->unanswered)
        partition->is_shared = true;
    if (partition->unanswered > 0) {
        partition->is_explained = is_known && (gap == 0 || !partition->is_shared);
        partition->appended = partition->is_explained ? gap : 0;
    }
    partition->unanswered = 0;
    partition->next_offset = offset + count;
    partition->next_frame = event->now.frame;
}

/* Counts the earlier copies of a batch that is now in the log. */
static void
settle(partition_state *partition, const kafka_event *event, const kafka_partition_row *row, attempt *batch)
{
    advance(partition, event, row->offset, batch->count);
    if (batch->earlier.end > row->offset) /* the log was truncated */
        batch->earlier.known = 0;

    int64_t inferred = MIN(batch->earlier.possible, partition->appended);
    int64_t possible = partition->is_explained ? 0 : batch->earlier.possible;
    partition->appended -= inferred;
    if (batch->earlier.known + inferred + possible > 0)
        report(event, row, batch, inferred, possible);
    batch->earlier = (copies){
        .known = batch->count, .end = row->offset + batch->count, .since = batch->sent, .connection = batch->connection
    };
}

static void
answer(partition_state *partition, const kafka_event *event, const kafka_partition_row *row, attempt *batch)
{
    bool has_offset = row->offset >= 0 && row->offset < INT64_MAX - batch->count;
    bool has_waited =
        row->error == KAFKA_CODE_REQUEST_TIMED_OUT || row->error == KAFKA_CODE_NOT_ENOUGH_REPLICAS_AFTER_APPEND;

    batch->has_failed = row->error != 0 || event->connection->closed_by == KAFKA_CLIENT;
    if (has_offset && (row->error == 0 || has_waited))
        settle(partition, event, row, batch);
    else if (has_offset || has_waited) /* the next leader may lack the batch */
        fail_unanswered(partition, batch);
    if (!batch->has_failed)
        batch->response_end = event->connection->from_broker->sent_end;

    /* A retry makes duplicates only if this attempt may be in the log. A lost response also causes a retry. */
    bool has_left_copies = batch->has_failed && batch->earlier.known + batch->earlier.possible > 0;
    bool awaits_delivery = !batch->has_failed && has_offset && batch->response_end != 0;
    if (!has_left_copies && !awaits_delivery)
        kafka_table_remove(batch);
}

static void
on_response(const kafka_event *event)
{
    if (!kafka_table_first(&attempts) || event->message->is_partial)
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        partition_state *partition = kafka_table_find(&partitions, kafka_key_of_row(event->connection->client, row));
        attempt *batch = partition ? kafka_first_owned(&attempts, kafka_owner_of(partition)) : NULL;
        while (batch &&
               (batch->connection.id != event->connection->id || batch->request != event->message->exchange->number))
            batch = kafka_next_owned(batch);
        if (batch && !batch->has_failed && batch->response_end == 0)
            answer(partition, event, row, batch);
    }
}

const kafka_analyzer kafka_duplicates_analyzer = {
    .causes = KAFKA_CAUSES(&duplicates),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_RECORDS, KAFKA_OFFSET),
    .on_request = on_request,
    .on_response = on_response,
};
