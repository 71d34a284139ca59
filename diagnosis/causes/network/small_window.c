/* small_window.c
 * A socket buffer limits a long link to one window per round trip
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/*
 * The bytes of a direction are counted in rounds of one round trip. A round is limited if it carries what the receiver
 * offers. The offer is unknown without the SYNs, and a send buffer is never visible. Both show as bursts of one size,
 * each followed by a wait for the ACK, whereas a congestion window grows and a slow link has no pauses.
 */

#define MIN_ROUND_TRIP (10 * KAFKA_MILLISECOND) /* below it, even the default buffers allow some 10 MB/s */
#define MIN_ROUNDS     8                        /* slow start is over by then */
#define MIN_BURST      (16 * 1024)              /* above TCP's initial window of ten segments */
#define MAX_JITTER     1500                     /* bytes by which bursts of one size differ: a segment */
#define MIN_PERCENT    75 /* of the window; a sender leaves a part unused to form large segments */

#define BUFFER_ADVICE(client, broker)                                                                             \
    "Raise the client's " client ".buffer.bytes (librdkafka: socket." client ".buffer.bytes) and the broker's "   \
    "socket." broker ".buffer.bytes to the desired throughput times the round trip, or let the system tune them " \
    "with -1 (librdkafka: 0) in the client and -1 in the broker. On Linux, net.core.rmem_max and wmem_max cap "   \
    "explicit sizes, and net.ipv4.tcp_rmem and tcp_wmem tuned ones."

static kafka_cause small_window = {
    .on_wire = "Socket buffers limit the throughput: the sender sends a fixed amount, and then waits for a round trip "
               "of 10 ms or more",
    .chart = KAFKA_CHART_WAITS,
    .name = "small_window",
    .title = "TCP window limits the throughput",
    .severity = KAFKA_WARNING,
    .advice = BUFFER_ADVICE("receive", "send") " Followers use replica.socket.receive.buffer.bytes.",
    .explains = KAFKA_LATE,
};

typedef struct {
    kafka_moment began; /* the current round */
    uint64_t start;     /* its first position */
    uint64_t retransmissions;
    int64_t last_data, longest_pause;
    bool is_disturbed; /* by payload of the peer, which a new message may have waited for, or by a zero window */

    uint64_t burst;  /* the size of the limited rounds, if the window does not explain them */
    uint32_t window; /* the largest that was offered before the first of them */
    uint64_t rounds, bytes;
    int64_t waited;
    kafka_moment first, last;
} direction_state;

/* Only connections with a long round trip have any. */
static kafka_table transfers = KAFKA_TABLE_OF(direction_state, "transfers", .has_owners = true);

static direction_state *
state_of(const kafka_direction *direction, void *(*look_up)(kafka_table *, kafka_key))
{
    return look_up(&transfers, (kafka_key){ &direction->connection->owner, direction, 0 });
}

static bool
is_harmful(const direction_state *state)
{
    return state->rounds >= MIN_ROUNDS && state->waited > kafka_slow_ms * KAFKA_MILLISECOND;
}

static void
start_over(direction_state *state, uint64_t burst, uint32_t window)
{
    state->burst = burst;
    state->window = window;
    state->rounds = state->bytes = 0;
    state->waited = 0;
}

static void
end_round(const kafka_event *event, const kafka_direction *direction, direction_state *state, uint64_t bytes)
{
    int64_t round_trip = kafka_round_trip(direction), duration = event->now.ns - state->began.ns;
    uint32_t window = direction->path.largest_window;

    if (state->is_disturbed || direction->path.retransmissions != state->retransmissions ||
        duration > round_trip * 3 / 2)
        return;
    if (window > 0 && 100.0 * (double)bytes * (double)round_trip >= MIN_PERCENT * (double)window * (double)duration) {
        if (window > state->window + state->window / 4 && !is_harmful(state)) /* the system is still tuning it */
            start_over(state, 0, window);
        state->burst = 0;
    } else if (bytes < MIN_BURST || state->longest_pause < round_trip / 2 || state->retransmissions > 0) {
        return;
    } else if (bytes + MAX_JITTER < state->burst || (is_harmful(state) && bytes > state->burst + MAX_JITTER)) {
        return; /* the slow start of another message, or a stray round */
    } else if (bytes > state->burst + MAX_JITTER) {
        start_over(state, bytes, window);
    }
    if (state->rounds++ == 0)
        state->first = state->began;
    state->last = event->now;
    state->bytes += bytes;
    state->waited += duration;
}

