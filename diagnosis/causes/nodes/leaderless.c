/* leaderless.c
 * The KRaft quorum stays without a leader
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "leaderless.h"

#include "diagnosis/core/runs.h"

/*
 * Silence is no evidence, because a capture may lack the new leader. The evidence is that nodes look for a leader in
 * vain: they ask for votes, they are told that there is no leader, or they cannot connect to the controllers. One
 * unreachable controller is not enough, because a capture on its host shows nothing else while the quorum works.
 */
#define MIN_SEARCH  (10 * KAFKA_SECOND) /* an election takes a few seconds with the default timeouts */
#define MAX_PAUSE   (45 * KAFKA_SECOND) /* between two signs: a node gives up on a connection within 30 s */
#define MAX_STARTUP KAFKA_MINUTE        /* the controllers of a new cluster may start one after the other */
#define MIN_SIGNS   3
#define MAX_QUORUMS 16 /* that a failed connection or a stopped broker is compared with */

kafka_cause kafka_controller_elections = {
    .on_wire =
        "KRaft elects new controllers, and no rolling restart explains it. One or two elections are only a "
        "note, unless clients suffer. In a capture taken at a broker, fewer than four elections are not reported. "
        "It is also reported if nodes look for a leader in vain for 10 s",
    .name = "controller_elections",
    .title = "Controller quorum loses its leader",
    .severity = KAFKA_WARNING,
    .advice = "Without an active controller, no leader can fail over and no topic can change. Check that a "
              "majority of the voters is running. Then check the network "
              "between the voters, their GC logs and the disks of their metadata logs. A voter calls an election if "
              "it cannot fetch from the leader within controller.quorum.fetch.timeout.ms.",
    .explains = KAFKA_NO_RESPONSE,
    .is_notable = true,
    .is_cluster_wide = true,
};

typedef struct {
    kafka_sighting confirmed; /* the last message on a controller's listener with a new or working leader; zero: none */
    uint32_t refuted;         /* the last frame which shows that there may be a leader */
    int32_t leader;
    bool was_at_work; /* `confirmed` does more than name that leader */

    /* Since then */
    kafka_run messages, dials;
    const kafka_broker *dialed, *also_dialed;
    bool is_quorum_unreachable;
} search;

static kafka_run
signs_of(const search *known)
{
    kafka_run signs = known->messages;

    if (known->is_quorum_unreachable)
        kafka_join_runs(&signs, &known->dials);
    return signs;
}

static bool
is_long(const kafka_run *signs)
{
    return signs->count >= MIN_SIGNS && signs->last.ns - signs->first.ns >= MIN_SEARCH;
}

/* `end` is the message that names a leader again, or zero. Returns whether the search was long enough to report. */
static bool
report(const search *known, kafka_sighting end)
{
    kafka_run signs = signs_of(known);

    if (!is_long(&signs))
        return false;

    kafka_sighting first = { signs.first, signs.first_connection };
    kafka_sighting last = { signs.last, signs.last_connection };
    bool had_leader = known->confirmed.when.frame != 0 && first.when.ns - known->confirmed.when.ns <= MAX_PAUSE &&
                      !kafka_part_ends_between(known->confirmed.when.frame, first.when.frame);
    bool has_ended = end.when.frame != 0;
    kafka_occurrence found =
        kafka_occurrence_between(&kafka_controller_elections, had_leader ? known->confirmed : first, last);
    char former[100] = "", reason[400] = "", ending[60] = "";

    found.subject.variant = kafka_variant_of(first);
    found.settled = end.when;
    kafka_add_example(&found, first);
    if (!has_ended && kafka_end_of_part(last.when.frame).ns - last.when.ns <= MAX_PAUSE)
        kafka_rate(&found, KAFKA_ERROR);
    if (has_ended && !had_leader && last.when.ns - first.when.ns < MAX_STARTUP)
        kafka_rate(&found, KAFKA_NOTE);
    if (had_leader && known->was_at_work)
        snprintf(former, sizeof former, "Node %d is last seen to lead in frame %u. ", known->leader,
                 known->confirmed.when.frame);
    else if (had_leader)
        snprintf(former, sizeof former, "Frame %u names node %d as the leader, but it is not seen to lead. ",
                 known->confirmed.when.frame, known->leader);
    if (known->is_quorum_unreachable)
        snprintf(reason, sizeof reason, "%.60s cannot connect to %.120s%s%.120s", known->dials.last_connection.host,
                 known->dialed->label, known->also_dialed ? " and " : "",
                 known->also_dialed ? known->also_dialed->label : "");
    if (has_ended)
        snprintf(ending, sizeof ending, " Frame %u shows a leader again.", end.when.frame);
    kafka_add_evidence(&found, "%sFrom frame %u to frame %u, %s%s%s.%s", former, first.when.frame, last.when.frame,
                       known->messages.count > 0 ? "nodes ask for votes or know no leader" : "",
                       known->messages.count > 0 && *reason ? ", and " : "", reason,
                       has_ended ? ending : " Voters that the capture does not show may have elected a leader.");
    kafka_report(&found, KAFKA_SAYS_NONE,
                 "The controller quorum probably %s no leader: none %s seen for %.0f s, while nodes %s for one",
                 has_ended ? "had" : "has", has_ended ? "was" : "is", kafka_seconds_of(&found),
                 has_ended ? "looked" : "look");
    return true;
}

