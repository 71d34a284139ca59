/* coverage.c
 * What the diagnosis could not examine
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <wiretap/wtap.h>

#include "diagnosis/model/forks.h"
#include "diagnosis/model/link_types.h"
#include "diagnosis/model/totals.h"
#include "diagnosis/core/runs.h"
#include "diagnosis/core/skipped_checks.h"
#include "opening/left_connections.h"
#include "summary/mistakes.h"

#define TUNNEL_ADVICE                                                                                             \
    "In an overlay network such as Flannel or Cilium, the VXLAN tunnel must be decoded (tshark: -d "              \
    "udp.port==8472,vxlan; Wireshark: Decode As). kafkashark does that for the ports 4789 and 8472; for another " \
    "port, give it tshark's option after --."

/* None of these is an expert info: most captures that Wireshark opens have no Kafka, and that is no finding there. */

static kafka_cause no_kafka = {
    .on_wire = "The capture has no Kafka message, and there is no other finding",
    .name = "no_kafka",
    .title = "No Kafka traffic",
    .severity = KAFKA_WARNING,
    .advice = "Check the interface and the capture filter. Name other broker ports with --port PORT (tshark: -d "
              "tcp.port==PORT,kafka; Wireshark: Decode As), whether they have TLS or not. " TUNNEL_ADVICE,
    .placement = KAFKA_ELSEWHERE,
};

static kafka_cause malformed = {
    .area = KAFKA_AREA_BROKERS,
    .on_wire = "A message does not match its schema",
    .name = "malformed",
    .title = "Malformed messages",
    .severity = KAFKA_WARNING,
    .advice = "The expert info in the frame names the field. If the capture is intact, the sender's library probably "
              "encodes this API version incorrectly.",
    .fork_advice = KAFKA_FORK_ADVICE,
    .placement = KAFKA_ELSEWHERE,
};

static kafka_cause not_analyzed = {
    .on_wire =
        "Some traffic was not analyzed. The reason is one of these: Kafka 0.7, [an unknown API or version](forks.md), "
        "[a port of another protocol](fields.md#ports), "
        "the limit `kafka.analysis_entries`, too many outstanding requests, a clock that steps back, `tshark -R`, "
        "a wrong link type, an IP length that has wrapped, or BIG TCP over IPv6 without the preference "
        "`ipv6.tso_support`",
    .name = "not_analyzed",
    .title = "Part of the capture was not analyzed",
    .advice = "Examine this part with kafkashark tshark -q -r FILE -z kafka,exchanges -z expert.",
    .placement = KAFKA_ELSEWHERE,
    .limits_verdict = true,
};

static kafka_cause newer_version = {
    .on_wire = "A message has [a newer version](forks.md) than the schemas, and is read with the newest known fields",
    .name = "newer_version",
    .title = "API versions are newer than the schemas",
    .advice = "The broker is probably a newer release of Kafka. " KAFKA_LOAD_SCHEMAS,
    .placement = KAFKA_ELSEWHERE,
    .limits_verdict = true,
};

static kafka_cause partial_view = {
    .on_wire = "The capture lacks some advertised brokers, the beginnings of connections, or the real TCP headers",
    .name = "partial_view",
    .title = "The capture shows only part of the clients' traffic",
    .advice =
        "If the problem is not listed, capture on the client's host, for all brokers, from before the client starts.",
    .placement = KAFKA_ELSEWHERE,
    .limits_verdict = true,
};

/* The Metadata response with the most brokers. */
typedef struct {
    kafka_occurrence where;
    unsigned brokers;
    const kafka_broker *first;
} broker_list;

typedef struct {
    broker_list longest;
    unsigned endpoints; /* that respond */
    kafka_run late;     /* connections without their SYN */
    kafka_run exported; /* connections without any TCP header */
    kafka_run recorded; /* connections with synthetic ones */
    kafka_run unclosed; /* those of them that end with a request, and without a close */
} coverage;

static kafka_table captures = KAFKA_TABLE_OF(coverage, "captures", .lifetime = KAFKA_LASTING);
static kafka_table responding = KAFKA_TABLE_OF(bool, "endpoints", .lifetime = KAFKA_LASTING);

/* An occurrence without a connection. Each `variant` is a finding of its own. */
static kafka_occurrence
omission(kafka_cause *cause, kafka_moment when, const void *variant, const char *advice)
{
    return (kafka_occurrence){ .cause = cause, .subject.variant = variant, .when = when, .advice = advice };
}

