/* capture_faults.c
 * What the capture lacks, or contains twice
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "capture_faults.h"

#include "conversation/gaps.h"
#include "diagnosis/model/totals.h"
#include "observer/broker_ports.h"

#define MIN_DUPLICATE_PERCENT 10 /* of a connection's segments; retransmissions stay far below this */

static kafka_cause dropped_packets = {
    .on_wire = "Bytes are missing, and [the capture](capturing.md#buffers-and-drops) rather than the network seems to "
               "have lost them. An [export of filtered packets](wireshark.md#exports) also causes this",
    .name = "dropped_packets",
    .title = "Packets are missing from the capture",
    .advice = "Capture with a larger buffer (tcpdump -B 262144), a narrower filter and a fast disk: see "
              "docs/capturing.md. If the gap is between two files of a ring buffer, a file is missing or damaged. An "
              "export of filtered packets has such gaps too; diagnose the original capture instead. With "
              "kafka.headers_only, bytes that are missing inside records do not affect the counts.",
    .limits_verdict = true,
};

static kafka_cause snaplen = {
    .on_wire = "Packets are truncated, by the capture or by traffic mirroring",
    .name = "snaplen",
    .title = "Packets are truncated",
    .advice = "Capture whole packets (tcpdump or dumpcap: -s 0; pktmon: --pkt-size 0). If packets are cut at about 64 "
              "KiB, leave out tcpdump's --immediate-mode, or use it with -i any.",
    .limits_verdict = true,
};

static kafka_cause one_direction = {
    .on_wire = "One side acknowledges data, but the capture has no packets from the other side",
    .name = "one_direction",
    .title = "Only one direction was captured",
    .advice = "Filter with \"port\", not \"src port\" or \"dst port\", and capture where both directions pass. In a "
              "pod with a sidecar, also capture its port, such as 15001.",
    .limits_verdict = true,
};

static kafka_cause duplicates = {
    .on_wire = "Segments appear twice, or connections appear before and after NAT",
    .name = "duplicate_packets",
    .title = "Packets were captured more than once",
    .advice =
        "Capture at one point, such as one interface instead of \"any\". Copies of a segment count once; the filter "
        "!kafka.second_leg leaves out connections that repeat others after NAT or a proxy.",
    .placement = KAFKA_ELSEWHERE, /* TCP marks the copies */
    .hides_no_messages = true,
};

typedef enum {
    DROPPED,
    UNRECORDED,
    TRUNCATED,
    CUT_OFF,
    ONE_WAY,
    DUPLICATED,
    FAULT_KINDS
} fault_kind;

static const struct {
    kafka_cause *cause;
    kafka_severity severity; /* of the finding; the expert info is a note, because the frame is not at fault */
    const char *summary;
    const char *state;  /* of the bytes */
    const char *advice; /* NULL: that of the cause */
} kinds[] = {
    [DROPPED] = { &dropped_packets, KAFKA_WARNING, "The capture has dropped packets, so counts may be too low",
                  "were sent, but not captured", NULL },
    [UNRECORDED] = { &dropped_packets, KAFKA_WARNING, "The recording lacks bytes, so counts may be too low",
                     "were not recorded",
                     "Either the program has used a call such as sendfile(), which kafkashark run cannot record, or "
                     "the temporary folder was full. In the first case, capture with tcpdump." },
    [TRUNCATED] = { &snaplen, KAFKA_WARNING, "A snapshot length cuts packets, so fields and records are missing",
                    "are cut off", NULL },
    [CUT_OFF] = { &snaplen, KAFKA_WARNING, "Packets were cut before they reached the capture, so records are missing",
                  "are missing from packets that are shorter than their IP header says",
                  "Usually, a mirror (VXLAN, GENEVE, ERSPAN) has cut packets that do not fit its MTU with the tunnel's "
                  "headers. Lower the MTU of the mirrored interface or raise that of the mirror's target, and turn off "
                  "any truncation in the mirror session. The options of tcpdump make no difference." },
    [ONE_WAY] = { &one_direction, KAFKA_WARNING, "One direction is missing, so requests and responses are not paired",
                  "have no packet in the other direction", NULL },
    [DUPLICATED] = { &duplicates, KAFKA_NOTE, "The capture has the same traffic more than once",
                     "are copies or retransmissions", NULL },
};

typedef struct {
    kafka_fault_total totals[FAULT_KINDS];
} capture_state;

static kafka_table captures = KAFKA_TABLE_OF(capture_state, "captures", .lifetime = KAFKA_LASTING);

void
kafka_add_to_total(kafka_fault_total *total, const kafka_connection *connection, kafka_fault fault)
{
    if (fault.bytes == 0)
        return;
    kafka_extend_run(&total->connections, connection, (kafka_moment){ fault.first_frame, fault.first_repeat, 0 });
    total->bytes += fault.bytes;
}

kafka_fault
kafka_fault_of_all_bytes(const kafka_connection *connection)
{
    const kafka_direction *client = connection->from_client, *broker = connection->from_broker;
    kafka_moment last = client->last_data.frame > broker->last_data.frame ? client->last_data : broker->last_data;

    return (kafka_fault){ kafka_bytes_sent(client) + kafka_bytes_sent(broker), last.frame, last.repeat, 0 };
}

