/* broker_pause.c
 * The process of a broker stands still, while its host goes on
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "diagnosis/harm/harm.h"
#include "diagnosis/harm/other_brokers.h"
#include "diagnosis/model/gateways.h"

/*
 * An endpoint sends nothing although requests are due on several connections, and then answers them together. At least
 * one of them must not depend on other brokers: a healthy leader is silent too while all writes wait for a follower.
 */
#define MIN_OVERDUE KAFKA_SECOND
#define TOGETHER    (500 * KAFKA_MILLISECOND)
#define MAX_BETWEEN KAFKA_MINUTE       /* pauses that are one finding, which explains all waits in its time */
#define MIN_HANG    (5 * KAFKA_SECOND) /* for a pause whose end is not seen */

/*
 * In TLS without keys, a long poll on a quiet topic and a producer with acks=0 also wait. But the former sends nothing
 * while it waits, and the latter is not usually answered at once.
 */
#define MIN_QUICK_ANSWERS 3
#define NEXT_REQUEST      (50 * KAFKA_MILLISECOND) /* segments that are closer may belong to one request */

#define ADVICE                                                                                                         \
    "Look at that broker at this time: its GC log, swapping, CPU throttling of its container, or a stalled disk that " \
    "blocks all request handlers."

static kafka_cause broker_pause = {
    .on_wire =
        "A broker sends nothing for 2 s or more, although responses are overdue on several connections and the "
        "network loses nothing. If the capture has both legs of a gateway, the finding says which of the two pauses",
    .chart = KAFKA_CHART_WAITS,
    .name = "broker_pause",
    .title = "Broker pauses",
    .gateway_title = "Gateway pauses",
    .severity = KAFKA_WARNING,
    .advice = ADVICE " Writes with acks=all at other brokers wait for it too.",
    .explains = KAFKA_NO_RESPONSE,
    .is_cluster_wide = true,
    .is_broker_silence = true,
};

typedef struct {
    bool waits_for_followers;
    uint32_t counted; /* the frame that began the last pause in which it was counted */

    /* In TLS without keys */
    int64_t first_sent; /* since the broker's last payload; 0: nothing */
    bool has_sent_again;
    uint64_t quick_answers, late_answers;
} connection_state;

typedef struct {
    uint32_t began; /* frame */
    unsigned connections;
    bool has_proof;
    kafka_wait_site site; /* of the last request that shows on which side of a gateway it has waited */
} endpoint_state;

/* The pauses of a broker that are one finding, on whichever of its listeners they show. */
typedef struct {
    kafka_subject subject;
    const kafka_node *node; /* NULL: unknown */
    kafka_wait_site site;   /* of the first one */
    uint64_t pauses;
    int64_t ended; /* the last one */
    kafka_longest longest;
    int64_t weight; /* grows with each report, so that the summary counts all pauses */
} series;

static kafka_table endpoints = KAFKA_TABLE_OF(endpoint_state, "paused brokers");
static kafka_table all_series = KAFKA_TABLE_OF(series, "paused brokers"); /* the latest by endpoint, node and host */

/* The keys of a series. */
typedef struct {
    kafka_key own, of_host;
    const kafka_node *node; /* NULL: unknown */
} process;

/* A gateway is one process, whichever brokers its ports stand for. */
static process
process_of(const kafka_connection *connection, const kafka_wait_site *site)
{
    const kafka_broker *endpoint = kafka_broker_of(connection);
    const kafka_node *node = kafka_node_of(connection);

    if (site->place == KAFKA_AT_GATEWAY) {
        const kafka_key gateway = { .first = endpoint->host, .number = 1 };
        return (process){ gateway, gateway, NULL };
    }
    if (site->broker)
        endpoint = site->broker;
    return (process){ { .first = node ? (const void *)node : endpoint }, { .first = endpoint->host }, node };
}

/* A host may run several brokers. If their IDs are unknown, only a pause at the same time shows that it is one. */
static const series *
series_of(const process *paused, kafka_sighting began, int64_t ended)
{
    const series *own = kafka_table_find(&all_series, paused->own);
    const series *of_host = kafka_table_find(&all_series, paused->of_host);
    bool is_simultaneous = of_host && began.when.ns < of_host->ended && ended - of_host->ended <= TOGETHER;

    if (is_simultaneous && !(paused->node && of_host->node))
        return of_host;
    return own && began.when.ns - own->ended <= MAX_BETWEEN ? own : NULL;
}

static const char *
advice_for(const kafka_broker *endpoint, kafka_wait_place place)
{
    if (place == KAFKA_AT_GATEWAY)
        return KAFKA_GATEWAY_ADVICE;
    return kafka_is_only_broker(endpoint) || kafka_is_only_known_broker(endpoint) ? ADVICE : NULL;
}

static kafka_moment
end_of_wait(const kafka_event *event)
{
    return event->connection->closed_by == KAFKA_CLIENT ? event->connection->closed : event->now;
}