static void
count_brokers(const kafka_event *event)
{
    broker_list *longest = &((coverage *)kafka_table_get(&captures, (kafka_key){ 0 }))->longest;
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
    const coverage *known = kafka_table_get(&captures, (kafka_key){ 0 });
    const broker_list *longest = &known->longest;
    unsigned endpoints = known->endpoints;

    if (!longest->first)
        return;

    bool is_only_one_unseen =
        longest->brokers == 1 && !longest->first->has_responded && g_hostname_is_ip_address(longest->first->host);
    if (longest->brokers > endpoints || is_only_one_unseen) {
        kafka_occurrence found = longest->where;
        found.subject = (kafka_subject){ .variant = longest };
        kafka_add_evidence(&found, "In frame %u, %s advertises %u broker%s, starting with %s.", found.when.frame,
                           found.connection.broker->label, longest->brokers, KAFKA_PLURAL(longest->brokers),
                           longest->first->label);
        if (longest->brokers > endpoints) /* several endpoints may be the listeners of one broker */
            kafka_report(&found, KAFKA_SAYS_NONE, "This capture shows responses from %s %u of %u brokers",
                         endpoints > 1 ? "at most" : "only", endpoints, longest->brokers);
        else
            kafka_report(&found, KAFKA_SAYS_NONE, "This capture shows no Kafka response from the advertised address %s",
                         longest->first->label);
    }
}

/* Each advice is a finding of its own. */
static kafka_occurrence
view_of(const kafka_run *connections, const char *advice)
{
    kafka_occurrence found = omission(&partial_view, connections->first, advice, advice);

    found.connection = connections->first_connection;
    found.when.ns = 0; /* nothing began there */
    return found;
}

static void
report_connections(void)
{
    const coverage *known = kafka_table_get(&captures, (kafka_key){ 0 });
    kafka_occurrence found;

    if (known->late.count > 0) {
        found = view_of(&known->late, NULL);
        found.is_usual = true;
        kafka_add_evidence(&found, "The capture lacks the start (SYN) of %" PRIu64 " connection%s with requests.",
                           known->late.count, KAFKA_PLURAL(known->late.count));
        kafka_report(&found, KAFKA_SAYS_NONE,
                     "The capture begins in the middle, so earlier logins, assignments and timeouts are not known");
    }
    if (known->exported.count > 0) {
        found = view_of(&known->exported,
                        "If the problem is not listed, diagnose the capture that the PDUs were exported from.");
        kafka_add_evidence(&found, "The file has exported PDUs of %" PRIu64 " connection%s.", known->exported.count,
                           KAFKA_PLURAL(known->exported.count));
        kafka_report(&found, KAFKA_SAYS_NONE,
                     "Without TCP headers, closed connections and network faults cannot be seen");
    }
    if (known->recorded.count > 0) {
        found = view_of(&known->recorded, "If you suspect the network, capture with tcpdump: see docs/capturing.md.");
        kafka_add_evidence(&found,
                           "kafkashark run has recorded %" PRIu64 " connection%s for Kafka. The packets are synthetic, "
                           "and show no DNS, packet loss, retransmissions or receive windows.",
                           known->recorded.count, KAFKA_PLURAL(known->recorded.count));
        kafka_report(&found, KAFKA_SAYS_NONE,
                     "The capture was recorded at the program's sockets, so network faults cannot be seen");
    }
    if (known->unclosed.count > 0) {
        found = view_of(&known->unclosed,
                        "If the program hangs or is killed, let its requests time out, or capture with tcpdump.");
        kafka_add_evidence(&found, "The program was not seen to close %" PRIu64 " connection%s with open requests.",
                           known->unclosed.count, KAFKA_PLURAL(known->unclosed.count));
        kafka_report(&found, KAFKA_SAYS_NONE,
                     "The recording ends with open requests, and cannot show whether the broker answered them");
    }
}

