/* broker_fenced.c
 * A broker loses its session with the controller (KIP-631)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "broker_down.h"

/*
 * A heartbeat that arrives ends the fencing, so no response says IsFenced. A broker that restarts has a new epoch, and
 * a new controller gives all brokers a new session.
 *
 * The metadata log has the same record for an expired session and for the end of a clean shutdown, and may repeat it
 * when the session of the stopped broker expires. But a broker that shuts down has handed over its partitions before
 * (BrokerHeartbeatManager), so only an expired session moves leaders together with that record.
 */
#define SESSION_TIMEOUT (9 * KAFKA_SECOND)  /* the default of broker.session.timeout.ms */
#define MAX_INTERVAL    (5 * KAFKA_SECOND)  /* between heartbeats that a controller answers; they come every 2 s */
#define MAX_SHUTDOWN    (10 * KAFKA_SECOND) /* a controlled shutdown closes this soon after the broker was fenced */

static kafka_cause broker_fenced = {
    .on_wire = "The metadata log fences a broker that has not shut down, no heartbeat of a broker reaches the "
               "controller for 9 s, or Metadata drops a broker that keeps responding",
    .chart = KAFKA_CHART_RESPONSES,
    .name = "broker_fenced",
    .title = "Broker is fenced by the controller",
    .severity = KAFKA_WARNING,
    .advice = "A fenced broker loses its leaderships and leaves every ISR. Check that it runs, the network and "
              "firewalls between it and the controller listener, and its GC log. Raising broker.session.timeout.ms on "
              "the controllers tolerates longer interruptions, but delays the failover when a broker dies.",
    .explains = KAFKA_NO_RESPONSE | KAFKA_UNREACHABLE,
    .is_cluster_wide = true,
};

typedef struct {
    kafka_sighting last; /* the last heartbeat that was accepted */
    int64_t epoch;
    int32_t id;
    int32_t quorum_epoch;
    bool has_timed_out; /* since then, it has given up waiting for a response */
    bool has_closed;    /* since then, the connection was closed otherwise */
} session;

/* A time in which a controller answers heartbeats without interruption. */
typedef struct {
    int64_t since;
    kafka_sighting last;
} service;

/* A broker in one of its epochs. */
typedef struct {
    int64_t epoch;
    kafka_sighting heartbeat; /* its last request; zero: none */
    kafka_sighting fenced;    /* the record that was last reported; zero: none */
    kafka_subject subject;    /* of that report */
    bool is_fenced;
    bool is_shutting_down;
} registration;

typedef struct {
    int64_t id, epoch; /* of the last heartbeat request */
    bool has_heartbeats;
    kafka_sighting before_unlisted; /* the last response while Metadata listed its node */
    uint32_t reported;              /* the frame that showed its node to be fenced */
} connection_state;

static kafka_table sessions = KAFKA_TABLE_OF(session, "broker sessions"); /* by host and ID */
static kafka_table controllers = KAFKA_TABLE_OF(service, "controllers");
static kafka_table registrations = KAFKA_TABLE_OF(registration, "broker sessions"); /* by cluster and ID */

/* ------------------------------------------------------------------------------------------------- the metadata log */

/* NULL if the broker has a later epoch by now. */
static registration *
registration_of(const kafka_event *event, int64_t id, int64_t epoch)
{
    registration *broker =
        kafka_table_get(&registrations, (kafka_key){ kafka_cluster_at(event->connection), NULL, id });

    if (epoch > broker->epoch)
        *broker = (registration){ .epoch = epoch };
    return epoch == broker->epoch ? broker : NULL;
}

/* If the log has shown the fencing after that frame, the occurrence joins its finding. Returns whether it has. */
static bool
join_logged(kafka_occurrence *found, const kafka_node *node, uint32_t after)
{
    const registration *broker = kafka_table_find(&registrations, (kafka_key){ node->cluster, NULL, node->id });

    if (!broker || broker->fenced.when.frame <= after)
        return false;
    found->subject = broker->subject;
    return true;
}

/* Only its heartbeats may show where a broker is, if the capture has just the controllers' port. */
static kafka_label
label_of(const registration *broker, const kafka_node *node)
{
    kafka_label label = kafka_node_label(node);

    if (broker->subject.client)
        snprintf(label.text, sizeof label.text, "%d (%s)", node->id, broker->subject.client->host);
    return label;
}

static kafka_occurrence
logged_occurrence(const kafka_event *event, const registration *broker)
{
    kafka_occurrence found = kafka_occurrence_between(&broker_fenced, broker->fenced, kafka_sighting_at(event));

    found.subject = broker->subject;
    found.settled = (kafka_moment){ event->now.frame, event->now.repeat, event->now.ns + KAFKA_MAX_AFTERMATH };
    kafka_add_example(&found, broker->heartbeat);
    return found;
}

