/* connecting.c
 * Connections that never get as far as a response
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "harm.h"

#include "diagnosis/model/handshakes.h"
#include "diagnosis/model/host_names.h"
#include "diagnosis/model/traits.h"
#include "other_brokers.h"
#include "view.h"

#define MAX_REJECTION (5 * KAFKA_SECOND)  /* from the SYN to a close that rejects the client */
#define MIN_FAILING   (2 * KAFKA_SECOND)  /* with an endpoint that has never served anybody */
#define MAX_RESTART   KAFKA_MINUTE        /* of one broker of several, while the others serve its clients */
#define MIN_TURNS     4                   /* in which the broker sends application data: more than a handshake has */
#define MAX_REDIAL    (10 * KAFKA_SECOND) /* from the loss of a connection to the SYN that is to replace it */

static const char refused[] = "is a SYN that is refused", ignored[] = "is a SYN that gets no answer";

typedef struct {
    unsigned turns;
    int32_t silence; /* see `silences` */
    bool has_client_spoken, is_served, has_follower;
} connection_state;

/* The last time that a client lost a working connection to an endpoint. */
typedef struct loss {
    const struct loss *next; /* of the same host and endpoint */
    const kafka_client *client;
    int64_t when;
} loss;

/* The first and the last time that a connection to an endpoint has begun to work. */
typedef struct {
    kafka_sighting first, last;
} service;

/* The failed connections of a host to an endpoint, since that has last begun to serve one. */
typedef struct {
    int64_t first, last;
    int64_t elsewhere; /* when a connection of the host to another endpoint has last failed */
    bool is_stranded;
} dials;

static void look_for_success(void *entry);

static kafka_table dead_ends = KAFKA_TABLE_OF(kafka_goal, "failed endpoints", .conclude = look_for_success);
/* By goal: the frame that numbers its unanswered SYNs since its last success. With that number: the next success. */
static kafka_table silences = KAFKA_TABLE_OF(kafka_moment, "hosts", .lifetime = KAFKA_LASTING);
static kafka_table losses = KAFKA_TABLE_OF(loss, "clients", .lifetime = KAFKA_LASTING);
static kafka_table first_losses = KAFKA_TABLE_OF(const loss *, "hosts", .lifetime = KAFKA_LASTING);
static kafka_table failed_dials = KAFKA_TABLE_OF(dials, "hosts", .lifetime = KAFKA_LASTING); /* and endpoints */
static kafka_table latest_dials = KAFKA_TABLE_OF(const dials *, "hosts", .lifetime = KAFKA_LASTING);
static kafka_table endpoints = KAFKA_TABLE_OF(service, "endpoints", .lifetime = KAFKA_LASTING);
static kafka_table families = KAFKA_TABLE_OF(bool, "ports", .lifetime = KAFKA_LASTING); /* with a port that serves */

/* A SYN has no client ID, so these are the goals of a host. */
static kafka_goal
goal_of(const kafka_connection *connection)
{
    return (kafka_goal){ KAFKA_CONNECT, kafka_client_of(connection->host, NULL), connection->broker, 0,
                         KAFKA_GOAL_DIALING };
}

static void
note_service(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;

    ((connection_state *)event->state)->is_served = true;

    service *known = kafka_table_get(&endpoints, (kafka_key){ .first = connection->broker });
    known->last = kafka_sighting_of(connection, event->now);
    if (known->first.when.frame == 0)
        known->first = known->last;
    kafka_note_serving_endpoint(connection->broker);
    kafka_table_add(&families, kafka_family_key(connection->broker, false));
    kafka_note_served_dial(connection);

    kafka_goal goal = goal_of(connection);
    kafka_moment *silence = kafka_table_find(&silences, kafka_key_of_goal(goal));
    kafka_succeed_at(goal, event->now);
    if (silence) {
        goal.number = (int32_t)silence->frame;
        kafka_table_remove(silence);
        *(kafka_moment *)kafka_table_get(&silences, kafka_key_of_goal(goal)) = event->now;
    }
}

