/* leader_imbalance.c
 * A broker leads partitions whose preferred leaders are in sync
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"

/* Among the partitions of a Metadata response, which may be only those of one client. */
#define MIN_DISPLACED 4
#define MIN_PERCENT   25
#define MIN_LASTING   (10 * KAFKA_MINUTE) /* twice leader.imbalance.check.interval.seconds */

static kafka_cause leader_imbalance = {
    .on_wire = "One broker has taken over at least a quarter of the partitions in a Metadata response, although their "
               "preferred leaders are in sync. After ten minutes, this is a warning",
    .chart = KAFKA_CHART_LOAD,
    .name = "leader_imbalance",
    .title = "Leaders are not the preferred replicas",
    .severity = KAFKA_NOTE,
    .advice = "After a restart, the controller corrects this within leader.imbalance.check.interval.seconds, unless "
              "auto.leader.rebalance.enable is false. kafka-leader-election.sh --bootstrap-server HOST:PORT "
              "--election-type preferred --all-topic-partitions does it at once.",
    .filter = "kafka.api_key == 3",
};

typedef struct {
    uint32_t frame; /* and ordinal of the response that `displaced` is counted in */
    unsigned ordinal;
    unsigned displaced;
    kafka_sighting first; /* since the node last gave up a partition */
} node_state;

static kafka_table nodes = KAFKA_TABLE_OF(node_state, "nodes");

static bool
is_displaced(const kafka_partition_row *row)
{
    return row->leader >= 0 && row->replicas && row->replicas->ids[0] != row->leader &&
           !(kafka_missing_replicas(row->replicas) & 1);
}

static void
report(const kafka_event *event, node_state *state, unsigned all)
{
    const kafka_node *node = kafka_key_of(state)->first;
    unsigned led = 0;

    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next)
        led += row->leader == node->id;
    if (state->first.when.frame == 0 || node->replaced.frame > state->first.when.frame)
        state->first = kafka_sighting_at(event);

    kafka_occurrence found = kafka_occurrence_between(&leader_imbalance, state->first, kafka_sighting_at(event));
    found.subject.broker = node->address ? node->address : node->advertised;
    kafka_rate(&found, found.weight >= MIN_LASTING ? KAFKA_WARNING : KAFKA_NOTE);

    char earlier[80] = "";
    if (found.weight >= KAFKA_SECOND)
        snprintf(earlier, sizeof earlier, " Metadata had also shown an imbalance %.0f s earlier.",
                 kafka_seconds_of(&found));
    kafka_add_evidence(&found,
                       "In the Metadata response in frame %u, their first replica is another broker that is in sync.%s",
                       event->now.frame, earlier);
    kafka_report(&found, KAFKA_SAYS_NONE,
                 "Broker %s leads %u of %u listed partitions, %u of them in place of the preferred replica",
                 kafka_node_label(node).text, led, all, state->displaced);
}

static void
on_response(const kafka_event *event)
{
    const kafka_cluster *cluster = kafka_cluster_at(event->connection);
    node_state *most = NULL;
    unsigned all = 0;

    if (event->message->is_partial)
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next, all++) {
        if (!is_displaced(row))
            continue;

        node_state *state = kafka_table_get(&nodes, (kafka_key){ .first = kafka_node_in(cluster, row->leader) });
        if (state->frame != event->now.frame || state->ordinal != event->message->ordinal)
            *state = (node_state){ event->now.frame, event->message->ordinal, 0, state->first };
        state->displaced++;
        if (!most || state->displaced > most->displaced)
            most = state;
    }
    if (most && most->displaced >= MIN_DISPLACED && most->displaced * 100 >= all * MIN_PERCENT)
        report(event, most, all);
}

const kafka_analyzer kafka_leader_imbalance_analyzer = {
    .causes = KAFKA_CAUSES(&leader_imbalance),
    .apis = KAFKA_APIS(KAFKA_API_METADATA),
    .on_response = on_response,
};