static void
report_link_type(kafka_cause *cause, const kafka_mislabeled_frames *mislabeled)
{
    const char *advice = wmem_strdup_printf(kafka_text_scope(),
                                            "Correct the link type with editcap -T %s FILE NEW_FILE, and read the new "
                                            "file. That changes the link type of all its frames.",
                                            wtap_encap_name(mislabeled->fitting));
    kafka_occurrence found = omission(cause, mislabeled->first, mislabeled, kafka_keep_string(advice));

    found.when.ns = 0; /* nothing began there */
    kafka_add_evidence(&found,
                       "Read as \"%s\", frame %u has no IP packet. Read as \"%s\", it has a TCP segment. This concerns "
                       "at least %" PRIu64 " frame%s.",
                       wtap_encap_description(mislabeled->claimed), found.when.frame,
                       wtap_encap_description(mislabeled->fitting), mislabeled->frames,
                       KAFKA_PLURAL(mislabeled->frames));
    kafka_report(&found, KAFKA_SAYS_NONE, "Frames are not what the file's link type claims, so they were not read");
}

static void
report_no_kafka(const kafka_event *event)
{
    kafka_occurrence found = { .cause = &no_kafka, .when = event->now };

    if (kafka_capture_totals().log_frames > 0) {
        found.advice = "List their damage and open transactions with kafkashark tshark -q -r FILE -z expert, and their "
                       "records with kafkashark records.";
        kafka_add_evidence(&found, "The capture holds a broker's files, which the diagnosis does not examine.");
    } else if (kafka_capture_totals().connections > 0)
        kafka_add_evidence(&found, "There are connections on Kafka's ports.");
    else if (kafka_capture_totals().ignored > 0)
        kafka_add_evidence(&found,
                           "The connections on Kafka's ports were ignored, because they show another protocol.");
    else if (kafka_busiest_other_port() != 0)
        kafka_add_evidence(&found, "No TCP connection uses a port that is known to be Kafka's. The busiest port is %u.",
                           kafka_busiest_other_port());
    else {
        found.advice = "Check the interface and the capture filter. " TUNNEL_ADVICE;
        kafka_add_evidence(&found, "Wireshark finds no TCP packets in the capture.");
    }
    kafka_report(&found, KAFKA_SAYS_NONE, "No Kafka request or response was recognized");
}

static void
report_unknown(const kafka_event *event)
{
    static const char advice[] = "The broker may be a fork of Kafka or a newer release. " KAFKA_LOAD_SCHEMAS;
    const kafka_message_summary *message = event->message;
    const char *broker = kafka_broker_of(event->connection)->label;
    kafka_occurrence found = kafka_occurrence_at(event, &not_analyzed);

    found.subject = (kafka_subject){ .variant = advice };
    found.advice = advice;
    kafka_rate(&found, KAFKA_WARNING);
    if (message->api)
        kafka_add_evidence(&found, "%s %s %s v%d in frame %u.", broker, message->is_request ? "receives" : "answers",
                           message->api->name, message->exchange->api_version, event->now.frame);
    else
        kafka_add_evidence(&found, "%s answers a request with the API key %d in frame %u.", broker,
                           message->exchange->api_key, event->now.frame);
    kafka_report(
        &found, KAFKA_SAYS_NONE,
        "Unknown APIs or versions are not decoded without --message-schemas (the preference kafka.message_schemas)");
}

static void
report_assumed(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    const kafka_message *body = message->is_request ? message->api->request : message->api->response;
    kafka_occurrence found = kafka_occurrence_at(event, &newer_version);

    found.subject = (kafka_subject){};
    kafka_add_evidence(&found,
                       "%s v%d in frame %u is read as v%d, so its fields are not checked for protocol violations.",
                       message->api->name, message->exchange->api_version, event->now.frame, body->versions.last);
    kafka_report(&found, KAFKA_SAYS_NONE,
                 "Without --message-schemas, newer API versions are assumed to have the known fields");
}

static void
add_mistake(kafka_occurrence *found, const kafka_event *event)
{
    char *text = kafka_describe_mistakes(NULL, event->message->mistake);

    kafka_add_evidence(found, "Likely mistake in frame %u: %s.", event->now.frame, text);
    wmem_free(NULL, text);
}

/* Does the violation of a malformed message say all that there is to say? */
static bool
is_left_to_violation(const kafka_message_summary *message)
{
    const kafka_mistake *mistake = message->mistake;

    if (!message->violations)
        return false;
    return !message->stops_inside || (mistake && !mistake->next && mistake->kind == KAFKA_WRONG_TAG_SIZE);
}

