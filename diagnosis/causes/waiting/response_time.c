/* response_time.c
 * Responses that take long or never come
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"
#include "diagnosis/harm/faulty_requests.h"
#include "diagnosis/model/gateways.h"
#include "diagnosis/model/handshakes.h"
#include "diagnosis/model/proxy_headers.h"

/* A single slow response is normal, for example while a coordinator loads. Many are a warning, whoever gets them. */
#define MIN_REPEATS 10

#define TRANSFER_ADVICE                                                                                            \
    "Look for retransmissions and zero windows (tcp.analysis.flags). On a link with a long round trip, raise the " \
    "client's send.buffer.bytes (librdkafka: socket.send.buffer.bytes) and receive.buffer.bytes (librdkafka: "     \
    "socket.receive.buffer.bytes), and the broker's socket.*.buffer.bytes."

#define RECORDED_ADVICE                                                                                            \
    "The program may have been slow to write or to read. A recording at its sockets cannot tell that from a slow " \
    "network or broker; a capture with tcpdump can."

#define LOSS_ADVICE                                                                                  \
    "The network has lost or delayed packets: check the links and firewalls between the two hosts. " \
    "kafka.time.retransmit shows the exchanges that have waited."

#define LOW_METRICS_ADVICE                                                                                          \
    " If they are low, look for long garbage collections on the broker, and for delay or loss in the network or a " \
    "proxy."

#define ABANDONED_ADVICE                                                                                              \
    "Lower fetch.max.bytes and max.partition.fetch.bytes until a response arrives well within the timeout, or raise " \
    "request.timeout.ms (librdkafka: socket.timeout.ms). A broker always sends at least one whole batch."

/* A consumer that shuts down may leave any response unread, but not after waiting this long. */
#define MIN_ABANDONED (5 * KAFKA_SECOND)

#define MIN_OUTAGE (2 * KAFKA_SECOND) /* of the network; a single loss is repaired sooner */

static const char receiving[] = "receiving it";
static const char at_broker[] = "at the broker";

static kafka_cause slow = {
    .on_wire = "Sending the request, waiting for the broker or receiving the response takes longer than "
               "`kafka.slow_ms`. Long polls and other intended waits do not count. If the capture has both legs of a "
               "gateway, the finding says on which side the time went",
    .chart = KAFKA_CHART_WAITS,
    .name = "slow",
    .title = "Slow response",
    .severity = KAFKA_NOTE,
    .advice = "Compare RequestQueueTimeMs, LocalTimeMs and RemoteTimeMs in the broker's metrics: a high value suggests "
              "too few num.io.threads, a slow disk or slow followers, respectively." LOW_METRICS_ADVICE,
    .filter = "kafka.expert.slow",
    .min_repeats = MIN_REPEATS,
    .placement = KAFKA_ON_MESSAGE,
    .explains = KAFKA_LATE,
};

static kafka_cause unanswered = {
    .on_wire = "The broker disconnects without responding, or the client disconnects after waiting longer than "
               "`kafka.slow_ms`. It is not reported if the capture may have dropped the response",
    .name = "unanswered",
    .title = "Request without a response",
    .severity = KAFKA_WARNING,
    .advice = "Look in the broker's log for a restart, a long garbage collection or a rejected request at this time; "
              "the network or a proxy could also be responsible. Clients give up after request.timeout.ms (librdkafka: "
              "socket.timeout.ms).",
    .placement = KAFKA_ON_MESSAGE,
    .explains = KAFKA_NO_SERVICE | KAFKA_UNDELIVERED,
    .is_by_outcome = true,
};

static const char turned_away_advice[] =
    "A broker answers ApiVersions even before a login. If a proxy or load balancer has this address, it may be without "
    "a backend: check where it forwards this port, and its health check. Otherwise look in the broker's log for a "
    "restart, a connection limit, or a listener that expects TLS.";

static const char proxy_header_advice[] =
    "Apache Kafka does not read the PROXY protocol. Turn its header off in the proxy or load balancer: send-proxy or "
    "send-proxy-v2 in HAProxy, proxy_protocol in nginx. If another proxy listens at that address, check that it "
    "expects the header and has a backend.";

static const char gateway_advice[] =
    KAFKA_GATEWAY_ADVICE " kafka.time.gateway shows the time that it has added to each exchange.";

static const char upstream_advice[] =
    "Look for slow handshakes, retransmissions and small windows (tcp.analysis.flags) on the gateway's connection to "
    "this broker, and check the links between the two hosts.";