static void
on_response(const kafka_event *event)
{
    connection_state *state = event->state;

    if (!state->is_served)
        note_service(event);
    if (event->message->exchange->is_of_follower && !state->has_follower) {
        state->has_follower = true;
        kafka_note_sign_of_other_brokers(event->connection->broker);
    }
    if (event->message->brokers && event->message->exchange->api_key == KAFKA_API_METADATA &&
        !event->message->is_partial)
        kafka_note_listed_brokers(event->connection->broker, event->message);
}

/* Inside TLS, a dialog is all that shows progress. */
static void
on_segment(const kafka_event *event)
{
    connection_state *state = event->state;
    const kafka_connection *connection = event->connection;

    if (!connection->is_established && state->silence == 0 &&
        event->now.ns - connection->opened.ns >= KAFKA_MIN_TIMEOUT) {
        kafka_moment *silence = kafka_table_get(&silences, kafka_key_of_goal(goal_of(connection)));
        *silence = silence->frame != 0 ? *silence : event->now;
        state->silence = (int32_t)silence->frame;
    }
    if (!connection->is_established && !event->is_from_client && connection->opened.frame != 0 &&
        connection->closed.frame == event->now.frame)
        kafka_note_refused_dial(connection);
    if (event->new_bytes == 0 || connection->messages > 0 || connection->tls.begins_with_size ||
        connection->tls.broker.alert.frame != 0)
        return;
    if (!event->is_from_client && state->is_served && kafka_is_tls_alert(event->segment))
        kafka_note_sign_of_other_brokers(connection->broker); /* it may have handed over */
    if (!event->is_from_client && state->has_client_spoken)
        state->turns++;
    state->has_client_spoken = event->is_from_client;
    if (event->is_from_client || state->turns < (kafka_has_seen_hello(connection) ? MIN_TURNS : 1) ||
        !connection->tls.is_used)
        return;
    if (!state->is_served)
        note_service(event);
    kafka_keep_busy(connection->client, event->now);
}

/* NULL if the connection has not failed, such as that of a health check. */
static const char *
how_it_failed(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;

    if (connection->opened.frame == 0 || connection->responses > 0 || connection->legacy_requests > 0 ||
        ((const connection_state *)event->state)->is_served)
        return NULL;
    if (!connection->is_established && connection->closed_by == KAFKA_BROKER)
        return refused;
    if (!connection->is_established)
        return event->now.ns - connection->opened.ns >= KAFKA_MIN_SYN_WAIT ? ignored : NULL;

    kafka_handshake_end end = kafka_end_of_handshake(connection);
    if (end == KAFKA_HANDSHAKE_REJECTED)
        return "opens a connection whose TLS handshake the client aborts";
    if (end == KAFKA_HANDSHAKE_REFUSED || (connection->tls.begins_with_size && connection->tls.broker.alert.frame != 0))
        return "opens a connection that the broker answers with a TLS alert";
    if (end == KAFKA_HANDSHAKE_SUCCEEDED || connection->tls.is_left)
        return NULL;
    if (connection->closed_by == KAFKA_BROKER && connection->requests == 0 && connection->last_gap == 0 &&
        connection->closed.ns - connection->opened.ns <= MAX_REJECTION)
        return "opens a connection that the broker closes without a response";
    return NULL;
}

/* The broker has closed the connection, or left a request unanswered. */
static void
note_loss(const kafka_connection *connection)
{
    const kafka_client *client = connection->client;
    bool is_closed = connection->closed_by != KAFKA_NOBODY;

    if (!client->id || (connection->closed_by != KAFKA_BROKER && !kafka_unanswered_request(connection)))
        return;

    loss *known = kafka_table_get(&losses, (kafka_key){ client, connection->broker, 0 });
    if (!known->client) {
        const loss **first = kafka_table_get(&first_losses, (kafka_key){ connection->host, connection->broker, 0 });
        *known = (loss){ .next = *first, .client = client };
        *first = known;
    }
    known->when = MAX(known->when, is_closed ? connection->closed.ns : connection->last_seen.ns);
}

/* The next client that was cut off when an episode began, after `at` or from the start; NULL if there is none. */
static const loss *
next_loss(const kafka_episode *episode, const loss *at)
{
    const loss *const *link =
        at ? &at->next
           : kafka_table_find(&first_losses, (kafka_key){ episode->goal.client->host, episode->goal.object, 0 });

    at = link ? *link : NULL;
    while (at && (at->when < episode->began.ns - MAX_REDIAL || at->when > episode->ended.ns))
        at = at->next;
    return at;
}