static void
report_fencing(const kafka_event *event, registration *broker, const kafka_node *node, bool was_leader)
{
    broker->fenced = kafka_sighting_at(event);
    broker->subject = (kafka_subject){ .client = broker->heartbeat.connection.client,
                                       .broker = node->address ? node->address : node->advertised,
                                       .variant = kafka_variant_of(broker->fenced) };

    kafka_occurrence found = logged_occurrence(event, broker);
    kafka_rate(&found, was_leader ? KAFKA_WARNING : KAFKA_NOTE);
    kafka_add_evidence(&found, "Frame %u has the record of the metadata log that fences it. %s", event->now.frame,
                       was_leader ? "Its partitions lose their leader only then, whereas a controlled shutdown moves "
                                    "them before."
                                  : "A broker that leads no partition gets the same record when it shuts down.");
    kafka_report(&found, KAFKA_SAYS_CLIENT, "Broker %s is fenced by the controller%s", label_of(broker, node).text,
                 was_leader ? ", without a controlled shutdown" : ": it has shut down, or its session has expired");
}

static void
report_unfencing(const kafka_event *event, const registration *broker, const kafka_node *node)
{
    kafka_occurrence found = logged_occurrence(event, broker);

    kafka_add_evidence(&found,
                       "The metadata log fences it in frame %u, and unfences it in frame %u with the same broker "
                       "epoch, so it has not restarted.",
                       broker->fenced.when.frame, event->now.frame);
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_RECOVERY,
                 "Broker %s was fenced by the controller, and is seen to be unfenced %.1f s later",
                 label_of(broker, node).text, kafka_seconds_of(&found));
}

static void
apply_change(const kafka_event *event, const kafka_broker_change *change)
{
    registration *broker = registration_of(event, change->id, change->epoch);

    if (!broker)
        return;
    if (change->begins_shutdown)
        broker->is_shutting_down = true;

    bool changes_state = broker->is_fenced ? change->unfences : change->fences;
    if (!changes_state)
        return;
    broker->is_fenced = change->fences;
    if (!change->is_news || broker->is_shutting_down)
        return;

    const kafka_node *node = kafka_node_in(kafka_cluster_at(event->connection), change->id);
    if (change->fences)
        report_fencing(event, broker, node, change->moves_leaders);
    else if (broker->fenced.when.frame != 0 && !kafka_clock_steps_between(broker->fenced.when.frame, event->now.frame))
        report_unfencing(event, broker, node);
}

/* --------------------------------------------------------------------------------------- heartbeats and Metadata */

static void
report_gap(const session *broker, kafka_sighting until, bool is_served, bool has_resumed)
{
    const kafka_client *client = broker->last.connection.client;
    const kafka_broker *controller = broker->last.connection.broker;
    const kafka_node *node = kafka_node_in(kafka_cluster_of(controller), broker->id);
    kafka_occurrence found = kafka_occurrence_between(&broker_fenced, broker->last, until);

    found.subject.client = client;
    found.subject.broker = node->address ? node->address : node->advertised;
    found.subject.variant = kafka_variant_of(broker->last);

    bool is_logged = join_logged(&found, node, broker->last.when.frame);
    kafka_add_evidence(&found,
                       "The controller %s accepts no heartbeat from it between frame %u and frame %u, %s. The default "
                       "session timeout is 9 s.%s",
                       controller->label, broker->last.when.frame, until.when.frame,
                       is_served ? "while it answers other brokers" : "and the broker gives up on that connection",
                       has_resumed ? " They resume with the same broker epoch, so it has not restarted." : "");
    kafka_report(&found, KAFKA_SAYS_CLIENT,
                 "Broker %d (%s) is %sfenced: the controller accepts no heartbeat from it for %s%.1f s", broker->id,
                 client->host, is_logged ? "" : "probably ", has_resumed ? "" : "at least ", kafka_seconds_of(&found));
}

static bool
has_served_since(const service *controller, const session *broker)
{
    return controller && controller->since <= broker->last.when.ns &&
           controller->last.when.ns - broker->last.when.ns > SESSION_TIMEOUT;
}

static session *
session_of(const kafka_event *event)
{
    const connection_state *state = event->state;

    return kafka_table_get(&sessions, (kafka_key){ event->connection->host, NULL, state->id });
}

static void
on_request(const kafka_event *event)
{
    connection_state *state = event->state;

    if (event->message->exchange->api_key != KAFKA_API_BROKER_HEARTBEAT || event->message->is_partial)
        return;
    state->id = kafka_number_in(event->message, KAFKA_BROKER_ID, KAFKA_ABSENT);
    state->epoch = kafka_number_in(event->message, KAFKA_BROKER_EPOCH, KAFKA_ABSENT);
    state->has_heartbeats = true;

    registration *broker = registration_of(event, state->id, state->epoch);
    if (broker) {
        broker->heartbeat = kafka_sighting_at(event);
        if (kafka_number_in(event->message, KAFKA_WANTS_SHUTDOWN, 0) != 0)
            broker->is_shutting_down = true;
    }
}

/* It has just connected again, and the end of its former connection has not arrived. */
static bool
has_abandoned(const kafka_event *event, const session *broker)
{
    const kafka_connection *connection = event->connection;

    return connection->opened.frame > broker->last.when.frame &&
           event->now.ns - connection->opened.ns <= MAX_INTERVAL && kafka_open_connection(broker->last.connection);
}

