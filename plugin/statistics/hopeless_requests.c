/* hopeless_requests.c
 * Finds the requests of a live capture whose responses can no longer be read
 *
 * Thousands of connections may wait for a broker that hangs, so a segment looks only at its own connection. Time alone
 * can also end a connection. Each one therefore has a timer, whose interval doubles while the connection is silent.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "hopeless_requests.h"

#include "conversation/connection_table.h"
#include "conversation/gaps.h"
#include "conversation/tls_coverage.h"
#include "wireshark/listeners.h"
#include "wireshark/output.h"
#include "wireshark/tcp_preferences.h"

#define LINGER         KAFKA_MINUTE /* after the first FIN, until no response is expected any more */
#define FIRST_INTERVAL KAFKA_SECOND
#define MAX_INTERVAL   KAFKA_HOUR

/* It exists as long as it has requests. */
typedef struct kafka_watched_connection {
    uint64_t id;
    GQueue requests;      /* kafka_watched_request, the oldest first */
    GSequenceIter *timer; /* its place in `timers` */
    int64_t due;          /* the time of the next check */
    int64_t interval;
} watched_connection;

struct kafka_request_watch {
    GHashTable *by_id; /* watched_connection */
    GSequence *timers; /* the same, sorted by `due` */
    kafka_give_up_request give_up;
    void *data;
};

static int
compare_timers(const void *first, const void *second, void *data _U_)
{
    const watched_connection *a = first, *b = second;

    if (a->due != b->due)
        return a->due < b->due ? -1 : 1;
    return (a->id > b->id) - (a->id < b->id);
}

static void
set_timer(watched_connection *watched, int64_t interval)
{
    watched->interval = interval;
    watched->due = kafka_now.ns + interval;
    g_sequence_sort_changed(watched->timer, compare_timers, NULL);
}

/* `connection` is NULL if it is retired. If a request is hopeless, then so are the earlier ones of its connection. */
static bool
is_hopeless(const kafka_connection *connection, const kafka_exchange *exchange)
{
    if (!connection)
        return true;
    if (connection->has_ended && (connection->closed_by != KAFKA_CLIENT || connection->from_broker->fin != 0))
        return true;
    if (connection->closed_by && kafka_now.ns > connection->closed.ns + LINGER) /* a response may cross a reset */
        return true;
    if (kafka_is_undecrypted_since(connection, exchange->request_frame) &&
        !kafka_tcp_preferences.reassembles_out_of_order)
        return true;
    if (exchange->number < connection->conversation.answered)
        return connection->from_broker->faults.missing.last_frame >= exchange->request_frame ||
               kafka_may_hide_response(connection, exchange->request_frame);
    return kafka_lacks_direction(connection);
}

/* This may free `watched`. */
static void
give_up_hopeless(kafka_request_watch *watch, watched_connection *watched)
{
    const kafka_connection *connection = kafka_connection_with_id(watched->id);

    for (GList *link = watched->requests.head, *next; link; link = next) {
        const kafka_watched_request *request = link->data;
        next = link->next;
        if (connection && request->exchange->response_frame != 0) /* the tap is about to deliver the response */
            continue;
        if (!is_hopeless(connection, request->exchange))
            return;
        watch->give_up(watch->data, request->exchange);
    }
}

/* Returns the watched connection, or NULL if it has no requests. */
static watched_connection *
restart_timer(kafka_request_watch *watch, const kafka_connection *connection)
{
    watched_connection *watched = g_hash_table_lookup(watch->by_id, &connection->id);

    if (watched && watched->interval != FIRST_INTERVAL)
        set_timer(watched, FIRST_INTERVAL);
    return watched;
}

static int64_t
next_interval(const watched_connection *watched)
{
    const kafka_connection *connection = kafka_connection_with_id(watched->id);

    if (connection && connection->closed_by && kafka_now.ns <= connection->closed.ns + LINGER)
        return connection->closed.ns + LINGER + 1 - kafka_now.ns;
    return CLAMP(2 * watched->interval, FIRST_INTERVAL, MAX_INTERVAL);
}

static void
run_timers(kafka_request_watch *watch)
{
    while (g_hash_table_size(watch->by_id) > 0) {
        watched_connection *watched = g_sequence_get(g_sequence_get_begin_iter(watch->timers));
        if (watched->due > kafka_now.ns)
            return;
        set_timer(watched, next_interval(watched));
        give_up_hopeless(watch, watched);
    }
}

static tap_packet_status
add_segment(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tcp _U_, tap_flags_t flags _U_)
{
    kafka_request_watch *watch = data;
    const kafka_direction *side = g_hash_table_size(watch->by_id) > 0 ? kafka_find_direction(pinfo) : NULL;

    if (!side)
        return TAP_PACKET_DONT_REDRAW;

    const kafka_connection *connection = side->connection;
    if (connection->earlier && connection->first_seen.frame == pinfo->num) /* the reuse of its ports has ended it */
        restart_timer(watch, connection->earlier);

    watched_connection *own = restart_timer(watch, connection);
    if (own && (connection->closed_by || connection->counted_gaps || kafka_lacks_plaintext(connection)))
        give_up_hopeless(watch, own);
    run_timers(watch);
    kafka_flush_lines();
    return TAP_PACKET_DONT_REDRAW;
}

kafka_request_watch *
kafka_new_request_watch(kafka_give_up_request give_up, void *data)
{
    kafka_request_watch *watch = g_new(kafka_request_watch, 1);

    *watch = (kafka_request_watch){ .by_id = g_hash_table_new_full(wmem_int64_hash, g_int64_equal, NULL, g_free),
                                    .timers = g_sequence_new(NULL),
                                    .give_up = give_up,
                                    .data = data };
    kafka_listen_to_tcp(watch, NULL, add_segment);
    return watch;
}

void
kafka_watch_request(kafka_request_watch *watch, kafka_watched_request *request, const kafka_connection *connection)
{
    watched_connection *watched = g_hash_table_lookup(watch->by_id, &connection->id);

    if (!watched) {
        watched = g_new0(watched_connection, 1);
        watched->id = connection->id;
        watched->timer = g_sequence_append(watch->timers, watched);
        set_timer(watched, FIRST_INTERVAL);
        g_hash_table_insert(watch->by_id, &watched->id, watched);
    }
    request->connection = watched;
    request->link.data = request;
    g_queue_push_tail_link(&watched->requests, &request->link);
}

void
kafka_unwatch_request(kafka_request_watch *watch, kafka_watched_request *request)
{
    watched_connection *watched = g_steal_pointer(&request->connection);

    if (!watched)
        return;
    g_queue_unlink(&watched->requests, &request->link);
    if (g_queue_is_empty(&watched->requests)) {
        g_sequence_remove(watched->timer);
        g_hash_table_remove(watch->by_id, &watched->id);
    }
}
