/* waits.c
 * Responses that are late, missing, or not delivered by TCP
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/node_clients.h"
#include "diagnosis/core/origins.h"
#include "faulty_requests.h"
#include "pending.h"

#define MIN_OPEN_WAIT (5 * KAFKA_SECOND) /* a shorter one at the end of a capture may be any passing pause */
#define MIN_CLOSING   (2 * KAFKA_SECOND) /* a broker that closes at the same request for this long is not restarting */
#define MAX_SILENCE   (2 * KAFKA_MINUTE) /* clients close a connection after 30 or 60 s without a response */

#define MIN_PROBES   2
#define MIN_STALL    KAFKA_SECOND
#define MAX_STALL    (2 * KAFKA_SECOND)  /* three retransmissions of one segment; no ordinary loss takes so many */
#define MIN_INTERVAL (10 * KAFKA_SECOND) /* between two merged files that are separate captures */

/* Bytes of one direction that do not arrive. */
typedef struct {
    kafka_moment since; /* when the oldest of them was sent, or the window closed */
    uint64_t acknowledged;
    unsigned probes; /* retransmissions, or zero windows */
    bool is_reported;
    uint64_t awaited; /* the stall lasts until the bytes before this position have arrived; 0: none was reported */
    kafka_goal goal;  /* if one was */
} stall;

typedef struct {
    stall stalls[2];          /* by is_from_client */
    kafka_activity last_work; /* of the last request, to which the bytes probably belong */
    int16_t api_key;
    bool has_request;
    int64_t last_segment;
} connection_state;

/* A capture that was suspended lacks the responses and the closes of that time. This is the last frame that shows it.
 */
static kafka_table blackouts = KAFKA_TABLE_OF(uint32_t, "captures", .lifetime = KAFKA_LASTING);
static kafka_table old_connections =
    KAFKA_TABLE_OF(bool, "captures", .lifetime = KAFKA_LASTING); /* has one been seen? */

/* Waits add up by broker, whatever the partitions are. */
static kafka_goal
goal_of_wait(const kafka_connection *connection, kafka_activity activity, kafka_setback kind)
{
    return (kafka_goal){ activity, connection->client, kafka_broker_of(connection), (int32_t)kind, KAFKA_GOAL_WAIT };
}

static void
on_request(const kafka_event *event)
{
    connection_state *state = event->state;

    if (state->has_request && state->api_key == event->message->exchange->api_key)
        return;
    kafka_recognize_node(event->connection, event->message);
    state->has_request = true;
    state->api_key = event->message->exchange->api_key;
    state->last_work = kafka_goal_of(event->connection, event->message->exchange).activity;
}

static void
note_wait(const kafka_event *event, kafka_failure *failure)
{
    kafka_activity activity = kafka_goal_of(event->connection, event->message->exchange).activity;
    kafka_goal goal = goal_of_wait(event->connection, activity, failure->kind);

    failure->subject.topic = event->request ? event->request->topic : NULL;
    failure->ends_in_error = !kafka_is_expected_error(event->message->exchange, kafka_first_error(event->message)) &&
                             !kafka_has_served_some(event->message);
    kafka_fail_at(goal, failure);
    kafka_succeed_at(goal, event->now);
}

static void
check_throttle(const kafka_event *event)
{
    int64_t throttle = kafka_throttle_time(event->message);

    if (throttle <= kafka_slow_ms * KAFKA_MILLISECOND)
        return;

    kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_THROTTLED);
    failure.throttle = throttle;
    failure.patience = KAFKA_WAIT_PATIENCE;
    failure.detail = "has a throttle time";
    note_wait(event, &failure);
}