static void
judge(void *entry)
{
    report(entry, (kafka_sighting){});
}

kafka_table kafka_leader_searches = KAFKA_TABLE_OF(search, "clusters", .conclude = judge); /* by quorum */

static bool
end_search(search *known, kafka_sighting end)
{
    if (known->messages.count == 0 && known->dials.count == 0)
        return false;

    bool is_reported = report(known, end);
    *known = (search){ .confirmed = known->confirmed,
                       .refuted = known->refuted,
                       .leader = known->leader,
                       .was_at_work = known->was_at_work };
    return is_reported;
}

/* After a long pause or a step of the clock, a sign belongs to another search. */
static void
end_earlier_search(search *known, kafka_moment sign)
{
    kafka_moment last = kafka_later(known->messages.last, known->dials.last);

    if (sign.ns - last.ns > MAX_PAUSE || kafka_part_ends_between(last.frame, sign.frame))
        end_search(known, (kafka_sighting){});
}

static int64_t
leader_named_in(const kafka_message_summary *message)
{
    return message->partitions ? kafka_number_in(message, KAFKA_QUORUM_LEADER_ID, message->partitions->leader)
                               : KAFKA_ABSENT;
}

/* A Fetch response has the epoch only together with what its sender knows of the leader. */
static bool
is_sign_of_search(const kafka_message_summary *message)
{
    if (message->exchange->api_key == KAFKA_API_VOTE)
        return message->is_request;
    return message->exchange->api_key == KAFKA_API_FETCH && !message->is_request && message->errors &&
           message->partitions && message->partitions->leader_epoch >= 0 && leader_named_in(message) < 0;
}

/* A voter that the others do not want may ask for votes for ever, and their responses then name their leader. */
static bool
may_show_leader(const kafka_message_summary *message)
{
    if (message->is_request)
        return false;
    if (message->exchange->api_key == KAFKA_API_FETCH && !message->errors)
        return true;
    return message->is_partial || leader_named_in(message) >= 0;
}

/* Does it only repeat the name of a known leader? The survivors of a lost majority do that too. */
static bool
is_hearsay(const kafka_message_summary *message, const kafka_quorum *quorum)
{
    bool is_answer_of_leader = message->exchange->api_key == KAFKA_API_FETCH && !message->errors;

    return !is_answer_of_leader && !message->is_partial && message->partitions->leader_epoch <= quorum->epoch;
}

/* Hearsay shows that a node knows a leader, but not that anyone can reach it. */
static void
apply_hearsay(search *known, kafka_sighting heard)
{
    if (known->is_quorum_unreachable)
        return;
    report(known, heard);
    known->messages = (kafka_run){};
}

