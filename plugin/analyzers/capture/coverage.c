/* coverage.c
 * What the diagnosis could not examine
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "analysis/analyzer.h"

/* None of these is an expert info: most captures that Wireshark opens have no Kafka, and that is no finding there. */

static kafka_cause no_kafka = {
    .name = "no_kafka",
    .title = "No Kafka traffic",
    .severity = KAFKA_WARNING,
    .advice =
        "Check the interface and the capture filter; -z conv,tcp lists the connections. Name other broker ports with "
        "-o kafka.tcp.port:PORT, or with -o kafka.tls.port:PORT for TLS.",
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

static void
on_message(const kafka_event *event)
{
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
    if (!has_kafka) {
        kafka_occurrence found = { .cause = &no_kafka, .when = event->now };
        kafka_set_evidence(
            kafka_report(&found, "No Kafka request or response was recognized"), "%s",
            kafka_first_connection() ? "There are connections on Kafka's ports, but no message begins in them."
            : event->now.frame != 0  ? "No TCP connection uses a port of Kafka or has a plaintext request."
                                     : "The capture has no TCP packets.");
    }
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
    .causes = KAFKA_CAUSES(&malformed, &no_kafka, &not_analyzed),
    .on_request = on_message,
    .on_response = on_message,
    .on_capture_end = on_capture_end,
};
