/* truncation.c
 * A replica has records that its leader does not have (KIP-595)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"

/*
 * After any leader change, the former leader removes what it had appended but not replicated. Records are lost only if
 * they were acknowledged or readable. The metadata log never loses such records.
 */

static kafka_cause truncation = {
    .on_wire = "A replica removes records that differ from the leader's (KIP-595). It is only a note unless they had "
               "been acknowledged or read",
    .name = "truncation",
    .title = "Records are removed: they differ from the leader's",
    .severity = KAFKA_WARNING,
    .advice = "This follows a leader change. Acknowledged records can be lost with acks=1, in an unclean election, or "
              "with acks=all if the only replica in sync fails. The safest settings are acks=all, a replication factor "
              "of 3, min.insync.replicas=2 and unclean.leader.election.enable=false.",
    .placement = KAFKA_ON_FIELD,
};

/* What a broker has acknowledged to producers, or shown as its high watermark. */
typedef struct {
    const kafka_broker *broker;
    int64_t end;
} promise;

typedef struct {
    promise current, former;
} partition_state;

static kafka_table partitions = KAFKA_TABLE_OF(partition_state, "partitions"); /* by cluster, topic and partition */

static bool
is_same_node(const kafka_broker *a, const kafka_broker *b)
{
    return a->node && b->node ? a->node == b->node : a == b || (a->host == b->host && !kafka_is_loopback(a));
}

static void
keep_promise(const kafka_event *event, const kafka_partition_row *row, int64_t end)
{
    partition_state *state = kafka_table_get(&partitions, kafka_key_of_row(kafka_cluster_at(event->connection), row));
    const kafka_broker *broker = kafka_broker_of(event->connection);

    if (state->current.broker && is_same_node(state->current.broker, broker)) {
        state->current.end = MAX(state->current.end, end);
    } else {
        state->former = state->current;
        state->current = (promise){ broker, end };
    }
}

/* The end of what the follower has promised as the leader; 0 if the capture does not show that. */
static int64_t
promised_by_follower(const kafka_event *event, const kafka_partition_row *row)
{
    const partition_state *state =
        kafka_table_find(&partitions, kafka_key_of_row(kafka_cluster_at(event->connection), row));
    const kafka_follower *follower = kafka_follower_on(event->connection);

    for (unsigned i = 0; state && follower && i < 2; i++) {
        const promise *made = i == 0 ? &state->current : &state->former;
        if (made->broker && !is_same_node(made->broker, kafka_broker_of(event->connection)) &&
            (made->broker->node ? made->broker->node->id == follower->id
                                : made->broker->host == event->connection->host))
            return made->end;
    }
    return 0;
}

static void
report(const kafka_event *event, const kafka_partition_row *row)
{
    const kafka_fetched_partition *fetched = kafka_fetched(event->connection, row);
    const kafka_topic *topic = kafka_topic_of(row->topic);
    int64_t offset = row->diverging->value.number;

    if (!topic || (fetched && fetched->fetch_offset >= 0 && fetched->fetch_offset <= offset))
        return;

    bool is_of_quorum = kafka_is_of_quorum(event->message);
    bool was_read = event->request && !event->message->exchange->is_of_follower && !is_of_quorum;
    bool is_loss = was_read || (!is_of_quorum && promised_by_follower(event, row) > offset);
    kafka_occurrence found = kafka_occurrence_at(event, &truncation);
    found.subject.broker = kafka_broker_of(event->connection);
    found.at = row->diverging->value.offset;
    found.weight = is_loss;
    kafka_rate(&found, is_loss ? KAFKA_WARNING : KAFKA_NOTE);
    kafka_add_evidence(&found, "The Fetch response in frame %u has a diverging epoch for %s-%d. %s", event->now.frame,
                       kafka_mention_topic(topic), row->partition,
                       was_read  ? "The consumer has already read some of the removed records."
                       : is_loss ? "This replica had acknowledged some of the removed records, or made them readable, "
                                   "while it was the leader."
                       : is_of_quorum
                           ? "The quorum had not committed the removed records."
                           : "The response does not show whether the removed records had been acknowledged.");
    kafka_report(&found, KAFKA_SAYS_NONE,
                 "The log differs from the leader's: records from offset %" PRId64 " on are removed", offset);
}

static void
on_response(const kafka_event *event)
{
    const kafka_exchange *exchange = event->message->exchange;

    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        if (row->diverging && row->diverging->value.number >= 0)
            report(event, row);
        else if (row->error == 0 && exchange->api_key == KAFKA_API_PRODUCE && row->offset >= 0)
            keep_promise(event, row, MIN(row->offset, INT64_MAX - 1) + 1);
        else if (row->error == 0 && exchange->is_of_follower && row->high_watermark > 0)
            keep_promise(event, row, row->high_watermark);
    }
}

const kafka_analyzer kafka_truncation_analyzer = {
    .causes = KAFKA_CAUSES(&truncation),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE, KAFKA_API_FETCH),
    .roles = KAFKA_ROLES(KAFKA_DIVERGING_OFFSET, KAFKA_OFFSET),
    .on_response = on_response,
};
