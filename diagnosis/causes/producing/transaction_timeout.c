/* transaction_timeout.c
 * Transactions that the coordinator aborts because they stay open too long
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/model/liveness.h"
#include "diagnosis/core/analyzer.h"

/*
 * The coordinator aborts a transaction that is older than its timeout, and raises the producer's epoch
 * (TransactionCoordinator.abortTimedOutTransactions). The producer gets the same errors as when a second instance takes
 * over its transactional ID, so only the age of the transaction tells the two apart. That age is known only if the
 * capture would have shown an EndTxn request.
 */
#define DEFAULT_TIMEOUT (60 * KAFKA_SECOND)
#define MAX_OVERDUE     (20 * KAFKA_SECOND) /* twice transaction.abort.timed.out.transaction.cleanup.interval.ms */

static kafka_cause timed_out = {
    .id = KAFKA_CAUSE_TRANSACTION_TIMEOUT,
    .area = KAFKA_AREA_PRODUCING,
    .on_wire = "A producer is fenced in a transaction that has been open for longer than its `transaction.timeout.ms`",
    .chart = KAFKA_CHART_ERRORS,
    .name = "transaction_timeout",
    .title = "Transaction times out",
    .severity = KAFKA_WARNING,
    .advice = "The records of the transaction are discarded, and the application must send them again. Do less work in "
              "each transaction, or raise the producer's transaction.timeout.ms, up to the broker's "
              "transaction.max.timeout.ms. Consumers with read_committed wait for as long as a transaction is open.",
    .explains = KAFKA_REJECTED,
};

typedef struct {
    kafka_sighting began; /* the first accepted request; zero: no transaction is open */
    int64_t last_accepted;
    kafka_sighting refused; /* zero: the producer is not fenced */
    const char *error_name;
} transaction;

typedef struct {
    const char *id;
    const char *group;                /* whose offsets it commits; NULL: unknown */
    int64_t timeout;                  /* 0: unknown */
    kafka_connection_ref coordinator; /* zero: no request to it was captured */
    transaction current;
    transaction suspect; /* a fenced one, until the timeout is known: a producer that recovers sends it again */
} producer;

static void judge(void *entry);

static kafka_table producers =
    KAFKA_TABLE_OF(producer, "transactional producers", .conclude = judge); /* by ID and cluster */

static void
judge(void *entry)
{
    const producer *known = entry;
    const transaction *aborted = &known->suspect;
    int64_t timeout = known->timeout > 0 ? known->timeout : DEFAULT_TIMEOUT;
    int64_t age = aborted->refused.when.ns - aborted->began.when.ns;

    if (aborted->refused.when.frame == 0 || known->coordinator.id == 0 || age <= timeout ||
        aborted->last_accepted - aborted->began.when.ns > timeout + MAX_OVERDUE ||
        kafka_has_gap_after(known->coordinator, aborted->began.when.frame))
        return;

    kafka_occurrence found = { .cause = &timed_out,
                               .subject.client = aborted->refused.connection.client,
                               .subject.group = known->group,
                               .connection = aborted->refused.connection,
                               .when = aborted->refused.when,
                               .since = aborted->began.when,
                               .first_connection = aborted->began.connection,
                               .weight = age };
    kafka_add_evidence(&found,
                       "The transaction of %s is open from frame %u on, and the producer gets %s in frame %u. No other "
                       "producer in the capture takes over this transactional ID in between.",
                       kafka_keep_string(known->id), aborted->began.when.frame, aborted->error_name, found.when.frame);
    kafka_report(&found, "%s kept a transaction open for %.1f s, so the coordinator %saborted it: %s timeout is %.0f s",
                 found.subject.client->label, kafka_seconds(age), known->timeout > 0 ? "" : "probably ",
                 known->timeout > 0 ? "its" : "the default", kafka_seconds(timeout));
}

static void
settle(producer *known)
{
    judge(known);
    known->suspect = (transaction){ 0 };
}

static producer *
producer_of(const kafka_event *event)
{
    const char *id = kafka_parties_of(event->message->exchange)->transactional_id;

    if (!id || !*id)
        return NULL;

    producer *known = kafka_table_get(&producers, (kafka_key){ id, kafka_cluster_at(event->connection), 0 });
    known->id = id;
    if (kafka_parties_of(event->message->exchange)->group_id)
        known->group = kafka_keep_string(kafka_parties_of(event->message->exchange)->group_id);
    return known;
}

static void
on_request(const kafka_event *event)
{
    int16_t api = event->message->exchange->api_key;
    producer *known = api == KAFKA_API_INIT_PRODUCER_ID || api == KAFKA_API_END_TXN ? producer_of(event) : NULL;

    if (!known)
        return;
    known->coordinator = kafka_ref(event->connection);
    if (api == KAFKA_API_INIT_PRODUCER_ID) {
        known->timeout = kafka_number_in(event->message, KAFKA_TRANSACTION_TIMEOUT, 0) * KAFKA_MILLISECOND;
        known->current = (transaction){ 0 };
        settle(known);
    }
}

static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    int16_t api = message->exchange->api_key, error = kafka_first_error(message);
    producer *known = event->request && api != KAFKA_API_INIT_PRODUCER_ID ? producer_of(event) : NULL;

    if (!known)
        return;

    transaction *current = &known->current;
    if (error == KAFKA_CODE_INVALID_PRODUCER_EPOCH || error == KAFKA_CODE_PRODUCER_FENCED ||
        error == KAFKA_CODE_INVALID_TXN_STATE) {
        if (current->began.connection.client != event->connection->client)
            return;
        current->refused = kafka_sighting_of(event->connection, event->now);
        current->error_name = kafka_error_name(message, error);
        known->suspect = *current;
        *current = (transaction){ 0 };
        if (known->timeout > 0)
            settle(known);
    } else if (api == KAFKA_API_END_TXN) {
        *current = (transaction){ 0 };
    } else if (error == 0) {
        if (current->began.when.frame == 0)
            current->began = kafka_sighting_of(event->connection, event->request->sent);
        current->last_accepted = event->request->sent.ns;
    }
}

const kafka_analyzer kafka_transaction_timeout_analyzer = {
    .causes = KAFKA_CAUSES(&timed_out),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE, KAFKA_API_INIT_PRODUCER_ID, KAFKA_API_ADD_PARTITIONS_TO_TXN,
                       KAFKA_API_ADD_OFFSETS_TO_TXN, KAFKA_API_TXN_OFFSET_COMMIT, KAFKA_API_END_TXN),
    .roles = KAFKA_ROLES(KAFKA_TRANSACTION_TIMEOUT),
    .on_request = on_request,
    .on_response = on_response,
    .concluded = KAFKA_TABLES(&producers),
};