static void
report_pasted_misfit(const kafka_event *event)
{
    static const char advice[] = "Paste the whole message with its size field, and check its API and version. "
                                 "kafkashark explain shows where decoding ends.";
    const kafka_message_summary *message = event->message;
    kafka_occurrence found = kafka_occurrence_at(event, &malformed);

    found.subject = (kafka_subject){ .variant = advice };
    found.advice = advice;
    if (!message->is_malformed)
        kafka_rate(&found, KAFKA_NOTE);
    if (message->mistake)
        add_mistake(&found, event);
    else
        kafka_add_evidence(&found, "The size in frame %u is not from the paste, which may lack bytes or have too many.",
                           event->now.frame);
    kafka_report(&found, KAFKA_SAYS_NONE,
                 "With the size that kafkashark added, the pasted %s v%d %s does not fit its schema",
                 kafka_api_name(message->exchange->api_key), message->exchange->api_version,
                 message->is_request ? "request" : "response");
}

static void
on_message(const kafka_event *event)
{
    if (G_UNLIKELY(event->message->is_unread))
        report_unknown(event);
    else if (G_UNLIKELY(kafka_is_assumed(event->message->exchange, event->message->is_request)))
        report_assumed(event);
    if (event->message->brokers && event->message->exchange->api_key == KAFKA_API_METADATA)
        count_brokers(event);
    if (event->message->is_pasted_misfit) {
        report_pasted_misfit(event);
        return;
    }
    if (!event->message->is_malformed || is_left_to_violation(event->message))
        return;

    const kafka_exchange *exchange = event->message->exchange;
    kafka_occurrence found = kafka_occurrence_at(event, &malformed);
    found.subject.broker = kafka_broker_of(event->connection);
    found.subject.variant = event->message->api;
    if (event->message->mistake)
        add_mistake(&found, event);
    else if (event->message->stops_inside)
        kafka_add_evidence(&found, "Decoding stops inside the message in frame %u.", event->now.frame);
    else
        kafka_add_evidence(&found, "The fields of the message in frame %u do not add up to its size.",
                           event->now.frame);
    kafka_report(&found, KAFKA_SAYS_NONE, "%s v%d %s does not match its schema", kafka_api_name(exchange->api_key),
                 exchange->api_version, event->message->is_request ? "request" : "response");
}

static void
on_unreadable(const kafka_event *event)
{
    static const char advice[] = "These bytes may be of another protocol. Check that a broker listens on this port.";
    static const char size_advice[] =
        "If the broker accepts requests of this size, raise the preference kafka.max_message_size to its "
        "socket.request.max.bytes with tshark's option -o kafka.max_message_size:BYTES; give it to kafkashark after "
        "--. Otherwise the request is too large for the broker, or these bytes are not the size of a request.";
    const kafka_connection *connection = event->connection;
    kafka_occurrence found = kafka_occurrence_at(event, &malformed);

    if (!event->message->is_request && connection->begins_with_syn && !connection->broker->has_responded)
        found.advice = advice;
    else if (event->message->is_request && event->message->size > (int64_t)kafka_max_size)
        found.advice = size_advice;
    found.subject.variant = found.advice;
    found.subject.broker = kafka_broker_of(connection);
    kafka_add_evidence(&found, "The size in frame %u is too small for a header, or above kafka.max_message_size.",
                       event->now.frame);
    kafka_report(&found, KAFKA_SAYS_NONE, "A message with the size %d is not decoded", event->message->size);
}

static void
report_skipped(const kafka_connection *connection, const kafka_capture_faults *faults)
{
    static const char offload_advice[] = "In tshark, add -o ipv6.tso_support:TRUE. In Wireshark, choose the profile "
                                         "Kafka, or turn on that preference of IPv6.";
    static const char wrap_advice[] =
        "A converter such as text2pcap writes these lengths. Convert the data again, in packets of at most 65,000 "
        "bytes.";
    const char *advice = faults->has_wrapped_length ? wrap_advice : offload_advice;
    const kafka_moment first = { faults->skipped.first_frame, faults->skipped.first_repeat, 0 };
    kafka_occurrence found = omission(&not_analyzed, first, advice, advice);

    found.connection = kafka_ref(connection);
    kafka_rate(&found, KAFKA_WARNING);
    if (faults->has_wrapped_length) {
        kafka_add_evidence(&found, "The IP length in frame %u is smaller than the frame by a multiple of 65,536 bytes.",
                           first.frame);
        kafka_report(&found, KAFKA_SAYS_NONE, "Wireshark skips bytes of frames above 64 KiB, so messages are missing");
        return;
    }
    kafka_add_evidence(&found, "Frame %u has the payload length 0, as with BIG TCP, and ipv6.tso_support is off.",
                       first.frame);
    kafka_report(&found, KAFKA_SAYS_NONE, "Wireshark skips large IPv6 packets, so messages are missing");
}

