/* leader_change.c
 * Partitions get other leaders or replicas, and what that costs producers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "diagnosis/harm/view.h"

#define SAME_EVENT (5 * KAFKA_SECOND)  /* Clients learn of the changes of one election within this interval. */
#define MAX_DELAY  (30 * KAFKA_SECOND) /* a write that is accepted later has another problem: see stale_leader.c */

static kafka_cause leader_change = {
    .on_wire =
        "Partitions get another leader. If writes were refused, this note says how soon one producer succeeded again",
    .chart = KAFKA_CHART_RESPONSES,
    .name = "leader_change",
    .title = "Partitions get a new leader",
    .severity = KAFKA_NOTE,
    .advice = "This is normal in a restart, a reassignment or a preferred election. Otherwise the controller's log "
              "has the reason.",
};

static kafka_cause reassignment = {
    .on_wire = "Partitions get other replicas. It is only a note",
    .chart = KAFKA_CHART_RESPONSES,
    .name = "reassignment",
    .title = "Partitions get other replicas",
    .severity = KAFKA_NOTE,
    .advice = "kafka-reassign-partitions.sh --bootstrap-server HOST:PORT --list shows what is still being moved. If "
              "copying slows down clients, run kafka-reassign-partitions.sh --bootstrap-server HOST:PORT --execute "
              "--additional --reassignment-json-file PLAN --throttle BYTES_PER_SECOND with the same plan. Choose more "
              "than producers write to these partitions, or the move never ends. The throttle stays until you run "
              "kafka-reassign-partitions.sh --bootstrap-server HOST:PORT --verify --reassignment-json-file PLAN after "
              "the move.",
};

/* Changes that follow each other closely. */
typedef struct {
    kafka_sighting first, last;
    unsigned partitions;
    const kafka_topic *topic; /* the first partition */
    int32_t number;
    const kafka_node *from, *to;
    kafka_replicas replicas;
    kafka_longest delay; /* from a refused write to the next accepted one */
    int64_t reports;
} change;

static kafka_table changes = KAFKA_TABLE_OF(change, "clusters"); /* by cluster and cause */
static kafka_table rejections =
    KAFKA_TABLE_OF(kafka_sighting, "refused partitions", .lifetime = MAX_DELAY); /* by client, topic and partition */

static kafka_occurrence
occurrence_of(change *moved, kafka_cause *cause)
{
    kafka_occurrence found = kafka_occurrence_between(cause, moved->first, moved->last);

    found.subject.variant = kafka_variant_of(moved->first);
    found.weight = ++moved->reports;
    return found;
}

static void
report_leaders(change *moved)
{
    kafka_occurrence found = occurrence_of(moved, &leader_change);
    char cost[120] = "";

    if (moved->delay.last.when.frame != 0)
        snprintf(cost, sizeof cost, "; one refused producer succeeds after %.3f s",
                 kafka_cite_duration(&found, moved->delay.first, moved->delay.last));
    kafka_add_evidence(&found, "In frame %u, %s-%d has moved from broker %s to broker %s.", moved->first.when.frame,
                       kafka_mention_topic(moved->topic), moved->number, kafka_node_label(moved->from).text,
                       kafka_node_label(moved->to).text);
    kafka_report(&found, KAFKA_SAYS_NONE, "At least %u leader change%s%s", moved->partitions,
                 KAFKA_PLURAL(moved->partitions), cost);
}

static void
report_replicas(change *moved, const kafka_cluster *cluster)
{
    kafka_occurrence found = occurrence_of(moved, &reassignment);
    kafka_add_evidence(&found, "In frame %u, its replicas are on the brokers %s.", moved->first.when.frame,
                       kafka_replica_labels(cluster, &moved->replicas, UINT_MAX).text);
    kafka_report(&found, KAFKA_SAYS_NONE, "Reassignment: at least %u change%s of replicas, including one for %s-%d",
                 moved->partitions, KAFKA_PLURAL(moved->partitions), kafka_mention_topic(moved->topic), moved->number);
}

static change *
add_change(const kafka_event *event, const kafka_cluster *cluster, const kafka_cause *cause,
           const kafka_partition *partition)
{
    change *moved = kafka_table_get(&changes, (kafka_key){ cluster, cause, 0 });

    if (moved->partitions == 0 || event->now.ns - moved->last.when.ns > SAME_EVENT)
        *moved = (change){ .first = kafka_sighting_at(event),
                           .topic = partition->topic,
                           .number = partition->number,
                           .from = partition->former_leader,
                           .to = partition->leader,
                           .replicas = partition->replicas };
    moved->last = kafka_sighting_at(event);
    moved->partitions++;
    return moved;
}

/* Returns the change that has delayed a write which is now accepted; NULL if there is none. */
static change *
follow_write(const kafka_event *event, const kafka_cluster *cluster, const kafka_partition_row *row)
{
    kafka_key key = kafka_key_of_row(event->connection->client, row);

    if (row->error == KAFKA_CODE_NOT_LEADER_OR_FOLLOWER) {
        kafka_sighting *rejected = kafka_table_get(&rejections, key);
        if (rejected->when.frame == 0)
            *rejected = kafka_sighting_of(event->connection, event->request ? event->request->sent : event->now);
        return NULL;
    }

    kafka_sighting *rejected = row->error == 0 ? kafka_table_find(&rejections, key) : NULL;
    if (!rejected)
        return NULL;

    kafka_sighting since = *rejected;
    change *moved = kafka_table_find(&changes, (kafka_key){ cluster, &leader_change, 0 });
    kafka_table_remove(rejected);
    if (kafka_may_be_out_of_view(event->connection->client, event->connection->broker, KAFKA_WRITE, KAFKA_NOT_SEEN))
        return NULL; /* The retry has gone to the new leader. This write follows a later change. */
    if (!moved || since.when.ns - moved->last.when.ns > SAME_EVENT || event->now.ns - since.when.ns > MAX_DELAY)
        return NULL;
    kafka_keep_longest(&moved->delay, since, kafka_sighting_at(event));
    moved->last = kafka_sighting_at(event);
    return moved;
}

static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    bool may_be_retry = message->exchange->api_key == KAFKA_API_PRODUCE && !message->is_partial &&
                        (message->errors || kafka_table_first(&rejections));
    change *leaders = NULL, *replicas = NULL;

    if (!may_be_retry && !kafka_changed_partitions())
        return;

    const kafka_cluster *cluster = kafka_cluster_at(event->connection);
    for (const kafka_partition *partition = kafka_changed_partitions(); partition;
         partition = partition->next_changed) {
        if (partition->former_leader && partition->leader)
            leaders = add_change(event, cluster, &leader_change, partition);
        if (partition->is_reassigned)
            replicas = add_change(event, cluster, &reassignment, partition);
    }
    for (const kafka_partition_row *row = message->partitions; row && may_be_retry; row = row->next) {
        change *moved = follow_write(event, cluster, row);
        leaders = moved ? moved : leaders;
    }
    if (leaders)
        report_leaders(leaders);
    if (replicas)
        report_replicas(replicas, cluster);
}

const kafka_analyzer kafka_leader_change_analyzer = {
    .causes = KAFKA_CAUSES(&reassignment, &leader_change),
    .apis = KAFKA_APIS(KAFKA_API_METADATA, KAFKA_API_PRODUCE, KAFKA_API_FETCH),
    .on_response = on_response,
};
