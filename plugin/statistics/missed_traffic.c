/* missed_traffic.c
 * Counts the traffic that could not be read, and with tshark -z kafka,switch,live reports it at once
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "missed_traffic.h"

#include <stdio.h>

#include "conversation/gaps.h"
#include "conversation/tls_coverage.h"
#include "conversation/unread_tls.h"
#include "message/selection.h"
#include "observer/broker_ports.h"
#include "types/json_line.h"
#include "wireshark/needs.h"

static const char *const names[KAFKA_MISSED_KINDS] = {
    [KAFKA_MISSED_PACKETS] = "packets",     [KAFKA_MISSED_DIRECTION] = "direction",
    [KAFKA_MISSED_SKIPPED] = "skipped",     [KAFKA_MISSED_TLS] = "tls",
    [KAFKA_MISSED_SNAPLEN] = "snaplen",     [KAFKA_MISSED_MIRROR] = "mirror",
    [KAFKA_MISSED_TOPICS] = "topics",       [KAFKA_MISSED_FIRST_RESPONSES] = "first_responses",
    [KAFKA_MISSED_RECORDS] = "records",     [KAFKA_MISSED_ERRORS] = "errors",
    [KAFKA_MISSED_PORT] = "port",           [KAFKA_MISSED_RECORDING] = "recording",
    [KAFKA_MISSED_OVERSIZED] = "oversized",
};

static const char *const tls_reasons[KAFKA_TLS_OBSTACLES] = {
    [KAFKA_TLS_NO_KEYS] = "no_keys",
    [KAFKA_TLS_NOT_LOGGED] = "not_logged",
    [KAFKA_TLS_WRONG_KEYS] = "wrong_keys",
    [KAFKA_TLS_LATE_KEYS] = "late_keys",
    [KAFKA_TLS_NO_KEY_FITS] = "no_key_fits",
    [KAFKA_TLS_NEEDS_HELLOS] = "needs_hellos",
    [KAFKA_TLS_SEARCH_LIMIT] = "search_limit",
    [KAFKA_TLS_NEEDS_ORDER] = "lost_segments",
    [KAFKA_TLS_BROKEN_RECORDS] = "broken_records",
    [KAFKA_TLS_NO_REQUEST] = "no_request",
    [KAFKA_TLS_OTHER_PORT] = "other_port",
};

static int64_t counts[KAFKA_MISSED_KINDS];

/* Returns the open line that reports the change, or NULL if nobody waits for it. */
static wmem_strbuf_t *
change_count(kafka_missed kind, bool applies)
{
    int change = applies ? 1 : -1;

    counts[kind] += change;
    if (!kafka_statistic_needs(KAFKA_NEEDS_LIVE_LINES))
        return NULL;

    wmem_strbuf_t *line = kafka_new_typed_line("missed");
    kafka_add_json_text(line, "kind", names[kind]);
    kafka_add_json_number(line, "change", change);
    return line;
}

static void
print_line(wmem_strbuf_t *line)
{
    if (!line)
        return;
    kafka_print_json_line(line);
    fflush(stdout);
}

void
kafka_report_missed(kafka_missed kind)
{
    if (counts[kind] == 0)
        print_line(change_count(kind, true));
}

const char *
kafka_reason_for_unread_tls(const kafka_opening *opening, const kafka_connection *connection)
{
    kafka_tls_obstacle obstacle = kafka_tls_obstacle_of(opening, connection);

    if (obstacle == KAFKA_TLS_NEEDS_ORDER && connection && kafka_has_all_bytes(connection))
        return "late_segments";
    return tls_reasons[obstacle];
}

void
kafka_add_unread_tls(wmem_strbuf_t *line, const kafka_unread_tls *tls)
{
    kafka_add_json_number(line, "port", tls->port);
    if (tls->target_port != 0)
        kafka_add_json_number(line, "target_port", tls->target_port);
    kafka_add_json_flag(line, "is_kafka", tls->is_kafka);
    kafka_add_json_text(line, "reason", tls->reason);
}

void
kafka_report_missed_tls(const kafka_unread_tls *tls, bool applies)
{
    wmem_strbuf_t *line = change_count(KAFKA_MISSED_TLS, applies);

    if (line)
        kafka_add_unread_tls(line, tls);
    print_line(line);
}

void
kafka_report_missed_port(uint16_t port)
{
    wmem_strbuf_t *line = change_count(KAFKA_MISSED_PORT, true);

    if (line)
        kafka_add_json_number(line, "port", port);
    print_line(line);
}

static void
update_gap(kafka_connection *connection, kafka_missed gap, bool applies)
{
    uint8_t bit = (uint8_t)(1U << gap);
    bool is_counted = (connection->counted_gaps & bit) != 0;

    if (applies == is_counted)
        return;
    connection->counted_gaps ^= bit;
    print_line(change_count(gap, applies));
}

void
kafka_update_gaps(kafka_connection *connection)
{
    if (!connection->is_dissected && !connection->tls.is_used)
        return;

    bool may_be_kafka =
        !kafka_has_other_protocol(connection->opening) || connection->conversation.framing != KAFKA_FRAMING_UNKNOWN;
    update_gap(connection, KAFKA_MISSED_PACKETS, may_be_kafka && kafka_lacks_packets(connection));
    update_gap(connection, KAFKA_MISSED_DIRECTION, may_be_kafka && kafka_lacks_direction(connection));
    update_gap(connection, KAFKA_MISSED_SKIPPED, may_be_kafka && kafka_has_skipped_bytes(connection));
}

int64_t
kafka_connections_with(kafka_missed gap)
{
    return counts[gap];
}

static void
report_unnamed_topic(void)
{
    kafka_report_missed(KAFKA_MISSED_TOPICS);
}

void
kafka_start_missed_traffic(void)
{
    kafka_selection.on_unnamed_left_out = report_unnamed_topic;
}
