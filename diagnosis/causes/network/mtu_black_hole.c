/* mtu_black_hole.c
 * The path drops large packets without telling the sender, while small ones pass
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/format.h"
#include "diagnosis/core/runs.h"

#define MIN_LARGE    1200                /* bytes of payload; even tunnels carry the 1280 bytes that IPv6 demands */
#define MIN_ATTEMPTS 3                   /* path MTU discovery needs one, and random loss rarely takes more */
#define MIN_WAIT     (3 * KAFKA_SECOND)  /* for a segment that never reaches the point of capture: four timeouts */
#define MAX_IDLE     (15 * KAFKA_SECOND) /* after a longer pause, a middlebox may have forgotten the connection */

static kafka_cause black_hole = {
    .on_wire = "A large segment never arrives, however often it is sent, while smaller ones do",
    .name = "mtu_black_hole",
    .title = "Large packets are dropped on the path",
    .severity = KAFKA_ERROR,
    .advice = "Find the path's MTU with ping -M do -s SIZE HOST or tracepath HOST, and lower the MTU of the interface "
              "or clamp the MSS at the tunnel or router. Let ICMP \"fragmentation needed\" and \"packet too big\" "
              "through the firewalls. On Linux, net.ipv4.tcp_mtu_probing=1 is a workaround.",
    .explains = KAFKA_NO_RESPONSE,
};

/* One direction between two hosts. */
typedef struct {
    uint32_t last_progress; /* the last frame that acknowledged new bytes */
    uint32_t last_stall;    /* the last retransmission of a large segment that was given up; 0: none */
    bool has_hole;
} route;

typedef struct {
    route *route;                     /* NULL until it is needed */
    uint64_t first_large, last_large; /* the positions after these segments; 0: none */
    bool is_lossy;                    /* a large segment has arrived at a later attempt */
    int64_t last_progress, idle;
    bool others_pass; /* on another connection, between the retransmissions of the oldest byte */
} direction_state;

typedef struct {
    direction_state directions[2]; /* of the broker and of the client */
    kafka_moment last;
} connection_state;

/* The hosts of the brokers with which a client host loses packets in one direction. */
typedef struct {
    kafka_names hosts;
    bool is_certain;
} extent;

static kafka_table extents = KAFKA_TABLE_OF(extent, "hosts that lose large packets", .lifetime = KAFKA_LASTING);
static kafka_table routes = KAFKA_TABLE_OF(route, "hosts", .lifetime = KAFKA_LASTING); /* by sender and receiver */
static kafka_table holes = KAFKA_TABLE_OF(kafka_run, "hosts that lose large packets"); /* by client host */

static const char *
sender_of(const kafka_direction *direction)
{
    return kafka_is_from_client(direction) ? direction->connection->host : direction->connection->broker->host;
}

static route *
route_of(const kafka_direction *direction)
{
    return kafka_table_get(&routes, (kafka_key){ sender_of(direction), sender_of(direction->peer), 0 });
}

static extent *
extent_of(const kafka_direction *direction)
{
    return kafka_table_get(&extents, (kafka_key){ direction->connection->host, NULL, kafka_is_from_client(direction) });
}

static kafka_occurrence
count_hole(const kafka_direction *direction, kafka_moment since, kafka_moment until, bool is_certain)
{
    const kafka_connection *connection = direction->connection;
    kafka_run *run = kafka_table_get(&holes, (kafka_key){ .first = connection->host });

    kafka_add_span_to_run(run, kafka_ref(connection), since, until);
    kafka_occurrence found = kafka_occurrence_of_run(run, &black_hole);
    found.subject.client = kafka_client_of(connection->host, NULL);

    extent *known = extent_of(direction);
    route *between = route_of(direction);
    if (!between->has_hole)
        kafka_add_name(&known->hosts, connection->broker->host);
    between->has_hole = true;
    if (is_certain)
        known->is_certain = true;
    found.weight = 2 * (int64_t)known->hosts.count;
    if (is_certain) /* Certainty decides only between occurrences with as many hosts. */
        found.weight++;
    return found;
}

static void
report(const kafka_occurrence *found, const kafka_direction *direction)
{
    const extent *known = extent_of(direction);
    const char *client = direction->connection->host;
    bool is_from_client = kafka_is_from_client(direction);
    char *names = kafka_join_names("", &known->hosts);
    const char *brokers = names ? names : direction->connection->broker->host;

    kafka_report(found, KAFKA_SAYS_HOST, "Large packets from %s to %s are %sdropped on the path, while small ones pass",
                 is_from_client ? client : brokers, is_from_client ? brokers : client,
                 known->is_certain ? "" : "probably ");
    g_free(names);
}

static bool
is_large_and_stuck(const kafka_stall *stall)
{
    return stall->attempts >= MIN_ATTEMPTS && stall->first_length >= MIN_LARGE;
}

