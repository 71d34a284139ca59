/* slow_rebalance.c
 * A member holds up the rebalance of its group
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "slow_rebalance.h"

#include "diagnosis/model/turnover.h"

/*
 * A classic rebalance ends when all members have sent JoinGroup. A member learns of it from a heartbeat, but joins only
 * when the application polls. With KIP-848, a member likewise gives up partitions only when the application polls.
 */
#define MIN_FIRST_WAIT (30 * KAFKA_SECOND) /* a new group waits as long as members keep arriving */
#define MAX_RELEASE    KAFKA_SECOND        /* from the last JoinGroup request to the responses */
#define USUAL_SESSION  (45 * KAFKA_SECOND)

#define FIND_DELAY                                                                                                \
    "A member can rejoin only between two calls of poll(), while another thread sends its heartbeats. If the "    \
    "application no longer polls this consumer, it must close it. If it is busy, take fewer records in one poll " \
    "(Java: max.poll.records). "

#define IF_CRASHED "If it has crashed, the others wait until its session.timeout.ms has passed."

static const char no_consumers_advice[] = "Read in the log of the late member what it was busy with. " IF_CRASHED;

kafka_cause kafka_slow_rebalance = {
    .on_wire = "A member takes many seconds to rejoin or to give up partitions or Streams tasks when asked. Or "
               "JoinGroup waits far longer than a heartbeat interval",
    .chart = KAFKA_CHART_WAITS,
    .name = "slow_rebalance",
    .title = "A member holds up a rebalance",
    .severity = KAFKA_WARNING,
    .advice = FIND_DELAY "With a cooperative assignor or group.protocol=consumer, the others keep reading meanwhile.",
    .explains = KAFKA_REJECTED | KAFKA_WAITING,
};

typedef struct {
    kafka_sighting told;  /* when it was asked to rejoin, or to give up partitions; frame 0: it was not */
    int32_t generation;   /* at that time */
    int64_t last_contact; /* the last Heartbeat or SyncGroup response; 0: none */
    int64_t partitions;
} member;

typedef struct {
    int64_t interval; /* between the last two heartbeats of a member; 0: unknown */
    int64_t reported_at;
    kafka_sighting last_join; /* zero if that was a new member, for which nobody waits */
    const char *last_member;
} group_state;

static kafka_table groups = KAFKA_TABLE_OF(group_state, "groups");
static kafka_table members = KAFKA_TABLE_OF(member, "group members"); /* by group and member */

static group_state *
state_of(const kafka_event *event)
{
    return kafka_table_get(&groups, (kafka_key){ .first = event->group });
}

static kafka_occurrence
occurrence_since(const kafka_event *event, kafka_sighting since)
{
    kafka_occurrence found = kafka_occurrence_at(event, &kafka_slow_rebalance);

    found.subject.group = event->group->name;
    found.since = since;
    found.weight = event->now.ns - since.when.ns;
    state_of(event)->reported_at = event->now.ns;
    return found;
}

/* `action` completes a sentence about the frame of the event. */
static void
check_delay(const kafka_event *event, const member *late, const char *action)
{
    bool is_classic = event->group->protocol == KAFKA_CLASSIC_GROUP;

    if (late->told.when.frame == 0 || event->now.ns - late->told.when.ns < KAFKA_MIN_REBALANCE_DELAY)
        return;

    kafka_occurrence found = occurrence_since(event, late->told);
    found.advice = kafka_fit_advice(
        event->connection->client,
        is_classic ? kafka_slow_rebalance.advice
                   : FIND_DELAY "Also check what it does when partitions are revoked (Java: onPartitionsRevoked).");
    if (event->group->members != KAFKA_CONSUMERS)
        found.advice = no_consumers_advice;
    kafka_add_evidence(&found, "In frame %u, member %s was asked to %s. In frame %u, it %s.", late->told.when.frame,
                       event->request->member, is_classic ? "rejoin" : "give up partitions", event->now.frame, action);
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_GROUP, KAFKA_HELD_UP, event->connection->client->label,
                 event->group->name, kafka_seconds(found.weight));
}

static void
tell(const kafka_event *event, member *known)
{
    known->told = kafka_sighting_at(event);
    known->generation = event->request->generation;
}

static bool
was_member(const member *known, const kafka_request *join)
{
    int64_t session = join->session_timeout_ms > 0 ? join->session_timeout_ms * KAFKA_MILLISECOND : USUAL_SESSION;

    return known && known->last_contact != 0 && join->sent.ns - known->last_contact <= session;
}

static void
on_request(const kafka_event *event)
{
    if (!event->group || event->message->exchange->api_key != KAFKA_API_JOIN_GROUP)
        return;

    member *known = kafka_table_find(&members, (kafka_key){ event->group, event->request->member, 0 });
    group_state *group = state_of(event);
    group->last_join = was_member(known, event->request) ? kafka_sighting_at(event) : (kafka_sighting){ 0 };
    group->last_member = event->request->member;
    if (!known)
        return;
    if (known->generation >= event->group->generation &&
        !kafka_has_gap_after(known->told.connection, known->told.when.frame))
        check_delay(event, known, "rejoined");
    known->told.when.frame = 0;
}