static void
accept_heartbeat(const kafka_event *event)
{
    const connection_state *state = event->state;
    const kafka_broker *endpoint = kafka_broker_of(event->connection);
    service *controller = kafka_table_get(&controllers, (kafka_key){ .first = endpoint });
    session *broker = session_of(event);
    kafka_sighting now = kafka_sighting_at(event);
    int32_t quorum_epoch = kafka_quorum_of(event->connection)->epoch;

    if (event->now.ns - controller->last.when.ns > MAX_INTERVAL)
        controller->since = event->now.ns;
    controller->last = now;

    bool is_same_quorum_epoch = broker->quorum_epoch == quorum_epoch || broker->quorum_epoch == 0;
    bool is_same_session =
        broker->last.connection.broker == endpoint && broker->epoch == state->epoch && is_same_quorum_epoch;
    bool is_late = is_same_session && event->now.ns - broker->last.when.ns > SESSION_TIMEOUT;
    if (is_late && !kafka_has_gap_after(broker->last.connection, broker->last.when.frame)) {
        bool has_served_others = has_served_since(controller, broker);
        if (has_served_others || broker->has_timed_out || has_abandoned(event, broker))
            report_gap(broker, now, has_served_others, true);
    }
    *broker = (session){ .last = now, .epoch = state->epoch, .id = (int32_t)state->id, .quorum_epoch = quorum_epoch };
}

/* Clients see no heartbeats, but a broker that Metadata has dropped and whose connections go on. */
static void
check_listing(const kafka_event *event)
{
    const kafka_node *node = kafka_node_of(event->connection);
    connection_state *state = event->state;

    if (!node || node->unlisted.frame == 0) {
        state->before_unlisted = kafka_sighting_at(event);
        return;
    }
    if (state->before_unlisted.when.frame == 0 || node->unlisted.frame == state->reported ||
        event->now.ns - node->unlisted.ns <= MAX_SHUTDOWN ||
        kafka_clock_steps_between(node->unlisted.frame, event->now.frame))
        return;
    state->reported = node->unlisted.frame;

    kafka_sighting since = state->before_unlisted;
    kafka_occurrence found = kafka_occurrence_between(&broker_fenced, since, kafka_sighting_at(event));
    found.subject.broker = kafka_broker_of(event->connection);
    found.subject.variant = GUINT_TO_POINTER(node->unlisted.frame);
    join_logged(&found, node, node->listed.frame);
    if (kafka_mode_at(kafka_broker_of(event->connection)) == KAFKA_ZOOKEEPER)
        found.advice =
            "A broker without a ZooKeeper session loses its leaderships and leaves every ISR. Check the network "
            "between it and ZooKeeper, and its GC log. A longer zookeeper.session.timeout.ms tolerates longer "
            "interruptions, but delays the failover when a broker dies.";
    kafka_add_evidence(
        &found, "It has vanished from Metadata in frame %u, but still answers an existing connection %.1f s later.",
        node->unlisted.frame, kafka_seconds(event->now.ns - node->unlisted.ns));
    kafka_report(&found, KAFKA_SAYS_NONE, "Broker %s is fenced, although it still runs", kafka_node_label(node).text);
}

static void
on_response(const kafka_event *event)
{
    const connection_state *state = event->state;

    if (event->message->exchange->api_key == KAFKA_API_FETCH)
        for (const kafka_broker_change *change = kafka_broker_changes_in(event->connection, event->message); change;
             change = change->next)
            apply_change(event, change);
    if (event->message->exchange->api_key != KAFKA_API_BROKER_HEARTBEAT)
        check_listing(event);
    else if (state->has_heartbeats && !event->message->errors)
        accept_heartbeat(event);
    else if (state->has_heartbeats) /* it has reached a node that is not the active controller */
        session_of(event)->has_timed_out = false;
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const connection_state *state = event->state;

    if (!state->has_heartbeats || connection->closed_by == KAFKA_NOBODY)
        return;

    const kafka_request *request = kafka_unanswered_request(connection);
    session *broker = session_of(event);
    if (connection->closed.frame < broker->last.when.frame)
        return;
    if (request && connection->closed_by == KAFKA_CLIENT && connection->closed.ns - request->sent.ns >= KAFKA_SECOND)
        broker->has_timed_out = true;
    else
        broker->has_closed = true;
}

static void
on_capture_end(const kafka_event *event _U_)
{
    for (const session *broker = kafka_table_first(&sessions); broker; broker = kafka_table_next(broker)) {
        const service *controller =
            kafka_table_find(&controllers, (kafka_key){ .first = broker->last.connection.broker });
        if (!broker->has_closed && has_served_since(controller, broker) &&
            !kafka_has_gap_after(broker->last.connection, broker->last.when.frame))
            report_gap(broker, controller->last, true, false);
    }
}

const kafka_analyzer kafka_broker_fenced_analyzer = {
    .causes = KAFKA_CAUSES(&broker_fenced),
    .roles = KAFKA_ROLES(KAFKA_BROKER_EPOCH, KAFKA_WANTS_SHUTDOWN),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_response = on_response,
    .on_end = on_end,
    .on_capture_end = on_capture_end,
};