/* A link that is cut, or a host that is down, loses small segments too. */
static void
judge_retransmissions(const kafka_direction *direction, const direction_state *state, const kafka_stall *stall)
{
    route *between = route_of(direction);
    bool is_overtaken = stall->overtaking > 0 && stall->overtaking < stall->first_length;
    bool is_first_large = state->first_large == 0 || state->first_large > stall->position;
    bool has_recurred = between->last_stall != 0 && between->last_stall < direction->connection->opened.frame;

    between->last_stall = stall->last.frame;
    bool is_probable = is_first_large && state->idle < MAX_IDLE && (state->others_pass || has_recurred);
    if (!is_overtaken && !stall->repaired && !is_probable)
        return;

    kafka_occurrence found = count_hole(direction, stall->first, stall->last, is_overtaken);
    const char *proof = "Other segments between these hosts are acknowledged.";
    if (is_overtaken)
        proof = "The receiver reports with SACK that a smaller one after it has arrived.";
    else if (stall->repaired)
        proof = "That is how TCP probes for a black hole.";
    kafka_add_evidence(&found, "A segment of %u bytes is retransmitted %u times from frame %u to frame %u, %s. %s",
                       stall->first_length, stall->attempts, stall->first.frame, stall->last.frame,
                       stall->repaired ? "and arrives only when it is made smaller" : "and is never acknowledged",
                       proof);
    report(&found, direction);
}

/* Beyond the hole, the capture has only the small rest of a message. */
static void
judge_missing(const kafka_event *event, const kafka_direction *direction, const connection_state *state)
{
    const kafka_path *path = &direction->path;
    const kafka_stall *stall = &path->oldest;

    if (kafka_bytes_lost_in_network(direction) == 0 || stall->attempts > 0 || path->unseen_length < MIN_LARGE)
        return;

    bool has_later_large = state->directions[kafka_is_from_client(direction)].last_large > stall->position;
    if (stall->overtaking == 0 || has_later_large || event->now.ns - stall->since.ns < MIN_WAIT)
        return;

    kafka_occurrence found = count_hole(direction, stall->since, state->last, false);
    kafka_add_evidence(&found,
                       "From frame %u to frame %u, the receiver waits for %u missing bytes, and no retransmission "
                       "reaches the point of capture. It reports with SACK that later bytes have arrived.",
                       stall->since.frame, state->last.frame, path->unseen_length);
    report(&found, direction);
}

static void
on_progress(const kafka_direction *direction, direction_state *state)
{
    const kafka_stall *stall = kafka_repaired_stall(direction);

    /* With offload, the first retransmission may be several segments; the probe is below any usual MSS. */
    if (stall && is_large_and_stuck(stall) && stall->last_length < MIN_LARGE)
        judge_retransmissions(direction, state, stall);
    if (stall && stall->last_length >= MIN_LARGE)
        state->is_lossy = true;
    if (!state->route)
        state->route = route_of(direction);
    state->route->last_progress = kafka_now.frame;
    state->last_progress = kafka_now.ns;
    state->others_pass = false;
}

static void
on_segment(const kafka_event *event)
{
    const kafka_direction *direction =
        event->is_from_client ? event->connection->from_client : event->connection->from_broker;
    const kafka_stall *oldest = &direction->path.oldest;
    connection_state *both = event->state;
    direction_state *state = &both->directions[event->is_from_client];

    both->last = event->now;
    if (direction->peer->last_acknowledgment == event->now.frame)
        on_progress(direction->peer, &both->directions[!event->is_from_client]);
    if (event->new_bytes > 0 && oldest->since.frame == event->now.frame)
        state->idle = state->last_progress != 0 ? event->now.ns - state->last_progress : 0;
    if (event->new_bytes >= MIN_LARGE) {
        if (state->first_large == 0)
            state->first_large = direction->sent_end;
        state->last_large = direction->sent_end;
    }
    bool is_retransmitted_again = oldest->attempts > 1 && oldest->last.frame == event->now.frame;
    if (is_retransmitted_again && route_of(direction)->last_progress > oldest->first.frame)
        state->others_pass = true;
}

static void
on_end(const kafka_event *event)
{
    const connection_state *state = event->state;

    for (unsigned i = 0; i < 2; i++) {
        const kafka_direction *direction = &event->connection->directions[i];
        const direction_state *own = &state->directions[kafka_is_from_client(direction)];
        if (own->is_lossy)
            continue;
        if (is_large_and_stuck(&direction->path.oldest))
            judge_retransmissions(direction, own, &direction->path.oldest);
        else
            judge_missing(event, direction, state);
    }
}

const kafka_analyzer kafka_mtu_black_hole_analyzer = {
    .causes = KAFKA_CAUSES(&black_hole),
    .state_size = sizeof(connection_state),
    .on_segment = on_segment,
    .on_end = on_end,
};