/*
 * The progress of a host excuses a dead endpoint only if that endpoint's own clients make it, or could: others may use
 * another cluster. A capture at a broker does not show such progress.
 */
static bool
is_stranded(const kafka_episode *episode, int64_t other_refusal)
{
    const kafka_broker *endpoint = episode->goal.object;
    int64_t silent_since = endpoint->liveness ? endpoint->liveness->current.began.when.ns : 0;
    bool may_be_unseen = false;
    bool has_workers = false, is_busy = kafka_is_busy_since(episode->goal.client, kafka_now.ns - MAX_REDIAL);

    for (const loss *at = next_loss(episode, NULL); at; at = next_loss(episode, at)) {
        const kafka_progress *progress = kafka_progress_of(at->client);
        if ((progress->succeeded & KAFKA_WORK) != 0)
            has_workers = true;
        if (kafka_may_be_out_of_view(at->client, endpoint, KAFKA_CONNECT, KAFKA_NOT_SEEN))
            may_be_unseen = true;
        for (unsigned activity = 0; activity < KAFKA_ACTIVITIES; activity++)
            if (progress->last_success[activity] > MAX(at->when, silent_since))
                return false;
    }
    if (kafka_is_only_broker(endpoint))
        return true;
    if (may_be_unseen)
        return false;
    if (other_refusal > episode->began.ns)
        return has_workers || !is_busy;
    return has_workers && is_busy && !kafka_has_shown_other_brokers(endpoint);
}

/* Returns whether the host is stranded, which is judged once a second. */
static bool
note_failed_dial(const kafka_connection *connection, kafka_goal goal, int64_t now)
{
    const service *served = kafka_table_find(&endpoints, (kafka_key){ .first = connection->broker });
    const kafka_episode *episode = kafka_open_episode(goal);
    dials *own = kafka_table_get(&failed_dials, (kafka_key){ connection->host, connection->broker, 0 });
    const dials **latest = kafka_table_get(&latest_dials, (kafka_key){ .first = connection->host });
    bool is_in_vain = episode && (episode->last.detail == refused || episode->last.detail == ignored);

    if (own->first == 0 || (served && served->last.when.ns > own->last))
        *own = (dials){ .first = now };
    if (*latest && *latest != own)
        own->elsewhere = (*latest)->last;
    if (now / KAFKA_SECOND != own->last / KAFKA_SECOND)
        own->is_stranded = served && is_in_vain && is_stranded(episode, own->elsewhere);
    own->last = now;
    *latest = own;
    return own->is_stranded;
}

bool
kafka_has_dialed_in_vain(const kafka_client *client, const kafka_broker *endpoint, int64_t from, int64_t until)
{
    const dials *known = kafka_table_find(&failed_dials, (kafka_key){ client->host, endpoint, 0 });

    if (!known && client->other_host)
        known = kafka_table_find(&failed_dials, (kafka_key){ client->other_host, endpoint, 0 });
    if (!known || known->last <= from || known->first >= until)
        return false;

    /* They are those of other clients if only others have been cut off. */
    const kafka_episode series = { .goal = { .client = client, .object = endpoint },
                                   .began.ns = known->first,
                                   .ended.ns = known->last };
    const loss *own = kafka_table_find(&losses, (kafka_key){ client, endpoint, 0 });
    return (own && own->when >= known->first - MAX_REDIAL) || !next_loss(&series, NULL);
}

