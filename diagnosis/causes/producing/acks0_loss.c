/* acks0_loss.c
 * A broker rejects records that were sent with acks=0
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/*
 * With acks=0, a broker reports any error by closing the connection. It reads one request at a time, so the rejected
 * request and all later ones are lost. A restart closes in the same way, so the broker has to be seen serving on.
 */

#define MAX_REACTION  (2 * KAFKA_SECOND)        /* from the last Produce to the close; later, the connection was idle */
#define MAX_QUEUED    (250 * KAFKA_MILLISECOND) /* from an unusually large request to a close that is put down to it */
#define MAX_SHUTDOWN  KAFKA_SECOND              /* a broker that stops has closed all connections after this time */
#define MIN_RESTART   (3 * KAFKA_SECOND)        /* no broker is back earlier */
#define MIN_CLOSES    2                         /* if a restart cannot be ruled out */
#define UNUSUAL_RATIO 2                         /* of a request's size to the largest earlier one */

static kafka_cause loss = {
    .on_wire =
        "A running broker closes the connection right after a Produce with acks=0, as it does when it rejects records",
    .chart = KAFKA_CHART_RECORDS,
    .name = "acks0_loss",
    .title = "Records with acks=0 are lost",
    .severity = KAFKA_ERROR,
    .advice = "The broker logs the reason with \"Closing connection due to error during produce request\": often a "
              "batch above max.message.bytes, a missing ACL or a leader that has moved. With acks=1 or acks=all, "
              "the producer learns of errors and can retry.",
    .explains = KAFKA_UNANSWERED,
};

/* A request with acks=0. */
typedef struct {
    kafka_moment sent;
    const kafka_topic *topic; /* of its largest batch */
    int32_t size;
} suspect;

typedef struct {
    suspect last; /* before the close */
    suspect unusual;
    int32_t largest;
} connection_state;

/* A close, until it is known whether the broker serves on. */
typedef struct {
    suspect request;
    kafka_connection_ref connection;
    kafka_moment closed;
} pending_close;

typedef struct {
    kafka_run closes;
    bool is_confirmed;
} tally;

static void judge_unconfirmed(void *entry);

static kafka_table brokers = KAFKA_TABLE_OF(bool, "endpoints", .lifetime = KAFKA_LASTING); /* own the closes */
static kafka_table closes = KAFKA_TABLE_OF(pending_close, "closed connections", .has_owners = true,
                                           .lifetime = KAFKA_DEFAULT_LIFETIME, .conclude = judge_unconfirmed);
static kafka_table tallies = KAFKA_TABLE_OF(tally, "topics of producers"); /* by client and topic */

static void
count_close(const pending_close *close, bool is_confirmed)
{
    const suspect *request = &close->request;
    tally *sum = kafka_table_get(&tallies, (kafka_key){ close->connection.client, request->topic, 0 });
    kafka_run *run = &sum->closes;

    if (is_confirmed)
        sum->is_confirmed = true;
    kafka_add_span_to_run(run, close->connection, request->sent, close->closed);
    if (!sum->is_confirmed && (run->count < MIN_CLOSES || run->last.ns - run->first.ns < MAX_REACTION + MAX_SHUTDOWN))
        return;

    kafka_occurrence found = kafka_occurrence_of_run(run, &loss);
    found.subject.topic = request->topic;

    const char *restart = "";
    if (is_confirmed)
        restart = " It keeps answering other requests, so it has not restarted.";
    else if (!sum->is_confirmed)
        restart = " A restart at that moment would look the same.";
    kafka_add_evidence(&found,
                       "%s closes the connection in frame %u, after the Produce request of %d bytes in frame %u. That "
                       "is a broker's only way to reject a request with acks=0.%s",
                       close->connection.broker->label, close->closed.frame, request->size, request->sent.frame,
                       restart);
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_TOPIC,
                 "%s %sloses records for %s, and with acks=0 it is not told", found.subject.client->label,
                 sum->is_confirmed ? "" : "probably ", kafka_mention_topic(request->topic));
}

static void
judge_unconfirmed(void *entry)
{
    const pending_close *close = entry;

    if (!kafka_went_down(close->connection.broker, close->closed.frame))
        count_close(close, false);
}

static pending_close *
newest_close(const kafka_connection *connection)
{
    const bool *broker = kafka_table_first(&closes)
                             ? kafka_table_find(&brokers, (kafka_key){ .first = kafka_broker_of(connection) })
                             : NULL;

    return broker ? kafka_first_owned(&closes, kafka_owner_of(broker)) : NULL;
}

static const kafka_topic *
main_topic(const kafka_message_summary *message)
{
    const kafka_partition_row *largest = NULL;

    for (const kafka_partition_row *row = message->partitions; row; row = row->next)
        if (row->records && (!largest || row->records->bytes > largest->records->bytes))
            largest = row;
    return largest ? kafka_topic_of(largest->topic) : NULL;
}

static void
on_request(const kafka_event *event)
{
    connection_state *state = event->state;

    if (!event->message->exchange->no_response || event->request->is_cut_by_close)
        return;
    if (event->connection->closed.frame == 0) {
        state->last = (suspect){ event->now, main_topic(event->message), event->message->size };
        if (state->largest > 0 && state->last.size / UNUSUAL_RATIO > state->largest)
            state->unusual = state->last;
        state->largest = MAX(state->largest, state->last.size);
    }
}

static void
on_response(const kafka_event *event)
{
    connection_state *state = event->state;
    uint32_t opened = event->connection->opened.frame;
    uint32_t served = event->request ? event->request->sent.frame : event->now.frame;

    if (served > state->last.sent.frame)
        state->last.topic = NULL;
    if (served > state->unusual.sent.frame)
        state->unusual.topic = NULL;

    pending_close *close = newest_close(event->connection);
    if (!close || (opened < close->closed.frame && event->now.ns - close->closed.ns < MAX_SHUTDOWN))
        return;
    for (pending_close *next; close; close = next) {
        next = kafka_next_owned(close);
        count_close(close, event->now.ns - close->closed.ns < MIN_RESTART || (opened && opened < close->closed.frame));
        kafka_table_remove(close);
    }
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const connection_state *state = event->state;

    if (!connection->is_established && connection->has_ended && !kafka_has_savepoint()) /* the broker has stopped */
        for (pending_close *close = newest_close(connection); close; close = newest_close(connection))
            kafka_table_remove(close);

    /* Unless both sides are seen to close, the capture may lack an earlier FIN of the client. */
    if (connection->closed_by != KAFKA_BROKER || !connection->has_ended || !state->last.topic ||
        connection->closed.ns - state->last.sent.ns > MAX_REACTION)
        return;

    bool is_unusual = state->unusual.topic && connection->closed.ns - state->unusual.sent.ns <= MAX_QUEUED;
    const bool *broker = kafka_table_get(&brokers, (kafka_key){ .first = kafka_broker_of(connection) });
    pending_close *close =
        kafka_table_get(&closes, (kafka_key){ kafka_owner_of(broker), NULL, (int64_t)connection->id });
    *close = (pending_close){ is_unusual ? state->unusual : state->last, kafka_ref(connection), connection->closed };
}

const kafka_analyzer kafka_acks0_loss_analyzer = {
    .causes = KAFKA_CAUSES(&loss),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_response = on_response,
    .on_end = on_end,
    .concluded = KAFKA_TABLES(&closes),
};