static const char unread_advice[] =
    "The client's receive window was closed (tcp.analysis.zero_window), so look at what "
    "has kept that program from reading its socket.";

static const char unknown_side_advice[] =
    "Compare the gateway's log and metrics with those of the broker behind it. Check that the capture has all "
    "connections of the gateway, and that the gateway can reach that broker.";

static const char ended_by_broker[] = "No response: the broker ended the connection";

static const char coordinator_advice[] =
    "A coordinator answers once all in-sync replicas of its partition of __consumer_offsets have the write, and gives "
    "up after offsets.commit.timeout.ms. Describe that topic, and look for a follower that is slow or cannot reach "
    "this broker.";

/* A slow Fetch response that the end of its connection has cut off. */
typedef struct {
    kafka_moment first, last; /* its segments */
    int32_t size;             /* 0: there is none to report */
    unsigned ordinal;
} cut_fetch;

/* What harm/waits.c has found in the current event. It is labelled later, so that expert infos keep their order. */
typedef struct {
    bool is_late, is_given_up;
    cut_fetch cut;
} connection_state;

static void
on_setback(const kafka_event *event)
{
    connection_state *state = event->state;

    if (!state || event->setback->connection.id != event->connection->id)
        return;
    if (event->setback->kind == KAFKA_LATE)
        state->is_late = true;
    if (event->setback->kind == KAFKA_UNANSWERED)
        state->is_given_up = true;
}

static const char *
transfer_advice(const kafka_connection *connection)
{
    return connection->is_synthetic ? RECORDED_ADVICE : kafka_fit_advice(connection->client, TRANSFER_ADVICE);
}

static const char *
advice_for(const kafka_connection *connection, unsigned part)
{
    if (part == KAFKA_RETRANSMIT_TIME)
        return LOSS_ADVICE;
    if (part != KAFKA_BROKER_TIME)
        return transfer_advice(connection);
    return kafka_is_only_broker(kafka_broker_of(connection))
               ? "Compare RequestQueueTimeMs and LocalTimeMs in the broker's metrics: a high value suggests too few "
                 "num.io.threads or a slow disk, respectively." LOW_METRICS_ADVICE
               : NULL;
}

static bool
is_cut_fetch(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;

    return message->exchange->api_key == KAFKA_API_FETCH && !message->exchange->is_of_follower &&
           message->incomplete == KAFKA_INCOMPLETE_CLOSED && message->times[KAFKA_RECEIVE_TIME] >= MIN_ABANDONED;
}

/* A reset ends the response before the connection knows who has sent it. The report then waits for on_end(). */
static void
report_cut_fetch(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    cut_fetch *cut = &((connection_state *)event->state)->cut;

    if (cut->size == 0 || connection->closed_by == KAFKA_NOBODY)
        return;

    bool is_abandoned = connection->closed_by == KAFKA_CLIENT;
    kafka_occurrence found = kafka_occurrence_at(event, &slow);
    char text[80];

    found.weight = cut->last.ns - cut->first.ns;
    snprintf(text, sizeof text, "Slow response: %.3f s %s", kafka_seconds(found.weight), receiving);
    found.expert_text = text;
    found.ordinal = cut->ordinal;
    found.subject.broker = kafka_broker_of(connection);
    found.subject.variant = receiving;
    found.advice = is_abandoned && !connection->is_synthetic ? kafka_fit_advice(connection->client, ABANDONED_ADVICE)
                                                             : transfer_advice(connection);
    kafka_add_evidence(&found,
                       "Parts of its %d bytes arrive from frame %u to frame %u. The %s closes the connection in frame "
                       "%u, before the response is complete.",
                       cut->size, cut->first.frame, cut->last.frame, is_abandoned ? "client" : "broker",
                       connection->closed.frame);
    kafka_report(&found, KAFKA_SAYS_CLIENT, "%s %s a Fetch response from broker %s after receiving it for %.1f s",
                 connection->client->label, is_abandoned ? "abandons" : "loses",
                 kafka_broker_label(found.subject.broker).text, kafka_seconds(found.weight));
    cut->size = 0;
}