static kafka_moment
end_of_silence(const kafka_event *event, const kafka_silence *silence)
{
    return silence->ended.frame != 0 ? silence->ended : end_of_wait(event);
}

static void
report(const kafka_event *event, const kafka_silence *silence, const kafka_wait_site *site, kafka_sighting last)
{
    const kafka_broker *endpoint = kafka_broker_of(event->connection);
    process paused = process_of(event->connection, site);
    kafka_occurrence found = kafka_occurrence_between(&broker_pause, silence->began, last);
    bool has_ended = silence->ended.frame != 0, is_opaque = kafka_is_opaque(event->connection);
    bool is_synthetic = event->connection->is_synthetic;
    kafka_moment end = end_of_silence(event, silence);
    int64_t ended = end.ns;
    const series *earlier = series_of(&paused, silence->began, ended);
    series known = { .subject = { .broker = endpoint, .variant = kafka_variant_of(silence->began) }, .site = *site };

    if (earlier)
        known = *earlier;
    if (ended - known.ended > TOGETHER && silence->began.when.ns >= known.ended - TOGETHER)
        known.pauses++;
    known.ended = MAX(known.ended, ended);
    kafka_keep_longest(&known.longest, silence->began, (kafka_sighting){ .when = end });
    known.weight++;
    found.weight = known.weight;
    known.node = paused.node ? paused.node : known.node;
    *(series *)kafka_table_get(&all_series, paused.own) = known;
    *(series *)kafka_table_get(&all_series, paused.of_host) = known;

    found.subject = known.subject;
    found.total = known.pauses;
    found.blames_gateway = site->place == KAFKA_AT_GATEWAY;
    found.advice = advice_for(endpoint, site->place);

    char times[48] = "", longest[80] = "";
    if (known.pauses > 1)
        snprintf(times, sizeof times, " at least %" PRIu64 " times", known.pauses);
    if (known.longest.last.when.frame != end.frame)
        snprintf(longest, sizeof longest, " The longest such silence is from frame %u to frame %u.",
                 known.longest.first.when.frame, known.longest.last.when.frame);
    kafka_add_evidence(
        &found,
        "Between frame %u and frame %u, %s sends no data%s. Requests on several connections are overdue, and "
        "%s.%s%s%s%s",
        silence->began.when.frame, end.frame, endpoint->label, is_synthetic ? "" : ", and TCP retransmits nothing",
        has_ended ? "are then answered together" : "get no answer in that time, although its host acknowledges them",
        kafka_describe_forwarding(site).text, longest,
        is_opaque ? " TLS hides whether they wait for one of its followers instead." : "",
        is_synthetic ? " In a recording at the sockets, an outage of the network would look the same." : "");
    kafka_report(&found, KAFKA_SAYS_NONE, "%s %spauses%s%s %.1f s",
                 kafka_name_site(&known.site, found.subject.broker).text, is_opaque || is_synthetic ? "probably " : "",
                 times, has_ended ? " for up to" : ", and sends nothing for at least",
                 kafka_seconds(known.longest.length));
}

/* `exchange` is NULL in TLS without keys. */
static void
count_wait(const kafka_event *event, const kafka_exchange *exchange, const kafka_silence *silence, int64_t wait,
           bool is_proof, kafka_sighting last)
{
    connection_state *state = event->state;
    uint32_t began = silence->began.when.frame;

    if (wait < MAX(MIN_OVERDUE, kafka_slow_ms * KAFKA_MILLISECOND) || silence->has_retransmissions ||
        silence->is_of_capture || state->counted == began)
        return;
    state->counted = began;

    endpoint_state *pause = kafka_table_get(&endpoints, (kafka_key){ .first = kafka_broker_of(event->connection) });
    if (pause->began != began)
        *pause = (endpoint_state){ .began = began, .site.place = KAFKA_AT_OR_BEHIND_GATEWAY };
    pause->connections++;

    int64_t end = end_of_silence(event, silence).ns;
    kafka_wait_site site = { .place = KAFKA_WITHOUT_GATEWAY };
    if (exchange)
        site = kafka_site_of_wait(event->connection, exchange, end - wait, end, 0);
    if (site.place != KAFKA_AT_OR_BEHIND_GATEWAY)
        pause->site = site;
    if (is_proof || site.place == KAFKA_AT_GATEWAY)
        pause->has_proof = true;

    kafka_wait_place place = pause->site.place;
    bool shows_process = place == KAFKA_AT_GATEWAY || place == KAFKA_BEHIND_GATEWAY || place == KAFKA_WITHOUT_GATEWAY;
    if (pause->connections > 1 && pause->has_proof && shows_process)
        report(event, silence, &pause->site, last);
}

