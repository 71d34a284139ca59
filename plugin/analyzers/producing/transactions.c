/* transactions.c
 * Transactions that do not end
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analysis/analyzer.h"

#define MAX_OPEN   (60 * KAFKA_SECOND) /* the default of transaction.timeout.ms, after which the coordinator aborts */
#define MAX_ENDING (10 * KAFKA_SECOND) /* writing the markers of a transaction takes milliseconds */
#define MAX_PAUSE  (10 * KAFKA_SECOND) /* between retries; after a longer one, the capture has missed a success */
#define SCAN_RATE  100 /* partitions of a fetch session that are examined per response, so that the cost is bounded */

static kafka_cause hanging = {
    .name = "hanging_transaction",
    .title = "Transaction takes long to end",
    .severity = KAFKA_NOTE,
    .advice = "Find the producer with kafka-transactions.sh describe-producers or find-hanging. If it is alive, let it "
              "commit sooner or lower its transaction.timeout.ms; otherwise abort the transaction with the same tool.",
    .symptoms = "growing_lag",
    .placement = KAFKA_ON_MESSAGE,
};

typedef struct {
    const kafka_topic *next_topic; /* the partition that is scanned next; NULL: the first */
    int32_t next_partition;
    const char *refused_id; /* the transactional ID whose previous transaction has not ended */
    int64_t first_refusal, last_refusal;
    bool is_refusal_reported;
} connection_state;

static kafka_table reported = KAFKA_TABLE_OF(bool, "fetched partitions",
                                             .has_owners = true); /* by partition of a session and last stable offset */

static void
check_partition(const kafka_event *event, const kafka_fetched_partition *partition)
{
    int64_t stable = partition->last_stable_offset, open_for = event->now.ns - partition->stable_since;

    if (stable < 0 || stable >= partition->high_watermark || partition->position < stable || open_for < MAX_OPEN ||
        !kafka_is_in_session(event->connection, partition))
        return;

    if (!kafka_table_add(&reported, (kafka_key){ kafka_owner_of(partition), NULL, stable }))
        return;

    kafka_occurrence found = kafka_occurrence_at(event, &hanging);
    found.subject.topic = partition->topic;
    kafka_finding *finding =
        kafka_report(&found, "A transaction has been open in %s-%d for %.0f s: the consumer stays at offset %" PRId64,
                     partition->topic->name, partition->partition, kafka_seconds(open_for), stable);
    kafka_set_evidence(finding,
                       "The last stable offset has stayed at %" PRId64 " while the high watermark is %" PRId64
                       ", and the consumer uses read_committed.",
                       stable, partition->high_watermark);
    kafka_set_severity(finding, KAFKA_WARNING);
}

/* Incremental responses omit a quiet partition, so this reads the session instead of the response. */
static void
check_session(const kafka_event *event, connection_state *state)
{
    const kafka_fetched_partition *at = kafka_find_fetched(event->connection, state->next_topic, state->next_partition);

    if (!at)
        at = kafka_first_fetched(event->connection);

    for (unsigned i = 0; at && i < SCAN_RATE; i++, at = kafka_next_fetched(at))
        if (at->updated >= event->connection->last_gap) /* else the end of the transaction may be in the gap */
            check_partition(event, at);
    state->next_topic = at ? at->topic : NULL;
    state->next_partition = at ? at->partition : 0;
}

/* While a transaction ends, the coordinator refuses the next one with CONCURRENT_TRANSACTIONS. */
static void
check_refusal(const kafka_event *event, connection_state *state, const char *id)
{
    if (kafka_first_error(event->message) != KAFKA_CODE_CONCURRENT_TRANSACTIONS) {
        if (state->refused_id == id)
            state->refused_id = NULL;
        return;
    }

    bool is_retry = state->refused_id == id && event->now.ns - state->last_refusal < MAX_PAUSE;
    state->last_refusal = event->now.ns;
    if (!is_retry) {
        state->refused_id = id;
        state->first_refusal = event->request->sent.ns;
        state->is_refusal_reported = false;
    }
    if (!is_retry || state->is_refusal_reported || event->now.ns - state->first_refusal < MAX_ENDING)
        return;
    state->is_refusal_reported = true;

    kafka_occurrence found = kafka_occurrence_at(event, &hanging);
    kafka_finding *finding = kafka_report(
        &found, "The last transaction of %s has not ended for %.0f s: the coordinator refuses the next one",
        kafka_keep_name(kafka_span_from(id)), kafka_seconds(event->now.ns - state->first_refusal));
    kafka_set_evidence(finding, "Each retry until frame %u was answered with CONCURRENT_TRANSACTIONS.",
                       event->now.frame);
    kafka_set_severity(finding, KAFKA_WARNING);
}

static void
on_response(const kafka_event *event)
{
    const kafka_exchange *exchange = event->message->exchange;
    const char *id = kafka_parties_of(exchange)->transactional_id;

    if (id && *id && event->request)
        check_refusal(event, event->state, id);
    else if (exchange->is_read_committed && exchange->api_key == KAFKA_API_FETCH)
        check_session(event, event->state);
}

const kafka_analyzer kafka_transactions_analyzer = {
    .causes = KAFKA_CAUSES(&hanging),
    .state_size = sizeof(connection_state),
    .on_response = on_response,
};