static const char *
place_name(kafka_wait_place place)
{
    static const char *const names[] = { [KAFKA_AT_GATEWAY] = "at the gateway",
                                         [KAFKA_BEHIND_GATEWAY] = at_broker,
                                         [KAFKA_BETWEEN_THEM] = "between the gateway and the broker",
                                         [KAFKA_BEFORE_GATEWAY] = "waiting for the client to read",
                                         [KAFKA_AT_OR_BEHIND_GATEWAY] = "at the gateway or behind it" };

    return names[place];
}

/* Gives the time until a response began to the side of a gateway that has taken most of it. Returns its seconds. */
static double
blame_site(kafka_occurrence *found, const kafka_wait_site *site, int64_t waited)
{
    found->blames_gateway = kafka_ends_at_gateway(site);
    found->subject.variant = place_name(site->place);
    if (site->place == KAFKA_AT_OR_BEHIND_GATEWAY) {
        found->advice = unknown_side_advice;
        return kafka_seconds(waited);
    }
    if (site->place == KAFKA_AT_GATEWAY)
        found->advice = gateway_advice;
    else if (site->place == KAFKA_BETWEEN_THEM)
        found->advice = upstream_advice;
    else if (site->place == KAFKA_BEFORE_GATEWAY)
        found->advice = unread_advice;
    else
        found->subject.variant = site->broker; /* A port for bootstrapping may lead to several. */
    return kafka_seconds(site->times[site->place]);
}

static void
report_slow(const kafka_occurrence *found, const kafka_wait_site *site, const char *api, const char *delay)
{
    kafka_label sender = kafka_name_site(site, found->subject.broker);

    sender.text[0] = g_ascii_tolower(sender.text[0]);
    if (site->place == KAFKA_AT_GATEWAY && site->forwarded.response_frame != 0)
        kafka_report(found, KAFKA_SAYS_NONE, "Slow %s response from %s: %s, and %.1f s at broker %s", api, sender.text,
                     delay, kafka_seconds(site->times[KAFKA_BEHIND_GATEWAY]), site->broker->label);
    else
        kafka_report(found, KAFKA_SAYS_NONE, "Slow %s response from %s: %s", api, sender.text, delay);
}