/* The silence that has just ended; NULL if there is none. */
static const kafka_silence *
silence_before(const kafka_connection *connection, int64_t now)
{
    const kafka_liveness *life = kafka_broker_of(connection)->liveness;

    return life && life->previous.ended.frame != 0 && now >= life->previous.ended.ns &&
                   now - life->previous.ended.ns <= TOGETHER
               ? &life->previous
               : NULL;
}

/* A coordinator answers a Heartbeat only when its earlier writes to __consumer_offsets have been replicated. */
static bool
needs_no_other_broker(const connection_state *state, int16_t api)
{
    return api == KAFKA_API_FETCH || api == KAFKA_API_METADATA || api == KAFKA_API_API_VERSIONS ||
           api == KAFKA_API_FIND_COORDINATOR || (api == KAFKA_API_PRODUCE && !state->waits_for_followers);
}

/* How long a request was overdue in a silence, until `now`. */
static int64_t
overdue(const kafka_request *request, int64_t allowed, const kafka_silence *silence, int64_t now)
{
    return request->wait_ms == KAFKA_ABSENT ? 0 : now - MAX(request->sent.ns + allowed, silence->began.when.ns);
}

static void
on_request(const kafka_event *event)
{
    connection_state *state = event->state;

    if (event->message->exchange->api_key == KAFKA_API_PRODUCE)
        state->waits_for_followers = kafka_number_in(event->message, KAFKA_ACKS, -1) < 0;
}

static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    const kafka_silence *silence = silence_before(event->connection, message->first_segment.ns);
    connection_state *state = event->state;

    if (silence && event->request && event->connection->last_gap < silence->began.when.frame)
        count_wait(event, message->exchange, silence,
                   overdue(event->request, event->request->allowed, silence, silence->ended.ns),
                   needs_no_other_broker(state, message->exchange->api_key), kafka_sighting_at(event));
}

static void
on_encrypted_answer(const kafka_event *event, connection_state *state)
{
    const kafka_connection *connection = event->connection;
    const kafka_silence *silence = silence_before(connection, event->now.ns);
    bool is_usually_quick = state->quick_answers >= MIN_QUICK_ANSWERS * (state->late_answers + 1);
    bool is_in_view = silence && connection->last_gap < silence->began.when.frame &&
                      kafka_capture_activity()->last_failed_syn < silence->began.when.ns;

    if (is_in_view && is_usually_quick && !kafka_is_tls_alert(event->segment))
        count_wait(event, NULL, silence, silence->ended.ns - MAX(state->first_sent, silence->began.when.ns),
                   state->has_sent_again, kafka_sighting_at(event));
    if (event->now.ns - state->first_sent < MIN_OVERDUE)
        state->quick_answers++;
    else
        state->late_answers++;
    state->first_sent = 0;
    state->has_sent_again = false;
}

static void
on_segment(const kafka_event *event)
{
    connection_state *state = event->state;

    if (event->new_bytes == 0 || !kafka_is_opaque(event->connection))
        return;
    if (event->is_from_client) {
        if (state->first_sent == 0)
            state->first_sent = event->now.ns;
        else if (event->now.ns - state->first_sent >= NEXT_REQUEST)
            state->has_sent_again = true;
    } else if (state->first_sent != 0) {
        on_encrypted_answer(event, state);
    }
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_liveness *life = kafka_broker_of(connection)->liveness;
    const kafka_request *request = kafka_unanswered_request(connection);

    if (!life || !request || request->is_cut_by_close || connection->closed_by == KAFKA_BROKER)
        return;

    bool is_proof = needs_no_other_broker(event->state, request->exchange->api_key);
    bool may_go_on = kafka_is_interim && connection->closed_by == KAFKA_NOBODY;
    int64_t allowed = kafka_allowed_time(connection, request);
    const kafka_silence *silence = may_go_on ? silence_before(connection, event->now.ns) : NULL;
    if (silence && connection->last_gap < silence->began.when.frame) /* its response is about to follow the others */
        count_wait(event, request->exchange, silence, overdue(request, allowed, silence, silence->ended.ns), is_proof,
                   life->current.began);
    if (life->current.last_acknowledged - life->current.began.when.ns < MIN_OVERDUE)
        return;

    int64_t end = end_of_wait(event).ns;
    int64_t wait = overdue(request, allowed, &life->current, end);
    if (wait >= MIN_HANG || (may_go_on && end - life->current.began.when.ns >= KAFKA_MIN_SILENCE))
        count_wait(event, request->exchange, &life->current, wait, is_proof, life->last_segment);
}

const kafka_analyzer kafka_broker_pause_analyzer = {
    .causes = KAFKA_CAUSES(&broker_pause),
    .roles = KAFKA_ROLES(KAFKA_THROTTLE_TIME, KAFKA_ACKS),
    .state_size = sizeof(connection_state),
    .on_request = on_request,
    .on_response = on_response,
    .on_segment = on_segment,
    .on_end = on_end,
};
