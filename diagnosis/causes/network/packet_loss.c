/* packet_loss.c
 * The network loses segments, so that exchanges wait for retransmissions
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

/* TCP loses a segment now and then to find the capacity of a link. That stays far below one in a hundred. */
#define MIN_LOSSES     10
#define MAX_PER_LOSS   100  /* packets with payload */
#define MIN_OCCASIONS  5    /* a link that is cut once stalls all of its connections at the same time */
#define MIN_COST       0.01 /* of the time; segments that merely overtake each other cost less */
#define MAX_PAUSE      (30 * KAFKA_SECOND)
#define MAX_PER_CHANGE 3 /* losses in a row with one peer, on average, if several peers are affected */

static kafka_cause packet_loss = {
    .on_wire = "The network loses at least 1% of the segments that one client host or one broker exchanges. If bytes "
               "never arrive and no retransmission is seen, it is only a note",
    .chart = KAFKA_CHART_WAITS,
    .name = "packet_loss",
    .title = "The network loses packets",
    .severity = KAFKA_WARNING,
    .advice = "Look for errors and drops on the interfaces between these hosts (ip -s link, ethtool -S INTERFACE, the "
              "switch), for a saturated link or a cloud instance's network allowance, and for a full connection "
              "tracking table. Captures at both ends show where the packets disappear.",
    .explains = KAFKA_NO_RESPONSE,
    .affects_whole_host = true,
};

/* A series of losses of a client host, or of a broker. */
typedef struct {
    kafka_run stalls;
    uint64_t stalled_ns;      /* their total time */
    uint64_t retransmissions; /* at least one for each stall */
    uint64_t first_segment;   /* the value of the party's counter at the first one */
    kafka_longest longest;
    unsigned occasions; /* stalls that began after the previous one had ended */
    unsigned changes;   /* of the peer, from one stall to the next */
    const void *peer;
} losses;

typedef struct {
    uint64_t *of_host, *of_broker; /* in `segments`; NULL until there is payload */
    uint64_t counted[2];           /* retransmissions of the broker and of the client */
} connection_state;

/* Both are by client host, and by endpoint. */
static kafka_table segments = KAFKA_TABLE_OF(uint64_t, "hosts", .lifetime = KAFKA_LASTING);
static kafka_table series = KAFKA_TABLE_OF(losses, "hosts with packet loss");

static uint64_t
segments_in(const losses *known, uint64_t counter)
{
    return MAX(counter - known->first_segment, known->retransmissions);
}

static losses *
add_stall(const kafka_event *event, const kafka_stall *stall, uint64_t retransmissions, const void *party,
          const void *peer, uint64_t counter)
{
    losses *known = kafka_table_get(&series, (kafka_key){ .first = party });
    kafka_connection_ref ref = kafka_ref(event->connection);
    int64_t duration = stall->last.ns - stall->since.ns;

    if (known->stalls.count == 0 || stall->since.ns - known->stalls.last.ns > MAX_PAUSE ||
        segments_in(known, counter) > MAX(known->retransmissions, MIN_LOSSES) * MAX_PER_LOSS)
        *known = (losses){ .first_segment = counter - 1, .peer = peer };
    if (stall->since.ns >= known->stalls.last.ns)
        known->occasions++;
    if (peer != known->peer)
        known->changes++;
    known->peer = peer;
    known->retransmissions += retransmissions;
    kafka_keep_longest(&known->longest, (kafka_sighting){ stall->since, ref }, (kafka_sighting){ stall->last, ref });
    kafka_add_span_to_run(&known->stalls, ref, stall->since, stall->last);
    known->stalled_ns += (uint64_t)duration;
    return known;
}

static bool
is_harmful(const losses *known)
{
    return known->retransmissions >= MIN_LOSSES && known->occasions >= MIN_OCCASIONS &&
           known->stalled_ns >= kafka_slow_ms * (uint64_t)KAFKA_MILLISECOND &&
           (double)known->stalled_ns >= MIN_COST * (double)(known->stalls.last.ns - known->stalls.first.ns);
}

