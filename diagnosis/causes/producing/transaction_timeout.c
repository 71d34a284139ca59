/* transaction_timeout.c
 * Transactions that the coordinator aborts because they stay open too long
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/harm/transactors.h"

/*
 * The coordinator aborts a transaction that is older than its timeout, and raises the producer's epoch
 * (TransactionCoordinator.abortTimedOutTransactions). The producer gets the same errors as when a second instance takes
 * over its transactional ID, so only the age of the transaction tells the two apart. That age is known only if the
 * capture would have shown an EndTxn request.
 */
#define DEFAULT_TIMEOUT (60 * KAFKA_SECOND)
#define MAX_OVERDUE     (20 * KAFKA_SECOND) /* twice transaction.abort.timed.out.transaction.cleanup.interval.ms */

static kafka_cause timed_out = {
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

static void
judge(void *entry)
{
    const kafka_transactor *known = entry;
    const kafka_transaction *aborted = &known->fenced;
    int64_t timeout = known->timeout > 0 ? known->timeout : DEFAULT_TIMEOUT;
    int64_t age = aborted->refused.when.ns - aborted->began.when.ns;

    if (known->coordinator.id == 0 || age <= timeout ||
        aborted->last_accepted - aborted->began.when.ns > timeout + MAX_OVERDUE ||
        kafka_has_gap_after(known->coordinator, aborted->began.when.frame))
        return;

    kafka_occurrence found = { .cause = &timed_out,
                               .subject.client = aborted->refused.connection.client,
                               .subject.group = known->group,
                               .connection = aborted->refused.connection,
                               .when = aborted->refused.when,
                               .weight = age };
    kafka_add_evidence(&found,
                       "The transaction of %s is open in frame %u, and the producer gets %s in frame %u. No other "
                       "producer in the capture takes over this transactional ID in between.",
                       kafka_keep_string(known->id), aborted->began.when.frame, aborted->error_name, found.when.frame);
    kafka_report(
        &found, KAFKA_SAYS_CLIENT,
        "%s was refused at least %.1f s into a transaction, which the coordinator had %saborted: %s timeout is %.10g s",
        found.subject.client->label, kafka_cite_duration(&found, aborted->began, aborted->refused),
        known->timeout > 0 ? "" : "probably ", known->timeout > 0 ? "its" : "the default", kafka_seconds(timeout));
}

/* Producers as they were when they were fenced, until their timeout is known: one that recovers sends it again. */
static kafka_table suspects = KAFKA_TABLE_OF(kafka_transactor, "transactional producers", .conclude = judge);

static void
on_message(const kafka_event *event)
{
    const kafka_transactor *known = kafka_transactor_of(event);

    if (!known || known->fenced.refused.when.frame == 0)
        return;

    kafka_key key = *kafka_key_of(known);
    bool is_new = event->message->errors && known->fenced.refused.when.frame == event->now.frame;
    kafka_transactor *suspect = is_new ? kafka_table_get(&suspects, key) : kafka_table_find(&suspects, key);
    if (!suspect)
        return;
    *suspect = *known;
    if (known->timeout > 0 || event->message->exchange->api_key == KAFKA_API_INIT_PRODUCER_ID) {
        judge(suspect);
        kafka_table_remove(suspect);
    }
}

const kafka_analyzer kafka_transaction_timeout_analyzer = {
    .causes = KAFKA_CAUSES(&timed_out),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE, KAFKA_API_INIT_PRODUCER_ID, KAFKA_API_ADD_PARTITIONS_TO_TXN,
                       KAFKA_API_ADD_OFFSETS_TO_TXN, KAFKA_API_TXN_OFFSET_COMMIT, KAFKA_API_END_TXN),
    .on_request = on_message,
    .on_response = on_message,
    .concluded = KAFKA_TABLES(&suspects),
};