static void
on_retired(const kafka_event *event)
{
    const kafka_connection *connection = event->connection;
    const kafka_direction *client = connection->from_client, *broker = connection->from_broker;
    const kafka_capture_faults faults[] = { client->faults, broker->faults };
    capture_state *capture = kafka_table_get(&captures, (kafka_key){ 0 });
    kafka_fault_total *totals = capture->totals;
    kafka_fault all = kafka_fault_of_all_bytes(connection);
    kafka_fault missing = kafka_sum_faults(kafka_missing_in_capture(client), kafka_missing_in_capture(broker));
    kafka_fault truncated = kafka_sum_faults(faults[0].truncated, faults[1].truncated);
    kafka_fault cut_off = kafka_sum_faults(faults[0].cut_off, faults[1].cut_off);
    kafka_fault copies = kafka_sum_faults(faults[0].duplicated, faults[1].duplicated);

    kafka_add_to_total(&totals[TRUNCATED], connection, truncated);
    kafka_add_to_total(&totals[CUT_OFF], connection, cut_off);
    if (all.first_frame == 0 || (!connection->is_dissected && !connection->tls.is_used))
        return;
    if (client->segments > 0 && broker->segments > 0)
        kafka_add_to_total(&totals[connection->is_synthetic ? UNRECORDED : DROPPED], connection, missing);
    else if (kafka_lacks_direction(connection))
        kafka_add_to_total(&totals[ONE_WAY], connection,
                           (kafka_fault){ kafka_bytes_sent(client->segments > 0 ? client : broker), all.first_frame,
                                          all.first_repeat, 0 });

    if (connection->is_second_leg)
        kafka_add_to_total(&totals[DUPLICATED], connection, all);
    else if (connection->copied_segments > 1 &&
             connection->copied_segments * 100 >= (client->segments + broker->segments) * MIN_DUPLICATE_PERCENT)
        kafka_add_to_total(&totals[DUPLICATED], connection, copies);
}

/* Without a known port, only the payload shows which connections are Kafka's. */
static void
report_cut_frames(const kafka_event *event)
{
    kafka_occurrence found = { .cause = &snaplen, .when = event->now };
    char port[48] = "";

    if (kafka_busiest_other_port() != 0)
        snprintf(port, sizeof port, " The busiest port is %u.", kafka_busiest_other_port());
    kafka_rate(&found, KAFKA_WARNING);
    kafka_add_evidence(&found,
                       "Too little is left of at least %" PRIu64 " packet%s to tell which protocol is in use.%s",
                       kafka_capture_totals().cut_frames, KAFKA_PLURAL(kafka_capture_totals().cut_frames), port);
    kafka_report(&found, KAFKA_SAYS_NONE, "A snapshot length cuts packets before Kafka can be recognized");
}

kafka_occurrence
kafka_occurrence_of_faults(const kafka_fault_total *total, kafka_cause *cause, kafka_severity severity)
{
    kafka_occurrence found = kafka_occurrence_of_run(&total->connections, cause);

    found.subject.client = NULL;
    found.total = 1; /* the run counts connections and their first faults, not occurrences */
    kafka_rate(&found, severity);
    found.weight = (int64_t)total->bytes;
    return found;
}

const char *
kafka_extent_of_faults(const kafka_fault_total *total, const char *state)
{
    return wmem_strdup_printf(kafka_text_scope(),
                              "%" PRIu64 " bytes %s, on %" PRIu64 " of %" PRIu64 " connections, such as one to %s.",
                              total->bytes, state, total->connections.count, kafka_capture_totals().connections,
                              total->connections.first_connection.broker->label);
}

static void
on_capture_end(const kafka_event *event)
{
    const capture_state *capture = kafka_table_get(&captures, (kafka_key){ 0 });

    if (kafka_capture_totals().cut_frames > 0 && kafka_capture_totals().messages == 0 &&
        capture->totals[TRUNCATED].connections.count == 0)
        report_cut_frames(event);
    for (unsigned kind = 0; kind < FAULT_KINDS; kind++) {
        const kafka_fault_total *total = &capture->totals[kind];
        if (total->connections.count == 0)
            continue;
        kafka_occurrence found = kafka_occurrence_of_faults(total, kinds[kind].cause, kinds[kind].severity);
        found.advice = kinds[kind].advice;
        bool is_lower_bound =
            kind == DROPPED || kind == ONE_WAY || kind == DUPLICATED; /* some connections are skipped */
        kafka_add_evidence(&found, "%s%s", is_lower_bound ? "At least " : "",
                           kafka_extent_of_faults(total, kinds[kind].state));
        kafka_report(&found, KAFKA_SAYS_NONE, "%s", kinds[kind].summary);
    }
}

const kafka_analyzer kafka_capture_faults_analyzer = {
    .causes = KAFKA_CAUSES(&one_direction, &snaplen, &dropped_packets, &duplicates),
    .on_retired = on_retired,
    .on_capture_end = on_capture_end,
};