/* Blames the part with the longest time that was not spent on purpose. */
static void
check_time(const kafka_event *event, bool is_late)
{
    static const char *const names[] = { [KAFKA_SEND_TIME] = "sending the request",
                                         [KAFKA_BROKER_TIME] = at_broker,
                                         [KAFKA_RECEIVE_TIME] = receiving,
                                         [KAFKA_RETRANSMIT_TIME] = "waiting for retransmissions" };
    const int64_t *times = event->message->times;
    unsigned part = times[KAFKA_SEND_TIME] > times[KAFKA_RECEIVE_TIME] ? KAFKA_SEND_TIME : KAFKA_RECEIVE_TIME;
    int64_t excess = times[part], until_first_byte = event->message->first_segment.ns - event->request->sent.ns;
    bool is_queue_known = times[KAFKA_QUEUE_TIME] != KAFKA_ABSENT && event->request->wait_ms != KAFKA_ABSENT;
    int64_t allowed =
        is_queue_known ? kafka_allowed_with_queue(event->request, event->message) : event->request->allowed;

    if (!is_late && excess <= kafka_slow_ms * KAFKA_MILLISECOND)
        return;

    kafka_occurrence found = kafka_occurrence_at(event, &slow);
    char intended[60] = "", text[200];
    bool has_waited = false;
    int64_t lost = times[KAFKA_RETRANSMIT_TIME], at_server = until_first_byte - event->message->retransmit_wait;
    if (lost > 0 && lost >= excess - (lost - event->message->retransmit_wait)) {
        part = KAFKA_RETRANSMIT_TIME;
        excess = lost;
    }
    /* A path that has held up the request may also have lost the response before the point of capture. */
    if (is_queue_known && at_server - allowed >= excess && event->message->retransmit_wait < MIN_OUTAGE) {
        part = KAFKA_BROKER_TIME;
        excess = at_server - allowed;
        found.subject.client = NULL;
        has_waited = allowed >= KAFKA_MILLISECOND;
        if (event->request->wait_ms > 0)
            snprintf(intended, sizeof intended, ", where the request allows a wait of %d ms", event->request->wait_ms);
    }
    found.subject.broker = kafka_broker_of(event->connection);
    found.subject.variant = names[part];
    found.weight = excess;
    found.advice = advice_for(event->connection, part);

    const char *api = kafka_api_name(event->message->exchange->api_key);
    const char *place = names[part];
    double seconds = kafka_seconds(times[part]);
    kafka_wait_site site = { .place = KAFKA_WITHOUT_GATEWAY };
    if (part == KAFKA_BROKER_TIME) {
        int64_t began = event->message->first_segment.ns;
        site = kafka_site_of_wait(event->connection, event->message->exchange, began - times[part], began,
                                  allowed - times[KAFKA_QUEUE_TIME]);
    }
    if (site.place != KAFKA_WITHOUT_GATEWAY) {
        seconds = blame_site(&found, &site, times[part]);
        place = place_name(site.place);
    }
    if (site.broker && site.place != KAFKA_BEHIND_GATEWAY)
        *intended = '\0';
    snprintf(text, sizeof text, "Slow response: %.3f s %s%s", seconds, place, intended);
    found.expert_text = text;
    if (part == KAFKA_RECEIVE_TIME && is_cut_fetch(event)) {
        ((connection_state *)event->state)->cut =
            (cut_fetch){ event->message->first_segment, event->message->last_segment, event->message->size,
                         event->message->ordinal };
        report_cut_fetch(event);
        return;
    }
    /* A group coordinator reports a write that has timed out as COORDINATOR_NOT_AVAILABLE. */
    bool is_at_broker =
        part == KAFKA_BROKER_TIME && (site.place == KAFKA_WITHOUT_GATEWAY || site.place == KAFKA_BEHIND_GATEWAY);
    if (is_at_broker && event->group && event->message->exchange->api_key != KAFKA_API_FIND_COORDINATOR &&
        kafka_first_error(event->message) == KAFKA_CODE_COORDINATOR_NOT_AVAILABLE) {
        found.subject.group = event->group->name;
        found.advice = coordinator_advice;
    }
    kafka_add_evidence(
        &found,
        "The response reaches %s in frame %u. It took %.3f s to send the request of frame %u, %.3f s until "
        "the response began, and %.3f s to receive it. The times include %sthe network's round trip%s.%s",
        event->connection->client->label, event->now.frame, kafka_seconds(times[KAFKA_SEND_TIME]),
        event->request->sent.frame, kafka_seconds(until_first_byte), kafka_seconds(times[KAFKA_RECEIVE_TIME]),
        has_waited ? "any wait behind earlier requests, any throttle and " : "",
        event->connection->is_synthetic ? " and any retransmissions, which this recording cannot show" : "",
        kafka_describe_forwarding(&site).text);

    char delay[160];
    snprintf(delay, sizeof delay, "%.1f s %s%s", seconds, place, intended);
    if (found.subject.group)
        kafka_report(&found, KAFKA_SAYS_GROUP,
                     "%s, the coordinator of group %s, takes %.1f s to fail a request: it probably cannot write "
                     "to __consumer_offsets",
                     kafka_name_site(&site, found.subject.broker).text, found.subject.group, seconds);
    else
        report_slow(&found, &site, api, delay);
}

/* A request that is slow to send is no setback if its response is on time. */
static void
on_response(const kafka_event *event)
{
    connection_state *state = event->state;

    if (event->request && event->message->has_times)
        check_time(event, state->is_late);
    state->is_late = false;
}

