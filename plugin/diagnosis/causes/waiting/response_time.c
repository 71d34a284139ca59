/* response_time.c
 * Responses that take long or never come
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"

/* A single slow response is normal, for example while a coordinator loads. Many are a warning, whoever gets them. */
#define MIN_REPEATS 10

#define TRANSFER_ADVICE                                                                                        \
    "Look for retransmissions and zero windows (tcp.analysis.flags). On a link with a long round trip, raise " \
    "the client's send.buffer.bytes and receive.buffer.bytes (librdkafka: socket.send.buffer.bytes and "       \
    "socket.receive.buffer.bytes), and the broker's socket.*.buffer.bytes."

#define LOSS_ADVICE                                                                                                   \
    "The network has lost packets: check the links and firewalls between the two hosts. kafka.time.retransmit shows " \
    "the exchanges that have waited."

static kafka_cause slow = {
    .id = KAFKA_CAUSE_SLOW,
    .area = KAFKA_AREA_WAITING,
    .on_wire = "Sending, the broker or receiving takes longer than `kafka.slow_ms`. Waiting on purpose does not "
               "count",
    .chart = KAFKA_CHART_WAITS,
    .name = "slow",
    .title = "Slow response",
    .severity = KAFKA_NOTE,
    .advice = "Compare RequestQueueTimeMs, LocalTimeMs and RemoteTimeMs in the broker's metrics: they point to "
              "num.io.threads, the disk and the followers.",
    .filter = "kafka.expert.slow",
    .placement = KAFKA_ON_MESSAGE,
    .explains = KAFKA_LATE,
};

static kafka_cause unanswered = {
    .id = KAFKA_CAUSE_UNANSWERED,
    .area = KAFKA_AREA_WAITING,
    .on_wire = "The broker closes before it responds, or the client does after waiting that long. Not if the capture "
               "may lack the response",
    .name = "unanswered",
    .title = "Request without a response",
    .severity = KAFKA_WARNING,
    .advice = "Look in the broker's log for a restart, a pause or a rejected request at this time; a proxy in between "
              "could also be responsible. Clients give up after request.timeout.ms (librdkafka: socket.timeout.ms).",
    .placement = KAFKA_ON_MESSAGE,
    .explains = KAFKA_NO_SERVICE | KAFKA_UNDELIVERED,
    .is_by_outcome = true,
};

static bool
is_slow(const kafka_request *request, int64_t elapsed, int64_t allowed)
{
    return request->wait_ms != KAFKA_ABSENT && elapsed > allowed + kafka_slow_ms * KAFKA_MILLISECOND;
}