static void
on_response(const kafka_event *event)
{
    const kafka_request *request = event->request;
    const kafka_message_summary *message = event->message;

    check_throttle(event);

    if (!request || request->wait_ms == KAFKA_ABSENT || !message->has_times ||
        message->times[KAFKA_QUEUE_TIME] == KAFKA_ABSENT)
        return;

    int64_t allowed = kafka_allowed_with_queue(request, message);
    if (message->last_segment.ns - request->sent.ns <= allowed + kafka_slow_ms * KAFKA_MILLISECOND)
        return;

    kafka_failure failure = kafka_failure_of(event, message->exchange, KAFKA_LATE);
    failure.since = request->sent;
    failure.excused = allowed;
    failure.until = message->last_segment;
    failure.detail = "is answered late";
    note_wait(event, &failure);
}

/* -------------------------------------------------------------------------------------------------------------- TCP */

/* TCP goes on retransmitting for minutes after the client has given up on the bytes. */
static bool
is_relieved(const kafka_connection *connection, const stall *bytes)
{
    kafka_relief relief = kafka_relief_of(connection, bytes->since);

    if (bytes->awaited != 0)
        kafka_relieve(bytes->goal, relief);
    return relief.when.frame != 0;
}

static void
report_stall(const kafka_event *event, stall *bytes, const char *detail)
{
    const connection_state *state = event->state;
    kafka_failure failure = kafka_failure_of(event, NULL, KAFKA_UNDELIVERED);

    if (is_relieved(event->connection, bytes))
        return;
    failure.since = bytes->since;
    failure.detail = detail;
    failure.patience = MIN(failure.patience, MAX_STALL);
    failure.api_key = (int16_t)(state->has_request ? state->api_key : KAFKA_ABSENT);
    if (bytes->awaited == 0)
        bytes->goal = goal_of_wait(event->connection, state->last_work, KAFKA_UNDELIVERED);
    bytes->is_reported = true;

    const kafka_connection *connection = event->connection;
    bool is_from_client = bytes == &state->stalls[true];
    bytes->awaited = is_from_client ? connection->from_client->sent_end : connection->from_broker->sent_end;
    kafka_fail_at(bytes->goal, &failure);
}

static void
probe(const kafka_event *event, bool is_from_client, const char *detail)
{
    stall *bytes = &((connection_state *)event->state)->stalls[is_from_client];

    bytes->probes++;
    if (bytes->probes >= MIN_PROBES && event->now.ns - bytes->since.ns >= MIN_STALL &&
        event->connection->closed_by == KAFKA_NOBODY)
        report_stall(event, bytes, detail);
}

static void
watch_delivery(const kafka_event *event)
{
    connection_state *state = event->state;
    const kafka_connection *connection = event->connection;
    const kafka_direction *own = event->is_from_client ? connection->from_client : connection->from_broker;
    kafka_moment window_closed = own->peer->path.window_closed;
    stall *sent = &state->stalls[event->is_from_client], *received = &state->stalls[!event->is_from_client];

    if (own->peer->acknowledged != received->acknowledged) {
        uint64_t awaited = own->peer->acknowledged < received->awaited ? received->awaited : 0;
        bool is_shared = sent->awaited != 0 && sent->goal.activity == received->goal.activity; /* both have to end */
        if (received->awaited != 0 && awaited == 0 && !is_shared)
            kafka_succeed_at(received->goal, event->now);
        *received = (stall){ .acknowledged = own->peer->acknowledged, .awaited = awaited, .goal = received->goal };
        if (kafka_bytes_in_flight(own->peer) > 0)
            received->since = event->now;
    } else if (!received->is_reported && received->since.frame != 0) {
        bool is_overdue = event->now.ns - received->since.ns >= MIN_OPEN_WAIT;
        bool is_acknowledgment = (event->segment->flags & (TH_ACK | TH_RST)) == TH_ACK;
        if (is_overdue && is_acknowledgment && kafka_bytes_in_flight(own->peer) > 1) /* seen at the receiver */
            report_stall(event, received, "shows that the receiver still lacks bytes that were sent earlier");
    }
    if (window_closed.frame == event->now.frame ||
        (window_closed.frame != 0 && event->now.ns - window_closed.ns >= KAFKA_MIN_TIMEOUT)) {
        /* A broker does not read from a client that it throttles, and that wait is counted already. */
        if (received->since.frame == 0 || (!event->is_from_client && event->now.ns < connection->busy_until))
            received->since = event->now;
        probe(event, !event->is_from_client,
              event->is_from_client ? "has a zero window: the client does not read its socket"
                                    : "has a zero window: the broker does not read its socket");
    }
    if (event->new_bytes > 0 && sent->since.frame == 0) {
        sent->since = event->now;
    } else if (own->path.latest == KAFKA_TIMED_OUT_SEGMENT && sent->since.frame != 0 && own->peer->segments > 0) {
        probe(event, event->is_from_client,
              event->is_from_client ? "is another retransmission towards the broker"
                                    : "is another retransmission towards the client");
    }
}

