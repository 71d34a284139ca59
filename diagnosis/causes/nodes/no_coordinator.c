/* no_coordinator.c
 * No broker can be the coordinator of a group or a transactional producer
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/* The first FindCoordinator of a cluster creates the internal topic, which takes a few seconds. */
#define MIN_FAILURES     5
#define MIN_DURATION     (10 * KAFKA_SECOND)
#define MIN_IF_TOO_SMALL (5 * KAFKA_SECOND)
#define DEFAULT_REPLICAS 3 /* of the internal topics */

static kafka_cause no_coordinator = {
    .on_wire = "FindCoordinator keeps getting COORDINATOR_NOT_AVAILABLE for 10 s, or for 5 s in a cluster of fewer "
               "than three brokers",
    .chart = KAFKA_CHART_ERRORS,
    .name = "no_coordinator",
    .title = "No coordinator is available",
    .severity = KAFKA_WARNING,
    .advice = "Run kafka-topics.sh --bootstrap-server HOST:PORT --describe --topic TOPIC for __consumer_offsets or "
              "__transaction_state. If the topic does not exist, there may be fewer brokers than "
              "offsets.topic.replication.factor or transaction.state.log.replication.factor (3 by default): add "
              "brokers, or lower it, in which case one failure can lose offsets. If it does, bring back the "
              "brokers of its partitions without a leader.",
    .filter = "kafka.api_key == 10",
    .explains = KAFKA_REJECTED,
};

/* A lookup that succeeds in the end refutes that the cluster is too small. */
static void
report(const kafka_run *run, bool has_succeeded, bool is_provisional)
{
    const char *key = kafka_key_of(run)->second, *group = kafka_key_of(run)->number ? key : NULL;
    unsigned brokers = kafka_broker_count(kafka_cluster_of(run->last_connection.broker));
    bool is_too_small = !has_succeeded && brokers > 0 && brokers < DEFAULT_REPLICAS;

    if (run->count < MIN_FAILURES || run->last.ns - run->first.ns < (is_too_small ? MIN_IF_TOO_SMALL : MIN_DURATION))
        return;

    kafka_occurrence found = kafka_occurrence_of_run(run, &no_coordinator);
    char size[120] = "";
    found.is_provisional = is_provisional;
    found.subject.group = group;
    if (is_too_small)
        snprintf(size, sizeof size, " Metadata lists only %u broker%s.", brokers, KAFKA_PLURAL(brokers));
    kafka_add_evidence(&found,
                       "At least %" PRIu64 " FindCoordinator responses have COORDINATOR_NOT_AVAILABLE, over %.1f s.%s",
                       run->count, kafka_seconds_of(&found), size);
    kafka_report(&found, KAFKA_SAYS_GROUP, "No coordinator for %s %s", group ? "group" : "transactional ID", key);
}

static void
judge(void *entry)
{
    report(entry, false, false);
}

/* By client, name, and whether that is a group's */
static kafka_table failures = KAFKA_TABLE_OF(kafka_run, "coordinator lookups", .conclude = judge);

static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    const kafka_parties *parties = kafka_parties_of(message->exchange);
    const char *name = parties->group_id ? parties->group_id : parties->transactional_id;

    if (!name || message->is_partial)
        return;

    kafka_key key = { event->connection->client, kafka_keep_string(name), parties->group_id != NULL };
    kafka_run *run = kafka_table_find(&failures, key);
    if (key.second && kafka_first_error(message) == KAFKA_CODE_COORDINATOR_NOT_AVAILABLE) {
        run = kafka_table_get(&failures, key);
        kafka_extend_run(run, event->connection, event->now);
        report(run, false, true);
    } else if (run) {
        report(run, !message->errors, false);
        kafka_table_remove(run);
    }
}

const kafka_analyzer kafka_no_coordinator_analyzer = {
    .causes = KAFKA_CAUSES(&no_coordinator),
    .apis = KAFKA_APIS(KAFKA_API_FIND_COORDINATOR),
    .on_response = on_response,
    .concluded = KAFKA_TABLES(&failures),
};