static void
report(const losses *known, const kafka_client *host, const kafka_broker *broker)
{
    kafka_occurrence found = kafka_occurrence_of_run(&known->stalls, &packet_loss);

    found.subject = (kafka_subject){ .client = host, .broker = host ? NULL : broker };
    kafka_add_evidence(&found,
                       "In %.1f s, at least %" PRIu64 " packets are retransmitted. In one case, a connection waits "
                       "%.3f s for a retransmission (kafka.time.retransmit).",
                       kafka_seconds_of(&found), known->retransmissions,
                       kafka_cite_duration(&found, known->longest.first, known->longest.last));
    kafka_report(&found, host ? KAFKA_SAYS_HOST : KAFKA_SAYS_NONE, "Packet loss between %s and %s",
                 host ? host->host : "several hosts", broker ? broker->label : "several brokers");
}

/* The fault is at the end that the losses have in common. */
static void
on_repair(const kafka_event *event, const kafka_direction *direction, const kafka_stall *stall)
{
    connection_state *state = event->state;
    const char *host = event->connection->host;
    const kafka_broker *broker = event->connection->broker;
    uint64_t *counted = &state->counted[kafka_is_from_client(direction)];
    uint64_t retransmissions = direction->path.retransmissions - *counted;
    const losses *of_host = add_stall(event, stall, retransmissions, host, broker, *state->of_host);
    const losses *of_broker = add_stall(event, stall, retransmissions, broker, host, *state->of_broker);

    *counted = direction->path.retransmissions;
    if (is_harmful(of_broker) && of_broker->changes * (uint64_t)MAX_PER_CHANGE >= of_broker->stalls.count)
        report(of_broker, NULL, broker);
    else if (is_harmful(of_host))
        report(of_host, kafka_client_of(host, NULL), of_host->changes == 0 ? broker : NULL);
}

static void
on_segment(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    connection_state *state = event->state;
    const kafka_direction *acknowledged = event->is_from_client ? connection->from_broker : connection->from_client;
    const kafka_stall *stall = acknowledged->path.stalls ? kafka_repaired_stall(acknowledged) : NULL;

    if (event->new_bytes == 0 && !stall)
        return;
    if (!state->of_host) {
        state->of_host = kafka_table_get(&segments, (kafka_key){ .first = connection->host });
        state->of_broker = kafka_table_get(&segments, (kafka_key){ .first = connection->broker });
    }

    uint32_t packets = MAX(kafka_packets_in(acknowledged->peer, event->new_bytes), 1);
    *state->of_host += packets;
    *state->of_broker += packets;
    if (stall)
        on_repair(event, acknowledged, stall);
}

/* A firewall or a link that is cut: the stall does not end, so the series above never count it. */
static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;

    for (unsigned i = 0; i < 2; i++) {
        const kafka_direction *direction = &connection->directions[i];
        const kafka_stall *stall = &direction->path.oldest;
        if (kafka_bytes_lost_in_network(direction) == 0 || stall->attempts > 0)
            continue;

        kafka_occurrence found = kafka_occurrence_at(event, &packet_loss);
        found.subject = (kafka_subject){ .client = kafka_client_of(connection->host, NULL), .variant = &series };
        found.when = stall->since;
        kafka_rate(&found, KAFKA_NOTE);
        kafka_add_evidence(&found,
                           "Frame %u shows that %u bytes were sent. The receiver does not acknowledge them, and no "
                           "retransmission is captured. A firewall or a broken link could have dropped them.",
                           stall->since.frame, direction->path.unseen_length);
        kafka_report(&found, KAFKA_SAYS_NONE, "The network, not the capture, drops bytes %s %s",
                     kafka_is_from_client(direction) ? "to" : "from", connection->broker->label);
    }
}

const kafka_analyzer kafka_packet_loss_analyzer = {
    .causes = KAFKA_CAUSES(&packet_loss),
    .state_size = sizeof(connection_state),
    .on_segment = on_segment,
    .on_end = on_end,
};