/*
 * A quiet time is no blackout, unless bytes are missing afterwards, a file ends, or a connection lacks its start. The
 * last is no sign in a capture from the middle, where an old connection may wake up at any time.
 */
static bool
follows_blackout(const kafka_event *event, int64_t previous)
{
    const kafka_connection *connection = event->connection;
    bool is_first_without_start =
        previous == 0 && !(event->segment->flags & TH_SYN) && kafka_table_add(&old_connections, (kafka_key){ 0 });

    if (previous != 0 && event->now.ns - previous < KAFKA_MIN_PAUSE)
        return false;
    if (previous != 0 && (connection->last_gap == event->now.frame ||
                          connection->from_client->faults.missing.last_frame == event->now.frame))
        return true;

    const kafka_capture_liveness *capture = kafka_capture_activity();
    return capture->pause_ended.frame == event->now.frame &&
           (is_first_without_start ||
            (event->now.ns - capture->pause_began.ns >= MIN_INTERVAL &&
             kafka_origin_of(event->now.frame).path != kafka_origin_of(capture->pause_began.frame).path));
}

static void
on_segment(const kafka_event *event)
{
    connection_state *state = event->state;

    if (follows_blackout(event, state->last_segment))
        *(uint32_t *)kafka_table_get(&blackouts, (kafka_key){ 0 }) = event->now.frame;
    state->last_segment = event->now.ns;
    watch_delivery(event);
}

/* ----------------------------------------------------------------------------------------------------- no response */

static kafka_goal
goal_of_request(const kafka_connection *connection, const kafka_request *request)
{
    kafka_goal goal = kafka_goal_of(connection, request->exchange);

    return request->topic ? kafka_goal_of_partition(goal.activity, goal.client, request->topic, request->partition)
                          : goal;
}

/* Without an acknowledgment or a retransmission, the capture lacks what followed the request. */
static bool
is_still_waiting(const kafka_event *event, const kafka_request *request)
{
    const connection_state *state = event->state;
    const uint32_t *last_blackout = kafka_table_get(&blackouts, (kafka_key){ 0 });

    return event->connection->from_client->last_acknowledgment >= request->sent.frame &&
           !event->connection->is_synthetic && !request->is_cut_by_close && !state->stalls[true].is_reported &&
           *last_blackout < request->sent.frame &&
           event->now.ns - state->last_segment < MAX_SILENCE + request->wait_ms * KAFKA_MILLISECOND;
}

/* These bytes will never arrive, but the client can send others on a new connection. */
static void
abandon(const stall *bytes)
{
    kafka_episode *episode = kafka_open_episode(bytes->goal);

    if (episode) {
        episode->last.is_optional = true;
        episode->last.if_busy = KAFKA_WARNING;
    }
}

/* A broker that shuts down closes the connections of all processes with one client ID. That is one setback. */
static bool
is_closed_with_another(const kafka_connection *connection, const kafka_request *request)
{
    const kafka_episode *episode = kafka_open_episode(goal_of_request(connection, request));

    return episode && episode->last.kind == KAFKA_UNANSWERED && connection->opened.frame < episode->last.when.frame &&
           connection->closed.ns - episode->last.when.ns < MIN_CLOSING;
}