/* Blames the part with the longest time that was not spent on purpose. */
static void
check_time(const kafka_event *event, int64_t elapsed)
{
    static const char *const names[] = { [KAFKA_SEND_TIME] = "sending the request",
                                         [KAFKA_BROKER_TIME] = "at the broker",
                                         [KAFKA_RECEIVE_TIME] = "receiving it",
                                         [KAFKA_RETRANSMIT_TIME] = "waiting for retransmissions" };
    const int64_t *times = event->message->times;
    unsigned part = times[KAFKA_SEND_TIME] > times[KAFKA_RECEIVE_TIME] ? KAFKA_SEND_TIME : KAFKA_RECEIVE_TIME;
    int64_t excess = times[part], until_first_byte = elapsed - times[KAFKA_RECEIVE_TIME];
    bool is_queue_known = times[KAFKA_QUEUE_TIME] != KAFKA_ABSENT && event->request->wait_ms != KAFKA_ABSENT;
    int64_t allowed =
        is_queue_known ? kafka_allowed_with_queue(event->request, event->message) : event->request->allowed;

    if (!(is_queue_known && is_slow(event->request, elapsed, allowed)) && excess <= kafka_slow_ms * KAFKA_MILLISECOND)
        return;

    kafka_occurrence found = kafka_occurrence_at(event, &slow);
    char waiting[100] = "";
    int64_t lost = times[KAFKA_RETRANSMIT_TIME], at_broker = until_first_byte - event->message->retransmit_wait;
    if (lost > 0 && lost >= excess - (lost - event->message->retransmit_wait)) {
        part = KAFKA_RETRANSMIT_TIME;
        excess = lost;
    }
    if (is_queue_known && at_broker - allowed >= excess) {
        part = KAFKA_BROKER_TIME;
        excess = at_broker - allowed;
        found.subject.client = NULL;
        if (allowed >= KAFKA_MILLISECOND)
            snprintf(waiting, sizeof waiting, ", of which up to %.3f s may be a long poll, queue or throttle",
                     kafka_seconds(allowed));
    }
    found.subject.broker = kafka_broker_of(event->connection);
    found.subject.variant = names[part];
    found.weight = excess;

    kafka_finding *finding =
        kafka_report(&found, "Slow response: %.3f s %s%s",
                     kafka_seconds(part == KAFKA_BROKER_TIME ? at_broker : excess), names[part], waiting);
    kafka_set_evidence(finding,
                       "The slowest is %s of %s in frame %u: %.3f s to send the request, %.3f s until the response "
                       "begins, which includes the network's round trip, and %.3f s to receive it.",
                       kafka_api_name(event->message->exchange->api_key), event->connection->client->label,
                       event->now.frame, kafka_seconds(times[KAFKA_SEND_TIME]), kafka_seconds(until_first_byte),
                       kafka_seconds(times[KAFKA_RECEIVE_TIME]));
    if (finding && part != KAFKA_BROKER_TIME)
        finding->advice = part == KAFKA_RETRANSMIT_TIME ? LOSS_ADVICE : TRANSFER_ADVICE;
}

static void
on_response(const kafka_event *event)
{
    if (event->request && event->message->has_times)
        check_time(event, event->now.ns - event->request->sent.ns);
}

static void
report_unanswered(const kafka_event *event, const kafka_request *request)
{
    const kafka_connection *connection = event->connection;
    double waited = kafka_seconds(connection->closed.ns - request->sent.ns);
    kafka_occurrence found = kafka_occurrence_at(event, &unanswered);

    found.subject.broker = kafka_broker_of(connection);
    found.when = request->exchange->request_frame == request->sent.frame ? request->sent : request->began;
    found.when.ns = request->sent.ns;
    found.ordinal = request->exchange->request_ordinal;
    kafka_finding *finding =
        connection->closed_by == KAFKA_BROKER
            ? kafka_report(&found, "No response: the broker ended the connection")
            : kafka_report(&found, "No response in %.3f s: the client ended the connection", waited);
    kafka_set_evidence(finding, "The %s request in frame %u has waited %.3f s at the %s in frame %u.",
                       kafka_api_name(request->exchange->api_key), found.when.frame, MAX(waited, 0),
                       connection->is_reset ? "RST" : "FIN", connection->closed.frame);
}

static void
on_end(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_request *oldest = kafka_unanswered_request(connection);

    if (connection->closed_by == KAFKA_BROKER) {
        for (const kafka_request *request = oldest; request; request = request->next)
            report_unanswered(event, request);
    } else if (oldest && connection->closed_by == KAFKA_CLIENT && !oldest->is_cut_by_close &&
               is_slow(oldest, connection->closed.ns - oldest->sent.ns, kafka_allowed_time(connection, oldest))) {
        report_unanswered(event, oldest);
    }
}

static void
on_capture_end(const kafka_event *event _U_)
{
    for (kafka_finding *finding = kafka_first_finding(); finding; finding = kafka_table_next(finding))
        if (finding->cause == &slow && finding->count >= MIN_REPEATS)
            finding->severity = KAFKA_WARNING;
}

const kafka_analyzer kafka_response_time_analyzer = {
    .causes = KAFKA_CAUSES(&unanswered, &slow),
    .on_response = on_response,
    .on_end = on_end,
    .on_capture_end = on_capture_end,
};