static void
report_untracked(const kafka_connection *connection)
{
    static const char advice[] =
        "List all requests and their responses with kafkashark tshark -q -r FILE -z kafka,exchanges.";
    kafka_occurrence found = omission(&not_analyzed, connection->from_client->last_data, advice, advice);

    found.connection = kafka_ref(connection);
    kafka_add_evidence(&found, "The analysis has dropped the oldest %" PRIu64 " of them on a connection to %s.",
                       connection->untracked, kafka_broker_of(connection)->label);
    kafka_report(&found, KAFKA_SAYS_NONE,
                 "A connection has more than %d outstanding requests, so counts of them are capped",
                 KAFKA_MAX_OUTSTANDING);
}

/* A member that does not even commit for auto.commit.interval.ms may have no partitions, or use other brokers. */
static void
check_assignment(const kafka_connection *connection)
{
    const kafka_client *client = connection->client;

    if (connection->requests == 0 || connection->opened.frame != 0 || !client->group)
        return;
    if (connection->from_client->last_data.ns - connection->first_seen.ns < 5 * KAFKA_SECOND)
        return;

    unsigned as_member =
        kafka_progress_of(client)->attempted & (1U << KAFKA_JOIN | 1U << KAFKA_READ | 1U << KAFKA_COMMIT);
    if (as_member == 1U << KAFKA_JOIN)
        kafka_skip_check("idle_consumers", (kafka_subject){ client, .group = client->group }, KAFKA_LACKS_JOIN);
}

static void
on_retired(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    /* Behind a router for SNI, the name in the ClientHello tells the brokers apart. */
    const kafka_broker *broker = kafka_has_seen_hello(connection) ? connection->dialed : kafka_broker_of(connection);
    coverage *known = kafka_table_get(&captures, (kafka_key){ 0 });

    if (broker->has_responded) {
        bool is_new = kafka_table_add(&responding, (kafka_key){ .first = broker });
        if (is_new)
            known->endpoints++;
    }
    if (connection->messages > 0 && !connection->from_client->tcp)
        kafka_extend_run(&known->exported, connection, connection->first_seen);
    else if (connection->is_synthetic)
        kafka_extend_run(&known->recorded, connection, connection->first_seen);
    else if (connection->requests > 0 && connection->opened.frame == 0)
        kafka_extend_run(&known->late, connection, connection->from_client->last_data);
    if (connection->is_synthetic && connection->outstanding && connection->closed_by == KAFKA_NOBODY)
        kafka_extend_run(&known->unclosed, connection, connection->outstanding->sent);
    check_assignment(connection);
    if (connection->untracked > 0 && connection->from_broker->segments > 0) /* both directions were captured */
        report_untracked(connection);
    for (unsigned i = 0; i < G_N_ELEMENTS(connection->directions); i++)
        if (connection->directions[i].faults.skipped.bytes > 0)
            report_skipped(connection, &connection->directions[i].faults);
    if (connection->conversation.framing == KAFKA_FRAMING_LEGACY) {
        kafka_occurrence found = { .cause = &not_analyzed,
                                   .connection = kafka_ref(connection),
                                   .when = connection->from_client->last_data };
        kafka_add_evidence(&found, "The connection to %s uses that protocol.", broker->label);
        kafka_report(&found, KAFKA_SAYS_NONE, "Messages of Kafka 0.7 are not analyzed");
    }
}