static void
report_unanswered(const kafka_event *event, const kafka_request *request)
{
    const kafka_connection *connection = event->connection;
    double waited = kafka_seconds(connection->closed.ns - request->sent.ns);
    kafka_occurrence found = kafka_occurrence_at(event, &unanswered);
    const char *api = kafka_api_name(request->exchange->api_key);
    char text[100];
    bool is_turned_away = connection->closed_by == KAFKA_BROKER && connection->responses == 0 &&
                          request->exchange->api_key == KAFKA_API_API_VERSIONS;

    found.subject.broker = kafka_broker_of(connection);
    found.when = request->exchange->request_frame == request->sent.frame ? request->sent : request->began;
    found.ordinal = request->exchange->request_ordinal;
    found.expert_text = connection->closed_by == KAFKA_BROKER ? ended_by_broker : text;
    found.is_dropped = connection->closed_by == KAFKA_BROKER;
    found.advice = is_turned_away ? turned_away_advice : NULL;
    if (kafka_may_choke_on(connection, kafka_unanswered_request(connection))) /* Later ones wait behind that one. */
        found.subject.variant = kafka_after_violation;

    /* In TLS 1.3, a client has finished its handshake before the broker checks its certificate. */
    kafka_handshake_end handshake = kafka_end_of_handshake(connection);
    if (handshake == KAFKA_HANDSHAKE_REFUSED || handshake == KAFKA_HANDSHAKE_DROPPED)
        found.subject.variant = kafka_before_refusal;

    kafka_wait_site site = { .place = KAFKA_WITHOUT_GATEWAY };
    if (connection->closed_by == KAFKA_CLIENT) /* The time does not show why a gateway has closed a connection. */
        site = kafka_site_of_wait(connection, request->exchange, request->sent.ns,
                                  MAX(connection->closed.ns, request->sent.ns), 0);
    if (kafka_ends_at_gateway(&site)) {
        found.blames_gateway = true;
        found.subject.variant = place_name(site.place);
        found.advice = site.place == KAFKA_AT_GATEWAY ? KAFKA_GATEWAY_ADVICE : unknown_side_advice;
    }

    kafka_label server = kafka_name_site(&site, found.subject.broker);
    const char *remark = "";
    if (connection->closed_by == KAFKA_BROKER && waited >= 1 && waited * 1000 < request->wait_ms)
        remark = " The request allows a longer wait, so the cause can also be a proxy's idle timeout.";
    else if (connection->closed_by == KAFKA_CLIENT && connection->is_synthetic)
        remark = " A recording at the sockets cannot show whether the network has delivered the request.";
    kafka_add_evidence(&found, "The connection is %s in frame %u, %.3f s %s the request in frame %u.%s%s",
                       connection->is_reset ? "reset (RST)" : "closed (FIN)", connection->closed.frame, ABS(waited),
                       waited < 0 ? "before" : "after", request->sent.frame, remark,
                       kafka_describe_forwarding(&site).text);
    if (connection->closed_by == KAFKA_BROKER) {
        kafka_report(&found, KAFKA_SAYS_NONE, "%s closes the connection without answering %s", server.text, api);
    } else {
        snprintf(text, sizeof text, "No response in %.3f s: the client ended the connection", waited);
        kafka_report(&found, KAFKA_SAYS_NONE,
                     "%s has not answered %s when the client closes the connection after %.1f s", server.text, api,
                     waited);
    }
}

/* The listener may close before the proxy has forwarded a request, so `request` may be NULL. */
static void
report_proxy_header(const kafka_event *event, const kafka_request *request, const kafka_proxy_refusal *refusal)
{
    const kafka_connection *connection = event->connection;
    kafka_occurrence found = kafka_occurrence_at(event, &unanswered);
    char passed_on[80] = "";

    if (refusal->connection.id != connection->id)
        snprintf(passed_on, sizeof passed_on, " The proxy then closes its client's connection in frame %u.",
                 connection->closed.frame);
    found.subject.broker = kafka_broker_of(connection);
    found.subject.variant = proxy_header_advice;
    found.when = connection->closed;
    if (request) {
        found.when = request->exchange->request_frame == request->sent.frame ? request->sent : request->began;
        found.ordinal = request->exchange->request_ordinal;
    }
    found.expert_text = ended_by_broker;
    found.is_dropped = true;
    found.advice = proxy_header_advice;
    kafka_add_evidence(&found,
                       "A connection from %s to %s begins with a header of the PROXY protocol, and is closed in frame "
                       "%u without a response.%s",
                       refusal->connection.host, refusal->connection.broker->label, refusal->closed.frame, passed_on);
    kafka_report(&found, KAFKA_SAYS_NONE,
                 "Broker %s closes connections that begin with a PROXY protocol header from %s",
                 kafka_broker_label(refusal->connection.broker).text, refusal->connection.host);
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_request *oldest = kafka_unanswered_request(connection);
    const kafka_proxy_refusal *refusal = kafka_proxy_refusal_of(connection);

    report_cut_fetch(event);
    if (refusal) {
        report_proxy_header(event, oldest, refusal);
    } else if (connection->closed_by == KAFKA_BROKER) {
        for (const kafka_request *request = oldest; request; request = request->next)
            report_unanswered(event, request);
    } else if (oldest && !oldest->is_cut_by_close && ((const connection_state *)event->state)->is_given_up) {
        report_unanswered(event, oldest);
    }
}

const kafka_analyzer kafka_response_time_analyzer = {
    .causes = KAFKA_CAUSES(&unanswered, &slow),
    .state_size = sizeof(connection_state),
    .on_setback = on_setback,
    .on_response = on_response,
    .on_end = on_end,
};
