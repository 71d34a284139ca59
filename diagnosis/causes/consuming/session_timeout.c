/* session_timeout.c
 * A member stops sending heartbeats, and the coordinator removes it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "conversation/connection_table.h"
#include "diagnosis/harm/members.h"

/* The default of group.min.session.timeout.ms, for members whose own timeout is not in the capture. */
#define MIN_TIMEOUT (6 * KAFKA_SECOND)
#define MAX_SESSION (30 * KAFKA_MINUTE) /* the default of group.max.session.timeout.ms */

/* The defaults of the brokers for consumer, share and Streams groups. */
#define MIN_EPOCH_TIMEOUT (45 * KAFKA_SECOND) /* group.*.min.session.timeout.ms */
#define MAX_INTERVAL      (20 * KAFKA_SECOND) /* between heartbeats: group.*.max.heartbeat.interval.ms is 15 s */

#define FIND_SILENCE                                                                                                 \
    "Find out why its heartbeats stopped: a crash, garbage collection, CPU throttling, a blocked event loop or the " \
    "network. "
#define ON_BROKERS(type)                                                          \
    FIND_SILENCE "The brokers set the timeout: group." type                       \
                 ".session.timeout.ms. For more than 60000 ms, raise group." type \
                 ".max.session.timeout.ms first, or their configuration is invalid."

static kafka_cause session_timeout = {
    .on_wire = "A member sends no heartbeat within its session timeout, and the coordinator then rejects it or no "
               "longer lists it. With the newer protocols, the group rebalances after a silence of at least 45 s",
    .chart = KAFKA_CHART_MEMBERS,
    .name = "session_timeout",
    .shows_late = true,
    .title = "Member was removed after its session timeout",
    .severity = KAFKA_WARNING,
    .advice = FIND_SILENCE "A higher session.timeout.ms of the consumer tolerates longer pauses, but its partitions "
                           "then wait longer after a crash.",
};

static const char *const advice[KAFKA_GROUP_TYPES] = {
    [KAFKA_CONSUMER_GROUP] = ON_BROKERS("consumer"),
    [KAFKA_SHARE_GROUP] = ON_BROKERS("share"),
    [KAFKA_STREAMS_GROUP] = ON_BROKERS("streams"),
};

static const char static_advice[] =
    FIND_SILENCE "A static member also falls silent, without leaving, when it exceeds max.poll.interval.ms: then take "
                 "fewer records in one poll, or raise that setting. Otherwise raise session.timeout.ms.";

static const char closed_advice[] =
    "Its heartbeats stopped when it closed its connection without leaving the group. Find out whether its process "
    "crashed, was killed, or ended without closing the consumer. Kafka Streams by default does not leave even at a "
    "clean shutdown: close it with CloseOptions that leave the group, or give each instance a group.instance.id.";

static const char waiting_advice[] =
    "Find out why no response arrived in time: look at the coordinator's log, the replicas of __consumer_offsets and "
    "the network. A member sends no further heartbeat while one is waiting, and its commits share that connection.";

typedef struct {
    kafka_sighting contact; /* the last one */
    kafka_sighting asked;   /* since when it waits for the response to a heartbeat or commit; zero: it does not */
    int64_t waited;         /* the sum of such waits that were slow, since its last successful contact */
    const char *advice;     /* for its protocol; NULL: that of the cause */
    int32_t timeout_ms;     /* 0: unknown */
    bool is_accepted;       /* it was heard from, without an error, since the last member list */
    bool has_epoch;         /* its last contact was a successful heartbeat of a newer protocol */
} member;

/* A time in which one coordinator answers such heartbeats of a group without interruption. */
typedef struct {
    int64_t since;
    kafka_sighting last;
} service;

static kafka_table groups = KAFKA_TABLE_OF(service, "groups");
static kafka_table members =
    KAFKA_TABLE_OF(member, "group members", .has_owners = true, .lifetime = KAFKA_DEFAULT_LIFETIME);

static kafka_key
key_of(const kafka_event *event, const char *id)
{
    return (kafka_key){ kafka_owner_of(kafka_table_get(&groups, (kafka_key){ .first = event->group })), id, 0 };
}

/* Ends the member's wait. If `goes_on`, another one begins on the connection of the event. */
static void
count_wait(member *known, const kafka_event *event, bool goes_on)
{
    const kafka_connection *connection = kafka_connection_with_id(known->asked.connection.id);
    int64_t end = connection && connection->closed_by != KAFKA_NOBODY ? connection->closed.ns : event->now.ns;

    if (connection && end - known->asked.when.ns > kafka_slow_ms * KAFKA_MILLISECOND)
        known->waited += end - known->asked.when.ns;
    known->asked = goes_on ? kafka_sighting_at(event) : (kafka_sighting){ 0 };
}

