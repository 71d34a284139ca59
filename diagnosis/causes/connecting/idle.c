/* idle.c
 * A firewall, NAT or load balancer forgets an idle connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <epan/dissectors/packet-tcp.h>

#include "diagnosis/core/analyzer.h"

#define MIN_IDLE            (15 * KAFKA_SECOND) /* below the idle timeouts in use, above heartbeats and long polls */
#define MIN_RETRANSMISSIONS 3                   /* fewer are ordinary packet loss */

#define IDLE "The connection is idle after frame %u. Frame %u "
#define ADVICE                                                                                                        \
    "If the broker was running, set connections.max.idle.ms and metadata.max.age.ms (librdkafka: "                    \
    "topic.metadata.refresh.interval.ms) of the client below the idle timeout of the load balancer, NAT or firewall " \
    "on the path. Keep-alive (librdkafka: socket.keepalive.enable=true) helps only if the system's keep-alive time "  \
    "is below that timeout too (Linux: net.ipv4.tcp_keepalive_time, two hours by default)."

static kafka_cause dropped = {
    .on_wire = "After a long pause, a request is retransmitted and never acknowledged",
    .name = "idle_dropped",
    .title = "Idle connection was dropped silently",
    .severity = KAFKA_WARNING,
    .advice = ADVICE,
    .explains = KAFKA_NO_RESPONSE,
};

static kafka_cause reset = {
    .on_wire = "After a long pause, a request gets a TCP reset, although neither side had closed the connection",
    .name = "idle_reset",
    .title = "Idle connection was reset",
    .severity = KAFKA_WARNING,
    .advice = ADVICE,
    .explains = KAFKA_UNANSWERED,
};

typedef struct {
    kafka_moment last_data; /* in either direction; zero: none */
    kafka_moment resumed;   /* the client's first data after a long pause, until the broker reacts */
    kafka_moment idle_since, last_attempt;
    unsigned retransmissions;
    kafka_connection_ref connection; /* in `suspects`, like the next one */
    kafka_moment closed;
} connection_state;

static void
judge(void *entry)
{
    const connection_state *suspect = entry;
    const kafka_connection_ref *connection = &suspect->connection;

    if (kafka_went_down(connection->broker, suspect->resumed.frame))
        return;

    bool is_dropped = suspect->retransmissions >= MIN_RETRANSMISSIONS;
    const char *afterwards =
        connection->broker->last_active > suspect->resumed.frame
            ? "The broker responds on another connection afterwards. A restart of its host would look the same."
            : "The broker's host could also be down.";
    kafka_occurrence found = {
        .cause = is_dropped ? &dropped : &reset,
        .subject = { connection->client, connection->broker, NULL, NULL, NULL },
        .connection = *connection,
        .when = suspect->resumed,
        .weight = suspect->idle_since.ns - suspect->resumed.ns, /* the shortest pause is closest to the timeout */
    };

    kafka_sighting end = { is_dropped ? suspect->last_attempt : suspect->closed, *connection };
    double seconds = kafka_cite_duration(&found, (kafka_sighting){ found.when, *connection }, end);
    if (is_dropped)
        kafka_add_evidence(&found, IDLE "is retransmitted for %.1f s and not acknowledged. %s",
                           suspect->idle_since.frame, found.when.frame, seconds, afterwards);
    else
        kafka_add_evidence(&found,
                           IDLE "is answered with RST in frame %u, and no FIN from the broker came before it. %s",
                           suspect->idle_since.frame, found.when.frame, end.when.frame, afterwards);
    kafka_report(
        &found, KAFKA_SAYS_CLIENT,
        "A connection from %s to %s was %s after %.0f s without data, probably by a firewall, NAT or load balancer",
        connection->client->label, connection->broker->label, is_dropped ? "dropped" : "reset",
        kafka_seconds(-found.weight));
}

static kafka_table suspects = KAFKA_TABLE_OF(connection_state, "idle connections", .conclude = judge);

static void
on_segment(const kafka_event *event)
{
    connection_state *state = event->state;

    if (!event->is_from_client) {
        if (!(event->segment->flags & TH_RST))
            state->resumed.frame = 0;
    } else if (state->resumed.frame != 0) {
        if (event->connection->from_client->path.latest == KAFKA_TIMED_OUT_SEGMENT) {
            state->retransmissions++;
            state->last_attempt = event->now;
        }
    } else if (event->new_bytes > 0 && state->last_data.frame != 0 && event->now.ns - state->last_data.ns >= MIN_IDLE) {
        *state = (connection_state){ .resumed = event->now, .idle_since = state->last_data };
    }
    if (event->new_bytes > 0)
        state->last_data = event->now;
}

/* A client may write to a connection that the broker has closed. If the FIN was not captured, its ACK shows it. */
static bool
was_closed_before(const kafka_connection *connection, kafka_moment resumed)
{
    return (connection->closed_by != KAFKA_NOBODY && connection->closed.frame < resumed.frame) ||
           connection->from_broker->acknowledged == connection->from_broker->sent_end + 1;
}

static void
on_end(const kafka_event *event)
{
    const connection_state *state = event->state;
    const kafka_connection *connection = event->connection;

    if (state->resumed.frame == 0 || connection->from_broker->last_data.frame == 0)
        return;
    if (connection->last_gap > state->resumed.frame || was_closed_before(connection, state->resumed))
        return;

    bool has_failed = state->retransmissions >= MIN_RETRANSMISSIONS || connection->closed_by == KAFKA_BROKER;
    if (!has_failed)
        return;

    connection_state *suspect = kafka_table_get(&suspects, (kafka_key){ .number = (int64_t)connection->id });
    *suspect = *state;
    suspect->connection = kafka_ref(connection);
    suspect->closed = connection->closed;
}

const kafka_analyzer kafka_idle_analyzer = {
    .causes = KAFKA_CAUSES(&dropped, &reset),
    .state_size = sizeof(connection_state),
    .on_segment = on_segment,
    .on_end = on_end,
    .concluded = KAFKA_TABLES(&suspects),
};