/* All listeners of a node close together, but only the one with clients shows that it has handed over before. */
static bool
is_host_restarting(const kafka_connection *dial)
{
    for (const service *at = kafka_table_first(&endpoints); at; at = kafka_table_next(at)) {
        const kafka_broker *listener = kafka_key_of(at)->first;
        if (listener == dial->broker || listener->host != dial->broker->host || !listener->liveness)
            continue;

        int64_t last_payload = listener->liveness->current.began.when.ns;
        if (last_payload < dial->opened.ns - KAFKA_SECOND && kafka_was_handing_over(listener, last_payload))
            return true;
    }
    return false;
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_broker *broker = connection->broker;
    kafka_failure failure = kafka_failure_of(event, NULL, KAFKA_UNREACHABLE);

    if (connection->responses > 0)
        note_loss(connection);
    failure.detail = how_it_failed(event);
    if (!failure.detail)
        return;

    kafka_goal goal = goal_of(connection);
    goal.number = failure.detail == ignored ? ((const connection_state *)event->state)->silence : 0;
    if (!kafka_table_find(&silences, kafka_key_of_goal(goal))) /* no success has followed */
        goal.number = 0;

    bool has_served = kafka_table_find(&endpoints, (kafka_key){ .first = broker }) != NULL;
    bool has_other_family = kafka_table_find(&families, kafka_family_key(broker, true)) != NULL;
    failure.when = failure.until = connection->opened;
    if (!connection->is_established && connection->closed_by == KAFKA_NOBODY)
        failure.until = connection->last_seen;
    /* A client that works has other brokers, or another address of this name. */
    failure.is_optional = !note_failed_dial(connection, goal, failure.until.ns);
    if (!has_served)
        failure.patience = MIN_FAILING;
    else if (!failure.is_optional || kafka_is_only_known_broker(broker))
        failure.patience = KAFKA_RETRY_PATIENCE;
    else
        failure.patience = MAX_RESTART;
    if (!has_served && failure.detail == refused && connection->host != broker->host && is_host_restarting(connection))
        failure.patience = MAX_RESTART;
    failure.if_busy = has_served || broker->is_advertised || has_other_family ? KAFKA_NOTE : KAFKA_WARNING;
    /* The client has another address in the other IP version, so its progress there cannot be linked to this one. */
    failure.has_alternative = failure.has_ceiling =
        has_other_family && !has_served && !broker->is_advertised && !connection->is_established;
    failure.ceiling = failure.detail == refused && kafka_probable_other_address(connection->host, broker)
                          ? KAFKA_NOTE
                          : KAFKA_WARNING;
    if (connection->tls.client.alert.frame != 0 || connection->tls.broker.alert.frame != 0) { /* no restart does that */
        failure.patience = MIN_FAILING;
        failure.is_optional = false;
    }
    kafka_fail_at(goal, &failure);
    if (goal.number != 0 || (!has_served && !connection->is_established))
        *(kafka_goal *)kafka_table_get(&dead_ends, kafka_key_of_goal(goal)) = goal;
}

kafka_sighting
kafka_fallback_from(const kafka_broker *endpoint, uint32_t frame)
{
    const kafka_broker *name = kafka_name_of_address(kafka_find_broker(endpoint->host, endpoint->port));
    const kafka_broker *other = name != endpoint ? name->alias : NULL;
    const service *known = other && kafka_family_key(other, true).number == kafka_family_key(endpoint, false).number
                               ? kafka_table_find(&endpoints, (kafka_key){ .first = other })
                               : NULL;

    if (!known || known->last.when.frame < frame)
        return (kafka_sighting){ 0 };
    return known->first.when.frame > frame ? known->first : known->last;
}

/* A SYN without an answer has no end on the wire, so the success may precede the setback. */
static void
look_for_success(void *entry)
{
    const kafka_goal *goal = entry;
    kafka_episode *episode = kafka_open_episode(*goal);
    kafka_moment served = episode ? kafka_fallback_from(goal->object, episode->began.frame).when : (kafka_moment){ 0 };
    const kafka_moment *own = kafka_table_find(&silences, kafka_key_of_goal(*goal));

    if (episode && episode->last.detail == refused && episode->last.has_alternative)
        episode->last.ceiling =
            kafka_probable_other_address(goal->client->host, goal->object) ? KAFKA_NOTE : KAFKA_WARNING;
    if (own && goal->number != 0)
        served = *own;
    if (served.frame != 0)
        kafka_succeed_at(*goal, served);
}

const kafka_analyzer kafka_connecting_analyzer = {
    .state_size = sizeof(connection_state),
    .on_response = on_response,
    .on_segment = on_segment,
    .on_end = on_end,
    .concluded = KAFKA_TABLES(&dead_ends),
};