typedef struct {
    member removed;
    const char *id, *group;
    kafka_sighting silent_until, shown; /* the latter is the response that shows the removal */
    const char *how;                    /* completes a sentence about that response */
} removal;

static void
report(const removal *seen, bool is_final)
{
    const member *known = &seen->removed;
    bool has_waited =
        known->waited >= (known->timeout_ms > 0 ? known->timeout_ms * KAFKA_MILLISECOND / 2 : MIN_TIMEOUT);
    char timeout[100] = "This member's timeout is not known; an administrator could also have removed it.";
    kafka_occurrence found = kafka_occurrence_between(&session_timeout, seen->shown, seen->shown);

    if (known->timeout_ms > 0)
        snprintf(timeout, sizeof timeout, "Its session timeout is %d ms.", known->timeout_ms);
    found.subject = (kafka_subject){ .client = known->contact.connection.client, .group = seen->group };
    found.subject.broker = has_waited ? known->contact.connection.broker : NULL;
    found.advice = has_waited ? waiting_advice : known->advice;
    /* A final report is better evidence than a known timeout. */
    found.weight = is_final ? 2 : 0;
    if (known->timeout_ms > 0)
        found.weight++;
    found.total = is_final ? 1 : 0; /* it has been counted before */
    kafka_add_evidence(
        &found,
        "After frame %u, the capture shows no successful heartbeat of member %s for at least %.1f s. Frame %u %s. %s",
        known->contact.when.frame, seen->id, kafka_cite_duration(&found, known->contact, seen->silent_until),
        found.when.frame, seen->how, timeout);
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_GROUP,
                 "%s was removed from group %s %safter a session timeout%s%s", found.subject.client->label, seen->group,
                 known->timeout_ms > 0 ? "" : "probably ",
                 has_waited ? ", while its requests waited for the coordinator" : "",
                 is_final ? ", and never rejoined in the capture" : "");
}

static void
report_absence(void *entry)
{
    if (!kafka_is_interim)
        report(entry, true);
}

/* By client and group, until the client rejoins */
static kafka_table removals = KAFKA_TABLE_OF(removal, "clients", .lifetime = KAFKA_LASTING, .conclude = report_absence);

/* A client whose heartbeat is not answered closes the connection too, but only after waiting for it. */
static bool
has_closed(const member *known)
{
    const kafka_connection *connection = kafka_connection_with_id(known->contact.connection.id);

    return connection && connection->closed_by == KAFKA_CLIENT &&
           connection->closed.ns - known->contact.when.ns < MIN_TIMEOUT;
}

static void
check_removed(const kafka_event *event, const char *id, kafka_moment until, const char *how)
{
    member *known = kafka_table_find(&members, key_of(event, id));

    if (!known || kafka_has_gap_after(known->contact.connection, known->contact.when.frame))
        return;

    /* The coordinator's timer starts shortly before its response. */
    int64_t silence = until.ns - known->contact.when.ns;
    if (silence < (known->timeout_ms > 0 ? known->timeout_ms * KAFKA_MILLISECOND : MIN_TIMEOUT) / 100 * 98)
        return;
    count_wait(known, event, false);
    if (!known->advice && has_closed(known)) /* the usual advice, if it is a dynamic member of a classic group */
        known->advice = closed_advice;

    removal *seen = kafka_table_get(&removals, (kafka_key){ known->contact.connection.client, event->group, 0 });
    *seen = (removal){
        *known, id, event->group->name, kafka_sighting_of(event->connection, until), kafka_sighting_at(event), how
    };
    report(seen, false);
    kafka_table_remove(known);
}

/* The leader's JoinGroup response lists all members. A rebalance that has begun waits for a silent one to expire. */
static void
check_member_list(const kafka_event *event)
{
    for (member *known = kafka_first_owned(&members, key_of(event, NULL).first), *next; known; known = next) {
        const char *id = kafka_key_of(known)->second;
        bool was_accepted = known->is_accepted;
        next = kafka_next_owned(known);
        known->is_accepted = false;
        if (was_accepted && !kafka_is_member(event->group, id))
            check_removed(event, id, event->now, "lists the members without it");
        else if (!kafka_is_member(event->group, id) && event->now.ns - known->contact.when.ns > MAX_SESSION)
            kafka_table_remove(known);
    }
}

/*
 * The newer protocols have no list of members, but a removal raises the epochs of the others. A member could have left
 * unseen while its group had another coordinator.
 */
