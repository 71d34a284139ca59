/* coverage.c
 * What the diagnosis could not examine
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analysis/analyzer.h"
#include "analysis/lookup.h"

/* None of these is an expert info: most captures that Wireshark opens have no Kafka, and that is no finding there. */

static kafka_cause no_kafka = {
    .name = "no_kafka",
    .title = "No Kafka traffic",
    .severity = KAFKA_WARNING,
    .advice =
        "Check the interface and the capture filter; -z conv,tcp lists the connections. Name other broker ports with "
        "-d tcp.port==PORT,kafka, whether they have TLS or not.",
    .placement = KAFKA_ELSEWHERE,
};

static kafka_cause malformed = {
    .name = "malformed",
    .title = "Malformed messages",
    .severity = KAFKA_WARNING,
    .advice =
        "The expert info in the frame names the field. If the capture is intact, the sender's library encodes this "
        "API version incorrectly.",
    .symptoms = "unanswered",
    .placement = KAFKA_ELSEWHERE,
};

static kafka_cause not_analyzed = {
    .name = "not_analyzed",
    .title = "Part of the capture was not analyzed",
    .advice = "Use -z kafka,tree and -z expert for this part. Split a very large capture with editcap, or use "
              "kafkashark-scan.",
    .placement = KAFKA_ELSEWHERE,
};

static kafka_cause partial_view = {
    .name = "partial_view",
    .title = "The capture shows only part of the clients' traffic",
    .advice =
        "If the problem is not listed, capture on the client's host, for all brokers, from before the client starts.",
    .placement = KAFKA_ELSEWHERE,
};

/* The Metadata response with the most brokers. */
typedef struct {
    kafka_occurrence where;
    unsigned brokers;
    const kafka_broker *first;
} broker_list;

static kafka_table longest_list = KAFKA_TABLE_OF(broker_list);
static kafka_table responding = KAFKA_TABLE_OF(bool);

static void
count_brokers(const kafka_event *event)
{
    broker_list *longest = kafka_table_get(&longest_list, (kafka_key){ 0 });
    unsigned count = 0;

    for (const kafka_broker_row *row = event->message->brokers; row; row = row->next)
        count++;
    if (count > longest->brokers)
        *longest = (broker_list){ kafka_occurrence_at(event, &partial_view), count,
                                  kafka_advertised_broker(event->message->brokers) };
}

static void
report_partial_view(void)
{
    const broker_list *longest = kafka_table_first(&longest_list);
    const kafka_connection *late = NULL;
    unsigned endpoints = 0, late_count = 0;

    for (const kafka_connection *at = kafka_first_connection(); at; at = kafka_table_next(at)) {
        endpoints += at->broker->has_responded && kafka_table_add(&responding, (kafka_key){ .first = at->broker });
        if (at->requests > 0 && at->opened.frame == 0 && late_count++ == 0)
            late = at;
    }
    if (longest && longest->first &&
        (longest->brokers > endpoints ||
         (longest->brokers == 1 && !longest->first->has_responded && g_hostname_is_ip_address(longest->first->host)))) {
        kafka_occurrence found = longest->where;
        found.subject = (kafka_subject){ .variant = longest };
        kafka_set_evidence(kafka_report(&found, "Not all advertised endpoints respond in this capture"),
                           "In frame %u, %s advertises %u, first %s. The capture has responses from %u.",
                           found.when.frame, found.connection->broker->label, longest->brokers, longest->first->label,
                           endpoints);
    }
    if (late) {
        kafka_moment example = { .frame = late->from_client.last_data.frame }; /* no time: nothing began there */
        kafka_occurrence found = { .cause = &partial_view, .connection = late, .when = example };
        kafka_set_evidence(
            kafka_report(&found, "Logins, assignments and timeouts from before the capture are not known"),
            "The SYN of %u connection%s is not in the capture.", late_count, KAFKA_PLURAL(late_count));
    }
}

static void
report_no_kafka(const kafka_event *event)
{
    kafka_occurrence found = { .cause = &no_kafka, .when = event->now };
    kafka_finding *finding = kafka_report(&found, "No Kafka request or response was recognized");

    if (kafka_first_connection())
        kafka_set_evidence(finding, "There are connections on Kafka's ports, but no message begins in them.");
    else if (kafka_busiest_other_port() != 0)
        kafka_set_evidence(finding,
                           "No TCP connection uses a port that is known to be Kafka's. The busiest port is %u.",
                           kafka_busiest_other_port());
    else
        kafka_set_evidence(finding, "The capture has no TCP packets.");
}

static void
on_message(const kafka_event *event)
{
    if (event->message->brokers && event->message->exchange->api_key == KAFKA_API_METADATA)
        count_brokers(event);
    if (!event->message->is_malformed)
        return;

    const kafka_exchange *exchange = event->message->exchange;
    kafka_occurrence found = kafka_occurrence_at(event, &malformed);
    found.subject.broker = event->connection->broker;
    kafka_finding *finding =
        kafka_report(&found, "%s v%d %s does not match its schema", kafka_api_name(exchange->api_key),
                     exchange->api_version, event->message->is_request ? "request" : "response");
    kafka_set_evidence(finding, "Decoding stops inside the message in frame %u.", event->now.frame);
}

static void
on_unreadable(const kafka_event *event)
{
    kafka_occurrence found = kafka_occurrence_at(event, &malformed);

    found.subject.broker = event->connection->broker;
    kafka_set_evidence(kafka_report(&found, "A message with the size %d is not decoded", event->message->size),
                       "The size in frame %u is too small for a header, or above kafka.max_message_size.",
                       event->now.frame);
}

static void
on_capture_end(const kafka_event *event)
{
    bool has_kafka = kafka_first_finding() != NULL;

    for (const kafka_connection *at = kafka_first_connection(); at; at = kafka_table_next(at)) {
        has_kafka |= at->messages > 0;
        if (at->conversation && at->conversation->framing == KAFKA_FRAMING_LEGACY) {
            kafka_occurrence found = { .cause = &not_analyzed, .connection = at, .when = at->from_client.last_data };
            kafka_set_evidence(kafka_report(&found, "Messages of Kafka 0.7 are not analyzed"),
                               "The connection to %s uses that protocol.", at->broker->label);
        }
    }
    if (!has_kafka)
        report_no_kafka(event);
    report_partial_view();
    if (kafka_tables_overflowed()) {
        kafka_occurrence found = { .cause = &not_analyzed, .subject.variant = &not_analyzed, .when = event->now };
        kafka_finding *finding =
            kafka_report(&found, "The analysis has reached its size limit, so findings may be missing");
        kafka_set_evidence(finding, "There are more than %d connections, clients, partitions or marked frames.",
                           KAFKA_MAX_ENTRIES);
        kafka_set_severity(finding, KAFKA_WARNING);
    }
}

const kafka_analyzer kafka_coverage_analyzer = {
    .causes = KAFKA_CAUSES(&malformed, &no_kafka, &not_analyzed, &partial_view),
    .on_request = on_message,
    .on_response = on_message,
    .on_unreadable = on_unreadable,
    .on_capture_end = on_capture_end,
};
