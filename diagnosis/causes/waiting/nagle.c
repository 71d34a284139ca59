/* nagle.c
 * Nagle's algorithm holds the rest of a request until the broker's delayed ACK
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <epan/dissectors/packet-tcp.h>

#include "diagnosis/core/runs.h"

/* Beyond the round-trip time. An ACK is delayed by 40 ms on Linux, and by up to 200 ms on Windows. */
#define MIN_ACK_DELAY (30 * KAFKA_MILLISECOND)
#define MAX_ACK_DELAY (250 * KAFKA_MILLISECOND)
#define MAX_REACTION \
    (5 * KAFKA_MILLISECOND) /* the kernel sends the rest at once; in a capture at the broker, a LAN away */

/* Nagle's algorithm waits only after a segment below the MSS. A sender with much in flight waits for its window. */
#define MIN_MSS       1200
#define MAX_IN_FLIGHT (10 * MIN_MSS)

/* An application may happen to write just after an ACK, but not after most of them, or many in a row. */
#define MIN_STALLS   4
#define MIN_IN_A_ROW 10

static kafka_cause nagle_delay = {
    .on_wire = "The client sends part of a request, and waits for a delayed TCP ACK before it sends the rest",
    .chart = KAFKA_CHART_WAITS,
    .name = "nagle_delay",
    .title = "Nagle's algorithm delays requests",
    .severity = KAFKA_WARNING,
    .advice = "Set TCP_NODELAY (librdkafka: socket.nagle.disable=true) in the client (Java: it is always set), and "
              "TCP_NODELAY in any proxy or TLS tunnel.",
};

typedef struct {
    kafka_moment unacknowledged; /* the client's last new segment, until it is acknowledged */
    kafka_moment delayed_ack;    /* of part of a request, until the client continues */
    kafka_moment held;           /* the segment that it acknowledges */
    int64_t round_trip;          /* the shortest wait for an ACK, plus 1; 0: unknown */
    uint32_t request_end;        /* frame */
    bool may_hold;               /* could Nagle's algorithm hold back what follows the unacknowledged bytes? */
    uint64_t delayed_acks;
    uint64_t in_a_row; /* stalls; it stays once it has reached MIN_IN_A_ROW */
} connection_state;

typedef struct {
    kafka_run stalls;
    kafka_longest longest;
} delays;

static kafka_table delayed = KAFKA_TABLE_OF(delays, "connections with delayed requests", .has_owners = true);

static void
on_request(const kafka_event *event)
{
    ((connection_state *)event->state)->request_end = event->message->last_segment.frame;
}

static void
on_broker_segment(const kafka_event *event, connection_state *state)
{
    int64_t waited = MAX(event->now.ns - state->unacknowledged.ns, 0), delay = waited - state->round_trip;
    bool is_bare = event->segment->length == 0 && event->segment->window > 0;

    if (!is_bare)
        state->delayed_ack.frame = 0;
    if (state->unacknowledged.frame == 0 ||
        event->segment->acknowledgment != (uint32_t)event->connection->from_client->sent_end)
        return;

    bool is_delayed = state->round_trip > 0 && delay >= MIN_ACK_DELAY && delay <= MAX_ACK_DELAY;
    bool is_within_request = state->request_end < state->unacknowledged.frame;
    if (is_bare && is_delayed && is_within_request && state->may_hold) {
        state->delayed_ack = event->now;
        state->held = state->unacknowledged;
        state->delayed_acks++;
    }
    if (state->round_trip == 0 || waited < state->round_trip)
        state->round_trip = waited + 1;
    state->unacknowledged.frame = 0;
}

static void
on_segment(const kafka_event *event)
{
    connection_state *state = event->state;
    const kafka_direction *client = event->connection->from_client;

    if (event->is_from_client && event->segment->flags & TH_SYN && client->segments + client->peer->segments == 1)
        state->unacknowledged = event->now; /* the handshake shows the round trip */
    if (!event->is_from_client) {
        on_broker_segment(event, state);
    } else if (event->new_bytes > 0) {
        if (state->delayed_ack.frame != 0 && event->now.ns - state->delayed_ack.ns <= MAX_REACTION) {
            delays *known = kafka_table_get(&delayed, kafka_key_of_connection(event->connection));
            kafka_extend_run(&known->stalls, event->connection, event->now);
            kafka_keep_longest(&known->longest, kafka_sighting_of(event->connection, state->held),
                               kafka_sighting_at(event));
            state->in_a_row++;
        } else if (state->delayed_ack.frame != 0 && state->in_a_row < MIN_IN_A_ROW) {
            state->in_a_row = 0;
        }
        state->delayed_ack.frame = 0;
        state->may_hold = (event->segment->length < MIN_MSS || (state->may_hold && state->unacknowledged.frame != 0)) &&
                          kafka_bytes_in_flight(client) <= MAX_IN_FLIGHT;
        state->unacknowledged = event->now;
    }
}

static void
on_end(const kafka_event *event)
{
    const connection_state *state = event->state;
    const delays *known = kafka_table_find(&delayed, kafka_key_of_connection(event->connection));

    if (!known || known->stalls.count < MIN_STALLS)
        return;
    if (known->stalls.count * 2 < state->delayed_acks && state->in_a_row < MIN_IN_A_ROW)
        return;

    kafka_occurrence found = kafka_occurrence_of_run(&known->stalls, &nagle_delay);
    kafka_add_evidence(&found,
                       "The client repeatedly sends part of a request, waits for a delayed ACK from %s, and then "
                       "continues at once. kafka.time does not include this: see kafka.time.send.",
                       event->connection->broker->label);
    kafka_report(&found, KAFKA_SAYS_HOST, "Nagle's algorithm on %s delays requests, in one case by %.0f ms",
                 event->connection->host,
                 1000 * kafka_cite_duration(&found, known->longest.first, known->longest.last));
}

const kafka_analyzer kafka_nagle_analyzer = {
    .causes = KAFKA_CAUSES(&nagle_delay),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_segment = on_segment,
    .on_end = on_end,
};
