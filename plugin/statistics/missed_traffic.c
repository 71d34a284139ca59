/* missed_traffic.c
 * Counts the traffic that could not be read, and with tshark -z kafka,switch,live reports it at once
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "missed_traffic.h"

#include <stdio.h>

#include "message/selection.h"
#include "missed_parts.h"
#include "types/json_line.h"
#include "wireshark/needs.h"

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
    kafka_add_json_text(line, "kind", kafka_missed_names[kind]);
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

bool
kafka_is_missed(kafka_missed kind)
{
    return counts[kind] != 0;
}

void
kafka_report_missed(kafka_missed kind)
{
    if (!kafka_is_missed(kind))
        print_line(change_count(kind, true));
}

void
kafka_add_unread_tls(wmem_strbuf_t *line, const kafka_unread_tls *tls)
{
    kafka_add_json_number(line, "port", tls->port);
    if (tls->target_port != 0)
        kafka_add_json_number(line, "target_port", tls->target_port);
    kafka_add_json_flag(line, "is_kafka", tls->is_kafka);
    kafka_add_json_text(line, "reason", tls->reason->name);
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
update_gap(kafka_connection *connection, kafka_missed gap, unsigned kinds)
{
    uint8_t bit = (uint8_t)(1U << gap);
    bool applies = (kinds & bit) != 0;
    bool is_counted = (connection->counted_gaps & bit) != 0;

    if (applies == is_counted)
        return;
    connection->counted_gaps ^= bit;
    print_line(change_count(gap, applies));
}

void
kafka_update_gaps(kafka_connection *connection)
{
    unsigned kinds = kafka_missed_in(connection);

    if (kinds == 0 && !connection->has_missed_parts)
        return;
    update_gap(connection, KAFKA_MISSED_PACKETS, kinds);
    update_gap(connection, KAFKA_MISSED_DIRECTION, kinds);
    update_gap(connection, KAFKA_MISSED_SKIPPED, kinds);
    kafka_update_missed_parts(connection);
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