static void
on_data(const kafka_event *event, const kafka_direction *direction)
{
    direction_state *state = state_of(direction, kafka_table_get);
    uint64_t position = direction->sent_end - event->new_bytes;

    state->longest_pause = MAX(state->longest_pause, event->now.ns - state->last_data);
    state->last_data = event->now.ns;
    state->is_disturbed |= direction->peer->last_data.frame > state->began.frame;
    if (event->now.ns - state->began.ns < kafka_round_trip(direction) / 10 * 9)
        return;
    if (state->began.frame != 0)
        end_round(event, direction, state, position - state->start);
    state->began = event->now;
    state->start = position;
    state->retransmissions = direction->path.retransmissions;
    state->longest_pause = 0;
    state->is_disturbed = false;
}

static void
on_segment(const kafka_event *event)
{
    const kafka_direction *direction =
        event->is_from_client ? event->connection->from_client : event->connection->from_broker;

    if (direction->path.round_trip + direction->peer->path.round_trip < MIN_ROUND_TRIP ||
        kafka_round_trip(direction) == 0 || event->connection->is_synthetic)
        return;
    if (event->new_bytes > 0)
        on_data(event, direction);
    if (direction->peer->path.window_closed.frame != 0)
        state_of(direction->peer, kafka_table_get)->is_disturbed = true;
}

static void
report(const kafka_direction *direction, const direction_state *state)
{
    const kafka_connection *connection = direction->connection;
    bool is_from_client = kafka_is_from_client(direction);
    double rate = (double)state->bytes / kafka_seconds(state->waited);
    double round_trip = kafka_seconds(kafka_round_trip(direction));
    kafka_occurrence found = {
        .cause = &small_window,
        .subject = { .client = connection->client, .variant = is_from_client ? &small_window : NULL },
        .connection = kafka_ref(connection),
        .since = kafka_sighting_of(connection, state->first),
        .when = state->last,
        .weight = state->waited,
        .advice = is_from_client ? kafka_fit_advice(connection->client, BUFFER_ADVICE("send", "receive")) : NULL,
    };
    char limit[100] = "The bursts have one size, and the sender waits after each.";

    if (state->burst == 0)
        snprintf(limit, sizeof limit, "The %s offers a window of at most %.0f kB.",
                 is_from_client ? "broker" : "client", direction->path.largest_window / 1000.0);
    kafka_add_evidence(&found,
                       "The round trip takes about %.0f ms. Within %.1f s, at least %" PRIu64
                       " of them carry an average of %.0f kB, without a retransmission or a zero window. %s",
                       1000 * round_trip, kafka_seconds_of(&found), state->rounds, rate * round_trip / 1000, limit);
    kafka_report(&found, KAFKA_SAYS_NONE, "%s limits %s %s to %.0f kB/s on one connection",
                 state->burst ? "A socket buffer probably" : "The TCP receive window",
                 is_from_client ? "requests to" : "responses from", connection->broker->label, rate / 1000);
}

/* A producer with acks=0 may write bursts of one size by a timer, and gets no response to them. */
static void
on_end(const kafka_event *event)
{
    for (unsigned i = 0; i < 2; i++) {
        const kafka_direction *direction = &event->connection->directions[i];
        const direction_state *state = state_of(direction, kafka_table_find);
        if (state && is_harmful(state) && kafka_round_trip(direction) >= MIN_ROUND_TRIP &&
            (state->burst == 0 || !kafka_is_from_client(direction) ||
             direction->peer->last_data.frame > state->first.frame))
            report(direction, state);
    }
}

const kafka_analyzer kafka_small_window_analyzer = {
    .causes = KAFKA_CAUSES(&small_window),
    .on_segment = on_segment,
    .on_end = on_end,
};
