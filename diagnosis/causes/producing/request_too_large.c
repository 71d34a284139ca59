/* request_too_large.c
 * A broker closes the connection when it reads the size of a request
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

#define MIN_SIZE 16384 /* bytes: the default batch.size, below which nobody sets socket.request.max.bytes */

static kafka_cause too_large = {
    .on_wire = "The broker closes the connection when it receives a request that is larger than any it has answered",
    .name = "request_too_large",
    .title = "Request exceeds the broker's size limit",
    .severity = KAFKA_ERROR,
    .advice = "If the broker's log has an InvalidReceiveException, raise its socket.request.max.bytes. Or lower the "
              "producer's max.request.size (librdkafka: message.max.bytes); it then refuses any single record above "
              "that size.",
    .explains = KAFKA_UNANSWERED,
};

typedef struct {
    kafka_run closes;
    uint64_t incomplete; /* requests that were not sent completely */
    int32_t size;        /* of the largest request */
    kafka_moment first_close;
} rejection;

typedef struct {
    int32_t largest; /* of the answered requests */
} connection_state;

static void judge(void *entry);

static kafka_table rejections =
    KAFKA_TABLE_OF(rejection, "rejected clients", .conclude = judge); /* by client and broker */
static kafka_table accepted =
    KAFKA_TABLE_OF(int32_t, "endpoints", .lifetime = KAFKA_LASTING); /* the largest request, by broker */
/* The first request of a connection that is above kafka.max_message_size, so that only its size was read. */
static kafka_table oversized_requests = KAFKA_TABLE_OF(kafka_request, "oversized requests", .has_owners = true);

static void
on_response(const kafka_event *event)
{
    connection_state *state = event->state;

    if (event->request)
        state->largest = MAX(state->largest, event->request->size);
}

/* That preference defaults to the broker's default limit. The first bytes of other protocols are no size at all. */
static void
on_unreadable(const kafka_event *event)
{
    if (!event->message->is_request || event->connection->responses == 0)
        return;

    kafka_request *oversized = kafka_table_get(&oversized_requests, kafka_key_of_connection(event->connection));
    if (oversized->size == 0)
        *oversized = (kafka_request){ .began = event->now, .size = event->message->size, .is_cut_by_close = true };
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const connection_state *state = event->state;
    const kafka_request *request = kafka_rejected_request(connection);
    const kafka_request *oversized = kafka_table_find(&oversized_requests, kafka_key_of_connection(event->connection));
    int32_t *largest = kafka_table_get(&accepted, (kafka_key){ .first = kafka_broker_of(connection) });

    *largest = MAX(*largest, state->largest);
    if (oversized && oversized->began.frame > connection->last_response.frame && connection->closed_by == KAFKA_BROKER)
        request = oversized;

    /* The broker cannot have read the size unless its host has acknowledged it. */
    if (!request || request->size <= MAX(MIN_SIZE, *largest) ||
        connection->from_client->last_acknowledgment < request->began.frame)
        return;

    rejection *known = kafka_table_get(&rejections, (kafka_key){ connection->client, connection->broker, 0 });
    if (known->closes.count == 0)
        known->first_close = connection->closed;
    kafka_extend_run(&known->closes, connection, request->began);
    if (request->is_cut_by_close)
        known->incomplete++;
    known->size = MAX(known->size, request->size);
}

static void
judge(void *entry)
{
    const rejection *known = entry;

    const kafka_run *closes = &known->closes;
    const kafka_broker *broker = closes->last_connection.broker;
    int32_t largest = *(const int32_t *)kafka_table_find(&accepted, (kafka_key){ .first = broker });
    uint32_t closed = known->first_close.frame;
    /* Batches that are filled to the same limit differ by a few percent. */
    int32_t tolerance = closes->count > 1 ? 0 : largest / 10;
    if (known->size - largest <= tolerance || kafka_went_down(broker, closed))
        return;
    if (known->incomplete == 0 && broker->last_active < closed) /* The broker may have stopped instead. */
        return;
    kafka_occurrence found = kafka_occurrence_of_run(closes, &too_large);
    found.subject.broker = broker;
    kafka_add_example(&found, (kafka_sighting){ known->first_close, closes->first_connection });

    char answered[80] = "";
    if (largest > 0)
        snprintf(answered, sizeof answered, " It answers a smaller request, of %d bytes.", largest);
    kafka_add_evidence(
        &found,
        "In frame %u, the broker closes a connection %s.%s A proxy's limit, or a restart at that "
        "moment, would look the same.",
        closed, known->incomplete == closes->count ? "before the announced size has arrived" : "without a response",
        answered);
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s sends a request of %d bytes, which is probably too large for %s",
                 found.subject.client->label, known->size, broker->label);
}

const kafka_analyzer kafka_request_too_large_analyzer = {
    .causes = KAFKA_CAUSES(&too_large),
    .state_size = sizeof(connection_state),
    .on_unreadable = on_unreadable,
    .on_response = on_response,
    .on_end = on_end,
    .concluded = KAFKA_TABLES(&rejections),
};