static void
check_silent_members(const kafka_event *event, int16_t error)
{
    service *coordinator = kafka_table_get(&groups, (kafka_key){ .first = event->group });

    if (error == KAFKA_CODE_NOT_COORDINATOR || coordinator->last.connection.broker != event->connection->broker ||
        event->now.ns - coordinator->last.when.ns > MAX_INTERVAL)
        coordinator->since = event->now.ns;
    coordinator->last = kafka_sighting_at(event);
    if (kafka_group_change_of(event->message->exchange).generation == 0)
        return;
    for (member *known = kafka_first_owned(&members, kafka_owner_of(coordinator)), *next; known; known = next) {
        int64_t contact = known->contact.when.ns;
        next = kafka_next_owned(known);
        if (known->has_epoch && contact >= coordinator->since &&
            event->now.ns - contact >= MIN_EPOCH_TIMEOUT / 100 * 98)
            check_removed(event, kafka_key_of(known)->second, event->now, "shows that the group has then rebalanced");
    }
}

/* Only heartbeats and commits count: a coordinator holds JoinGroup and SyncGroup on purpose. */
static void
track_wait(const kafka_event *event, int16_t api)
{
    const kafka_request *request = event->request, *next = event->connection->outstanding;
    member *known = event->group && request ? kafka_table_find(&members, key_of(event, request->member)) : NULL;
    bool is_request = event->message->is_request;

    if (known && api != KAFKA_API_JOIN_GROUP && api != KAFKA_API_SYNC_GROUP &&
        is_request != (known->asked.connection.id == event->connection->id))
        count_wait(known, event, is_request || (next && next->member == request->member));
}

static void
on_request(const kafka_event *event)
{
    track_wait(event, event->message->exchange->api_key);
    if (!kafka_leaves_group(event))
        return;
    for (const kafka_field *field = event->message->fields; field; field = field->next) {
        if (field->role != KAFKA_MEMBER_ID && field->role != KAFKA_GROUP_INSTANCE_ID)
            continue;
        const char *id = kafka_keep_name(kafka_span_of(event->message, field));
        kafka_table_remove(kafka_table_find(&members, key_of(event, id)));
    }
}

static void
on_response(const kafka_event *event)
{
    const kafka_request *request = event->request, *next = event->connection->outstanding;
    int16_t api = event->message->exchange->api_key, error = kafka_first_error(event->message);

    track_wait(event, api);
    if (!event->group || !request || api == KAFKA_API_LEAVE_GROUP)
        return;
    /* Responses to a member's earlier requests may follow its leaving, which itself may get no response. */
    bool is_about_to_leave = next && next->member == request->member && kafka_leaves_by_heartbeat(next);
    if (kafka_leaves_by_heartbeat(request) || is_about_to_leave) {
        kafka_table_remove(kafka_table_find(&members, key_of(event, request->member)));
        return;
    }
    if (request->generation < 0)
        return;

    const char *id =
        request->member ? request->member : kafka_keep_name(kafka_string_in(event->message, KAFKA_MEMBER_ID));
    if (error == KAFKA_CODE_UNKNOWN_MEMBER_ID) {
        check_removed(event, id, request->sent, "answers it with UNKNOWN_MEMBER_ID");
        return;
    }

    if (!id || api == KAFKA_API_OFFSET_COMMIT)
        return;

    member *known = kafka_table_get(&members, key_of(event, id));
    known->contact = kafka_sighting_at(event);
    known->advice =
        request->is_static_member && !kafka_is_epoch_heartbeat(api) ? static_advice : advice[event->group->protocol];
    if (request->session_timeout_ms > 0)
        known->timeout_ms = request->session_timeout_ms;
    if (api == KAFKA_API_JOIN_GROUP && kafka_group_change_of(event->message->exchange).members > 0) {
        known->is_accepted = false;
        check_member_list(event);
    }
    if (kafka_table_first(&removals))
        kafka_table_remove(kafka_table_find(&removals, (kafka_key){ event->connection->client, event->group, 0 }));
    if (error == 0)
        known->is_accepted = true;
    if (error == 0 || error == KAFKA_CODE_REBALANCE_IN_PROGRESS)
        known->waited = 0;
    known->has_epoch = error == 0 && kafka_is_epoch_heartbeat(api);
    if (kafka_is_epoch_heartbeat(api))
        check_silent_members(event, error);
}

const kafka_analyzer kafka_session_timeout_analyzer = {
    .causes = KAFKA_CAUSES(&session_timeout),
    .apis = KAFKA_APIS(KAFKA_API_JOIN_GROUP, KAFKA_API_SYNC_GROUP, KAFKA_API_HEARTBEAT, KAFKA_API_LEAVE_GROUP,
                       KAFKA_API_OFFSET_COMMIT, KAFKA_API_CONSUMER_GROUP_HEARTBEAT, KAFKA_API_SHARE_GROUP_HEARTBEAT,
                       KAFKA_API_STREAMS_GROUP_HEARTBEAT),
    .on_request = on_request,
    .on_response = on_response,
    .concluded = KAFKA_TABLES(&removals),
};
