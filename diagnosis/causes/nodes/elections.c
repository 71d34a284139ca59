/* elections.c
 * The KRaft quorum elects a new leader, once or again and again
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "leaderless.h"

/*
 * A controller that shuts down resigns with EndQuorumEpoch. Only voters receive that, so at a broker a rolling restart
 * of three controllers looks like up to three other elections. A leader also resigns if a majority stops fetching from
 * it (KafkaRaftClient.pollLeader), but no rolling restart makes the same node resign twice.
 */
#define MIN_ELECTIONS           3 /* fewer are a note, unless they do harm */
#define MIN_ELECTIONS_AT_BROKER 4
#define MAX_INTERVAL            (5 * KAFKA_MINUTE)

static kafka_cause controller_change = {
    .on_wire = "The KRaft quorum has elected a controller. It is only a note",
    .name = "controller_change",
    .title = "New active controller",
    .severity = KAFKA_NOTE,
    .advice = "This is normal when the active controller restarts. Otherwise read the log of the former one.",
};

typedef struct {
    unsigned seen; /* of the quorum's elections */
    unsigned count;
    unsigned unplanned; /* those that a rolling restart does not explain */
    uint64_t resigned;  /* a bit for each node ID, modulo 64 */
    kafka_sighting first, last;
    bool has_several_connections;
    bool has_repeated; /* a node has resigned twice */
    bool is_list_full; /* `leaders` ends with an ellipsis */
    char leaders[80];
} series;

static kafka_table quorums = KAFKA_TABLE_OF(series, "clusters", .lifetime = KAFKA_LASTING);

/* The endpoint of the new leader; NULL if the message does not name it. */
static const kafka_broker *
leader_in(const kafka_event *event, const kafka_quorum *quorum)
{
    for (const kafka_broker_row *row = event->message->brokers; row; row = row->next)
        if (row->node_id == quorum->leader || event->message->is_request)
            return kafka_advertised_broker(row);
    return NULL;
}

static void
report_change(const kafka_event *event, const kafka_quorum *quorum)
{
    kafka_sighting now = kafka_sighting_at(event);
    kafka_occurrence found = kafka_occurrence_between(&controller_change, now, now);

    found.subject = (kafka_subject){ .broker = leader_in(event, quorum), .variant = kafka_variant_of(now) };
    kafka_add_evidence(&found, "Frame %u names the leader of epoch %d.", event->now.frame, quorum->epoch);

    char reason[100] = "";
    if (quorum->follows_removal)
        snprintf(reason, sizeof reason, ", after %sRemoveRaftVoter has removed node %d from the voters",
                 quorum->follows_resignation ? "a resignation: " : "", quorum->former_leader);
    else if (quorum->follows_resignation)
        g_strlcpy(reason, ", after a resignation", sizeof reason);
    if (quorum->leader == quorum->former_leader)
        kafka_report(&found, KAFKA_SAYS_NONE, "Node %d is elected as the active controller again%s", quorum->leader,
                     reason);
    else
        kafka_report(&found, KAFKA_SAYS_NONE, "The active controller changes from %d to %d%s", quorum->former_leader,
                     quorum->leader, reason);
}

static void
report_series(const kafka_event *event, const kafka_quorum *quorum, const series *elections)
{
    kafka_occurrence found = kafka_occurrence_between(&kafka_controller_elections, elections->first, elections->last);
    const kafka_broker *leader = leader_in(event, quorum);

    found.subject.variant = kafka_variant_of(elections->first);
    found.total = elections->count;
    found.has_several_connections = elections->has_several_connections;
    kafka_rate(&found, elections->unplanned < MIN_ELECTIONS ? KAFKA_NOTE : KAFKA_WARNING);
    const kafka_broker *shown = leader ? leader : kafka_broker_of(event->connection);
    kafka_add_evidence(
        &found, "Up to epoch %d, the leaders seen are %s%s. %s %s.", quorum->epoch, elections->leaders,
        elections->has_repeated
            ? "; the same controller resigns repeatedly, as it does when a majority stops fetching from it"
            : "",
        leader ? "The last one is at" : "The elections show in the traffic of", shown->label);
    if (elections->count == 1)
        kafka_report(&found, KAFKA_SAYS_NONE,
                     "The controller quorum loses its leader, node %d, with no resignation seen, and elects node %d",
                     quorum->former_leader, quorum->leader);
    else
        kafka_report(&found, KAFKA_SAYS_NONE, "The controller quorum elects a leader at least %u times in %.0f s",
                     elections->count, kafka_seconds_of(&found));
}

static void
on_message(const kafka_event *event)
{
    if (event->message->exchange->api_key == KAFKA_API_BROKER_HEARTBEAT)
        kafka_watch_heartbeat(event);
    if (!kafka_is_of_quorum(event->message) && !kafka_is_about_quorum(event->message))
        return;

    const kafka_quorum *quorum = kafka_quorum_of(event->connection);
    bool ends_reported_search = kafka_watch_leader(event, quorum);
    series *elections = kafka_table_get(&quorums, (kafka_key){ .first = quorum });
    if (elections->seen == quorum->elections)
        return;
    elections->seen = quorum->elections;
    report_change(event, quorum);

    if (elections->count == 0 || event->now.ns - elections->last.when.ns > MAX_INTERVAL ||
        kafka_clock_steps_between(elections->last.when.frame, event->now.frame)) {
        *elections = (series){ .seen = elections->seen, .first = kafka_sighting_at(event) };
        snprintf(elections->leaders, sizeof elections->leaders, "%d", quorum->former_leader);
    }
    uint64_t resigner = quorum->follows_resignation ? UINT64_C(1) << ((uint32_t)quorum->former_leader % 64) : 0;
    bool is_planned = (resigner & ~elections->resigned) != 0 || quorum->follows_removal;
    if (!is_planned && resigner != 0)
        elections->has_repeated = true;
    elections->resigned |= resigner;
    if (!is_planned)
        elections->unplanned++;
    elections->count++;
    elections->last = kafka_sighting_at(event);
    if (elections->last.connection.id != elections->first.connection.id)
        elections->has_several_connections = true;

    size_t length = strlen(elections->leaders);
    if (length + sizeof ", -2147483648, ..." <= sizeof elections->leaders) {
        snprintf(elections->leaders + length, sizeof elections->leaders - length, ", %d", quorum->leader);
    } else if (!elections->is_list_full) {
        g_strlcat(elections->leaders, ", ...", sizeof elections->leaders);
        elections->is_list_full = true;
    }
    if (ends_reported_search && elections->count == 1)
        return;
    if (!is_planned && (quorum->is_seen_by_voter || elections->unplanned >= MIN_ELECTIONS_AT_BROKER))
        report_series(event, quorum, elections);
}

const kafka_analyzer kafka_elections_analyzer = {
    .causes = KAFKA_CAUSES(&kafka_controller_elections, &controller_change),
    .apis = KAFKA_APIS(KAFKA_API_FETCH, KAFKA_API_BEGIN_QUORUM_EPOCH, KAFKA_API_END_QUORUM_EPOCH,
                       KAFKA_API_DESCRIBE_QUORUM, KAFKA_API_VOTE, KAFKA_API_BROKER_HEARTBEAT),
    .on_request = on_message,
    .on_response = on_message,
    .on_setback = kafka_watch_controller_dials,
    .concluded = KAFKA_TABLES(&kafka_leader_searches),
};