static void
report_limits(const kafka_event *event)
{
    static const char advice[] = "Raise the preference kafka.analysis_entries, or split the capture with editcap.";
    kafka_occurrence found;

    for (const kafka_table *table = kafka_next_overflowed(NULL); table; table = kafka_next_overflowed(table)) {
        found = omission(&not_analyzed, event->now, table, advice);
        kafka_rate(&found, KAFKA_WARNING);
        kafka_add_evidence(&found, "The analysis tracks at most %u %s at a time, and the capture has more.",
                           kafka_max_entries, table->content);
        kafka_report(&found, KAFKA_SAYS_NONE, "The analysis has reached its size limit, so findings may be missing");
    }
    if (kafka_has_too_many_findings()) {
        found = omission(&not_analyzed, event->now, advice, advice);
        kafka_add_evidence(&found,
                           "The remaining ones are counted together in one finding that names no client or topic.");
        kafka_report(&found, KAFKA_SAYS_NONE, "One cause affects too many clients, brokers or topics to list them all");
    }
    if (kafka_next_clock_step(0) != 0) {
        found = omission(&not_analyzed, event->now, "clock",
                         "Sort the file with reordercap, or join captures with mergecap without -a. Do not set the "
                         "clock while capturing.");
        kafka_add_evidence(
            &found, "Timestamps go back by more than a second at frame %u. No duration is measured across such a jump.",
            kafka_next_clock_step(0));
        kafka_report(&found, KAFKA_SAYS_NONE, "The capture's clock jumps backwards, so some durations are unknown");
    }
    if (kafka_removed_frames() > 0) {
        found = omission(&not_analyzed, event->now, "filter", "Leave out -R to see all findings.");
        kafka_add_evidence(&found,
                           "The filter removes at least %" PRIu64
                           " frames. Where evidence would cite one of them, it cites the next frame instead.",
                           kafka_removed_frames());
        kafka_report(&found, KAFKA_SAYS_NONE, "A read filter removes frames, so findings on them are left out");
    }
}

static void
report_left_connections(const kafka_event *event)
{
    static const char variant[] = "port";
    const kafka_opening *first = kafka_next_left_connection(NULL);
    unsigned count = 0;

    if (!first)
        return;
    for (const kafka_opening *left = first; left; left = kafka_next_left_connection(left))
        count++;

    const char *advice = wmem_strdup_printf(kafka_text_scope(),
                                            "If a broker listens on that port, add --port %u (tshark: -d "
                                            "tcp.port==%u,kafka; Wireshark: Decode As).",
                                            first->left_port, first->left_port);
    kafka_occurrence found = omission(&not_analyzed, event->now, variant, kafka_keep_string(advice));
    kafka_rate(&found, KAFKA_WARNING);
    kafka_add_evidence(&found, "This concerns %u connection%s. Frame %u has the bytes of a Kafka request to port %u.",
                       count, KAFKA_PLURAL(count), first->left_frame, first->left_port);
    kafka_report(&found, KAFKA_SAYS_NONE,
                 "Traffic to port %u looks like Kafka, but was left to the dissector of another protocol",
                 first->left_port);
}

static bool
has_harm(void)
{
    kafka_conclude_episodes();
    for (const kafka_episode *episode = kafka_first_episode(); episode; episode = kafka_table_next(episode))
        if (episode->severity != KAFKA_NOTE)
            return true;
    return false;
}

/* Is there a finding that may explain why no message was recognized? */
static bool
has_explanation(void)
{
    for (const kafka_finding *finding = kafka_first_finding(); finding; finding = kafka_table_next(finding))
        if (!finding->cause->hides_no_messages)
            return true;
    return false;
}

static bool
has_tcp(void)
{
    return kafka_capture_totals().connections + kafka_capture_totals().ignored > 0 || kafka_busiest_other_port() != 0;
}

/* Beside readable TCP, mislabeled frames may be mere copies of it, so they do not explain why there is no Kafka. */
static void
report_unread_traffic(const kafka_event *event)
{
    const kafka_mislabeled_frames *mislabeled = kafka_find_mislabeled_frames();
    bool lacks_kafka = !has_harm() && !has_explanation() && kafka_capture_totals().messages == 0;

    if (lacks_kafka && mislabeled && !has_tcp()) {
        report_link_type(&no_kafka, mislabeled);
        return;
    }
    if (lacks_kafka)
        report_no_kafka(event);
    if (mislabeled && (lacks_kafka || mislabeled->has_broker_port))
        report_link_type(&not_analyzed, mislabeled);
}

/* This analyzer is the last one, so all causes have been reported. */
static void
on_capture_end(const kafka_event *event)
{
    report_left_connections(event);
    report_unread_traffic(event);
    report_partial_view();
    report_connections();
    report_limits(event);
}

const kafka_analyzer kafka_coverage_analyzer = {
    .causes = KAFKA_CAUSES(&malformed, &no_kafka, &not_analyzed, &newer_version, &partial_view),
    .on_request = on_message,
    .on_response = on_message,
    .on_unreadable = on_unreadable,
    .on_retired = on_retired,
    .on_capture_end = on_capture_end,
};
