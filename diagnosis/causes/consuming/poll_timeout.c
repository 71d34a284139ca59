/* poll_timeout.c
 * A consumer leaves its group because the application has not polled in time
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/harm/members.h"

/* How the reason of the Java client begins (KIP-800). */
#define REASON "consumer poll timeout has expired"

static kafka_cause poll_timeout = {
    .on_wire = "A consumer gives a poll timeout as its reason for leaving the group. Or it leaves after "
               "`max.poll.interval.ms` without progress, and then rejoins",
    .chart = KAFKA_CHART_MEMBERS,
    .name = "poll_timeout",
    .title = "Consumer leaves its group because it has not polled",
    .severity = KAFKA_WARNING,
    .advice = "Too much time passes between two polls. Take fewer records in one poll (Java: max.poll.records), keep "
              "polling with pause() during long work, or raise max.poll.interval.ms.",
    .placement = KAFKA_ON_FIELD,
    .explains = KAFKA_IDLE,
};

/*
 * Other clients, and all in the newer protocols, give no reason. They send max.poll.interval.ms as their rebalance
 * timeout, leave after that time without a poll, and rejoin on the same connection at the next one. If the capture has
 * begun after the member joined, only that second request shows the timeout.
 */
typedef struct {
    int64_t timeout;
    int64_t joined; /* the last request to join */
} connection_state;

/* The last leave since then. Its `value` is the time without progress. */
static kafka_table leaves = KAFKA_TABLE_OF(kafka_occurrence, "members that have left", .has_owners = true);

/* auto.commit.interval.ms: a commit may follow the last poll by this much */
#define COMMIT_INTERVAL (5 * KAFKA_SECOND)

static void
check_reasons(const kafka_event *event)
{
    for (const kafka_field *field = kafka_find_field(event->message->fields, KAFKA_LEAVE_REASON); field;
         field = kafka_find_field(field->next, KAFKA_LEAVE_REASON)) {
        kafka_span reason = kafka_span_of(event->message, field);
        if (reason.length < strlen(REASON) || memcmp(reason.bytes, REASON, strlen(REASON)) != 0)
            continue;
        kafka_occurrence found = kafka_occurrence_at(event, &poll_timeout);
        found.subject.group = event->group ? event->group->name : NULL;
        found.at = reason.at;
        kafka_add_evidence(&found, "The LeaveGroup request in frame %u gives the reason \"" REASON "\".",
                           event->now.frame);
        kafka_report(&found, KAFKA_SAYS_CLIENT, "%s left its group: it did not poll within max.poll.interval.ms",
                     found.subject.client->label);
    }
}

static void
check_rejoin(const kafka_event *event, connection_state *state)
{
    int64_t timeout = kafka_number_in(event->message, KAFKA_REBALANCE_TIMEOUT, 0) * KAFKA_MILLISECOND;
    kafka_occurrence *leave = kafka_table_find(&leaves, kafka_key_of_connection(event->connection));

    if (state->timeout <= 0)
        state->timeout = timeout;
    if (leave && leave->subject.group == event->group->name && state->timeout > 0 && leave->value >= state->timeout) {
        kafka_occurrence found = *leave;
        kafka_add_evidence(
            &found,
            "That interval is %.10g s. The member left in frame %u, and rejoined on the same connection in frame %u.",
            kafka_seconds(state->timeout), found.when.frame, event->now.frame);
        kafka_report(&found, KAFKA_SAYS_CLIENT,
                     "%s left its group: it probably did not poll within max.poll.interval.ms",
                     found.subject.client->label);
    }
    kafka_table_remove(leave);
    *state = (connection_state){ .timeout = timeout, .joined = event->now.ns };
}

static void
on_request(const kafka_event *event)
{
    connection_state *state = event->state;
    int16_t api = event->message->exchange->api_key;
    bool is_heartbeat = kafka_is_epoch_heartbeat(api);

    if (is_heartbeat &&
        (event->request->generation > 0 || !kafka_find_field(event->message->fields, KAFKA_MEMBER_EPOCH)))
        return;

    bool is_join = api == KAFKA_API_JOIN_GROUP || (is_heartbeat && event->request->generation == 0);
    if (kafka_string_in(event->message, KAFKA_LEAVE_REASON).length > 0) {
        check_reasons(event);
    } else if (event->group && is_join) {
        check_rejoin(event, state);
    } else if (event->group) {
        const kafka_member *member =
            kafka_member_of(event, kafka_account_of_group(event->connection, event->group->name));
        int64_t progress = MAX(state->joined, member ? member->moved - COMMIT_INTERVAL : 0);
        kafka_occurrence *leave = kafka_table_get(&leaves, kafka_key_of_connection(event->connection));
        *leave = kafka_occurrence_at(event, &poll_timeout);
        leave->subject.group = event->group->name;
        leave->value = event->now.ns - MAX(progress, event->connection->first_seen.ns);
    }
}

const kafka_analyzer kafka_poll_timeout_analyzer = {
    .causes = KAFKA_CAUSES(&poll_timeout),
    .apis = KAFKA_APIS(KAFKA_API_LEAVE_GROUP, KAFKA_API_JOIN_GROUP, KAFKA_API_CONSUMER_GROUP_HEARTBEAT,
                       KAFKA_API_STREAMS_GROUP_HEARTBEAT),
    .roles = KAFKA_ROLES(KAFKA_LEAVE_REASON),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
};