/* A member that sends no heartbeats while it is busy, or is outside the capture, shows only in the wait of the others.
 */
static void
check_wait(const kafka_event *event)
{
    const kafka_request *request = event->request;
    const group_state *group = state_of(event);
    int64_t wait = event->now.ns - request->sent.ns;
    int64_t interval =
        (request->session_timeout_ms > 0 ? request->session_timeout_ms * KAFKA_MILLISECOND : USUAL_SESSION) / 3;
    bool is_named = group->last_join.connection.id != 0 && event->now.ns - group->last_join.when.ns <= MAX_RELEASE;
    bool had_members =
        is_named || was_member(kafka_table_find(&members, (kafka_key){ event->group, request->member, 0 }), request);

    if (group->interval > 0)
        interval = MIN(interval, group->interval);
    if (event->group->generation <= 1 || group->reported_at >= request->sent.ns ||
        wait < (had_members ? interval + KAFKA_MIN_REBALANCE_DELAY : MIN_FIRST_WAIT))
        return;

    kafka_occurrence found = occurrence_since(event, kafka_sighting_of(event->connection, request->sent));
    found.subject.client = is_named ? group->last_join.connection.client : NULL;
    found.cited_client = event->connection->client;
    if (is_named) {
        kafka_add_example(&found, group->last_join);
        kafka_add_evidence(
            &found, "The JoinGroup request of %s in frame %u was answered as soon as member %s joined, in frame %u.",
            event->connection->client->label, request->sent.frame, group->last_member, group->last_join.when.frame);
        kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_GROUP, KAFKA_HELD_UP,
                     group->last_join.connection.client->label, event->group->name, kafka_seconds(wait));
        return;
    }
    found.advice = event->group->members == KAFKA_CONSUMERS ? FIND_DELAY IF_CRASHED : no_consumers_advice;
    kafka_add_evidence(&found, "The JoinGroup request of %s in frame %u waited that long, probably for another member.",
                       event->connection->client->label, request->sent.frame);
    kafka_report(&found, KAFKA_SAYS_GROUP, "A rebalance of group %s took at least %.1f s", event->group->name,
                 kafka_seconds(wait));
}

static void
apply_heartbeat(const kafka_event *event, member *known, int16_t error)
{
    if (error != KAFKA_CODE_REBALANCE_IN_PROGRESS)
        known->told.when.frame = 0;
    else if (known->told.when.frame == 0 || known->generation != event->request->generation)
        tell(event, known);
    if (error == 0 && known->last_contact != 0)
        state_of(event)->interval = event->now.ns - known->last_contact;
    check_delay(event, known, "was still sending heartbeats instead");
}

/* The member epoch stays the same until the member has confirmed that it has given up the partitions. */
static void
apply_epoch(const kafka_event *event, member *known)
{
    int64_t partitions = kafka_assigned_count(event->message),
            epoch = kafka_number_in(event->message, KAFKA_MEMBER_EPOCH, 0);
    bool is_same_epoch = epoch > 0 && epoch == event->request->generation;

    if (!is_same_epoch || epoch != known->generation || partitions > known->partitions)
        known->told.when.frame = 0;

    bool has_fewer = partitions != KAFKA_ABSENT && partitions < known->partitions;
    if (has_fewer && is_same_epoch && epoch == known->generation && known->told.when.frame == 0)
        tell(event, known);
    if (partitions != KAFKA_ABSENT)
        known->partitions = partitions;
    known->generation = (int32_t)epoch;
    check_delay(event, known, "still had them");
}

static void
on_response(const kafka_event *event)
{
    int16_t api = event->message->exchange->api_key, error = kafka_first_error(event->message);

    if (!event->group || !event->request)
        return;
    if (api == KAFKA_API_JOIN_GROUP && error == 0)
        check_wait(event);
    if (api == KAFKA_API_JOIN_GROUP || !event->request->member)
        return;

    member *known = kafka_table_get(&members, (kafka_key){ event->group, event->request->member, 0 });
    if (api == KAFKA_API_CONSUMER_GROUP_HEARTBEAT) {
        apply_epoch(event, known);
        return;
    }
    if (api == KAFKA_API_HEARTBEAT)
        apply_heartbeat(event, known, error);
    known->last_contact = error == 0 || error == KAFKA_CODE_REBALANCE_IN_PROGRESS ? event->now.ns : 0;
}

const kafka_analyzer kafka_slow_rebalance_analyzer = {
    .causes = KAFKA_CAUSES(&kafka_slow_rebalance),
    .apis =
        KAFKA_APIS(KAFKA_API_JOIN_GROUP, KAFKA_API_SYNC_GROUP, KAFKA_API_HEARTBEAT, KAFKA_API_CONSUMER_GROUP_HEARTBEAT),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_ASSIGNED_PARTITIONS),
    .on_request = on_request,
    .on_response = on_response,
};