bool
kafka_watch_leader(const kafka_event *event, const kafka_quorum *quorum)
{
    const kafka_message_summary *message = event->message;
    bool is_at_work = quorum->confirmed.frame == kafka_now.frame;
    bool is_confirmed = is_at_work || quorum->announced.frame == kafka_now.frame;
    bool is_sign = !is_confirmed && !message->is_partial && is_sign_of_search(message);
    bool is_turned_away = message->exchange->api_key == KAFKA_API_VOTE && message->errors && !message->partitions;

    if (!is_confirmed && !is_sign && !is_turned_away && !may_show_leader(message))
        return false;

    search *known = kafka_table_get(&kafka_leader_searches, (kafka_key){ .first = quorum });
    if (is_turned_away) { /* A node of another cluster gets no vote, whether there is a leader or not. */
        known->messages = (kafka_run){};
        return false;
    }
    if (is_sign) {
        end_earlier_search(known, event->now);
        kafka_extend_run(&known->messages, event->connection, event->now);
        return false;
    }
    if (!is_confirmed && is_hearsay(message, quorum)) {
        apply_hearsay(known, kafka_sighting_at(event));
        return false;
    }

    bool is_reported = end_search(known, kafka_sighting_at(event));
    known->refuted = event->now.frame;
    if (is_confirmed && kafka_is_of_quorum(message)) {
        known->confirmed = kafka_sighting_at(event);
        known->leader = quorum->leader;
        known->was_at_work = is_at_work;
    }
    return is_reported;
}

void
kafka_watch_heartbeat(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;

    if (message->is_request || message->errors || message->is_partial || !kafka_table_first(&kafka_leader_searches))
        return;

    kafka_key key = { .first = kafka_quorum_of(event->connection) };
    search *known = kafka_table_find(&kafka_leader_searches, key);
    if (known) {
        end_search(known, kafka_sighting_at(event));
        known->refuted = event->now.frame;
    }
}

bool
kafka_lacks_controller(const kafka_cluster *cluster)
{
    const search *known = kafka_table_first(&kafka_leader_searches);

    for (unsigned i = 0; known && i < MAX_QUORUMS; known = kafka_table_next(known), i++) {
        const kafka_quorum *quorum = kafka_key_of(known)->first;
        kafka_run signs = signs_of(known);
        if (kafka_key_of(quorum)->first == cluster)
            return is_long(&signs);
    }
    return false;
}

/* Is it a connection from a host that took part in the quorum's traffic, to the listener of a controller? */
static bool
is_dial_of_quorum(const search *known, kafka_connection_ref dial)
{
    const kafka_connection_ref *witness = &known->confirmed.connection;

    if (!witness->broker || (dial.host != witness->host && dial.host != witness->broker->host))
        return false;
    if (kafka_clusters_differ(dial.broker, witness->broker))
        return false;
    return dial.broker->port == witness->broker->port ||
           (dial.broker->liveness && dial.broker->liveness->is_controller);
}

static void
note_dial(search *known, const kafka_failure *dial)
{
    const kafka_voters *voters = kafka_voters_of(kafka_key_of(known)->first);
    const kafka_broker *endpoint = dial->connection.broker;

    end_earlier_search(known, dial->when);
    if (known->dials.count > 0 && dial->connection.host != known->dials.last_connection.host)
        return;
    kafka_add_span_to_run(&known->dials, dial->connection, dial->when, dial->until);
    if (!known->dialed)
        known->dialed = endpoint;
    if (!known->also_dialed && endpoint != known->dialed)
        known->also_dialed = endpoint;

    bool needs_all_voters = voters->count == 1 || voters->count == 2;
    known->is_quorum_unreachable = known->also_dialed || needs_all_voters;
}

void
kafka_watch_controller_dials(const kafka_event *event)
{
    const kafka_failure *dial = event->setback;

    if (event->episode->goal.kind != KAFKA_GOAL_DIALING)
        return;

    const search *known = kafka_table_first(&kafka_leader_searches);
    for (unsigned i = 0; known && i < MAX_QUORUMS; known = kafka_table_next(known), i++) {
        if (dial->when.frame > known->refuted && is_dial_of_quorum(known, dial->connection)) {
            note_dial(kafka_table_get(&kafka_leader_searches, *kafka_key_of(known)), dial);
            return;
        }
    }
}