/* A request that repeats a failed one continues that failure. Each of the two episodes is rated by its own time. */
static void
date_from_first_attempt(const kafka_connection *connection, const kafka_request *request, kafka_failure *wait)
{
    const kafka_episode *earlier = kafka_open_episode(goal_of_request(connection, request));

    if (!earlier || !(earlier->last.kind & (KAFKA_REJECTED | KAFKA_UNANSWERED)) || earlier->began.ns >= wait->since.ns)
        return;
    if (wait->since.ns - earlier->ended.ns > KAFKA_MAX_BACKOFF ||
        kafka_part_ends_between(earlier->began.frame, wait->since.frame))
        return;
    wait->excused += wait->since.ns - earlier->began.ns;
    wait->since = earlier->began;
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_request *request = kafka_unanswered_request(connection);
    bool is_closed = connection->closed_by != KAFKA_NOBODY;

    for (unsigned i = 0; i < 2; i++) {
        const stall *bytes = &((const connection_state *)event->state)->stalls[i];
        if (bytes->awaited != 0 && !is_relieved(connection, bytes) && is_closed)
            abandon(bytes);
    }
    if (!request || connection->from_broker->segments == 0 ||
        kafka_part_ends_between(request->sent.frame, is_closed ? connection->closed.frame : event->now.frame))
        return;

    kafka_failure failure = kafka_failure_of(event, request->exchange, is_closed ? KAFKA_UNANSWERED : KAFKA_WAITING);
    int64_t allowed = kafka_allowed_time(connection, request);
    kafka_relief relief = kafka_relief_of(connection, request->sent);
    if (is_closed && request->topic && relief.has_succeeded) /* A batch waits until then, even if later ones pass it. */
        relief.when = kafka_later(relief.when, connection->closed);
    if (is_closed)
        failure.when = connection->closed;
    failure.until = relief.when.frame != 0 && relief.when.ns < failure.when.ns ? relief.when : failure.when;

    bool is_overdue = request->wait_ms != KAFKA_ABSENT &&
                      failure.until.ns - request->sent.ns - allowed > kafka_slow_ms * KAFKA_MILLISECOND;
    if (is_overdue) {
        failure.since = request->sent;
        failure.excused = allowed;
    }
    failure.subject.topic = request->topic;
    failure.has_violation = kafka_may_choke_on(connection, request);
    if (connection->closed_by == KAFKA_BROKER) {
        failure.detail = "closes the connection before the broker has responded";
        failure.patience = is_overdue ? failure.patience : MIN_CLOSING;
    } else if (is_closed) {
        failure.detail = "shows that the client closes the connection before the response";
    } else {
        if (kafka_is_interim)
            failure.detail = "is acknowledged by the broker's host, but has no response so far";
        else
            failure.detail = "is acknowledged by the broker's host, but has no response when the capture ends";
        failure.patience = MAX(failure.patience, MIN_OPEN_WAIT);
        failure.when = request->sent;
    }

    bool is_cut_off = connection->closed_by == KAFKA_BROKER && failure.until.ns == connection->closed.ns &&
                      !is_closed_with_another(connection, request);
    if (!is_cut_off && !is_overdue)
        return;
    if (!is_cut_off && !is_closed && !is_still_waiting(event, request))
        return;
    if (!is_closed)
        date_from_first_attempt(connection, request, &failure);

    kafka_goal goal =
        is_closed ? goal_of_request(connection, request)
                  : goal_of_wait(connection, kafka_goal_of(connection, request->exchange).activity, KAFKA_WAITING);
    kafka_fail_at(goal, &failure);
    kafka_relieve(goal, relief);
}

const kafka_analyzer kafka_waits_analyzer = {
    .roles = KAFKA_ROLES(KAFKA_FETCHING_REPLICA_ID),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_response = on_response,
    .on_segment = on_segment,
    .on_end = on_end,
};
