/* totals.c
 * What the capture adds up to: its connections, and the other frames, which say why no Kafka traffic was found
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "totals.h"

#include "conversation/connection_table.h"
#include "observer/missed.h"
#include "wireshark/builtin.h"
#include "wireshark/needs.h"

#define MIN_PAYLOAD 64 /* bytes of a request that usually include its client ID, which the heuristic needs */
#define MAX_HEADERS 88 /* bytes of a Linux cooked header, two VLAN tags, IPv6, and TCP without options */

static kafka_table totals = KAFKA_TABLE_OF(kafka_totals, "captures", .lifetime = KAFKA_LASTING);
static kafka_table endpoints = KAFKA_TABLE_OF(bool, "endpoints", .lifetime = KAFKA_LASTING);
static kafka_table missed = KAFKA_TABLE_OF(bool, "clients", .lifetime = KAFKA_LASTING);        /* with their brokers */
static kafka_table other_ports = KAFKA_TABLE_OF(uint64_t, "ports", .lifetime = KAFKA_LASTING); /* numbers of segments */

void
kafka_add_to_totals(const kafka_connection *connection)
{
    kafka_totals *all = kafka_table_get(&totals, (kafka_key){ 0 });

    if (connection->is_foreign) {
        all->ignored++;
        return;
    }
    all->connections++;
    if (!connection->is_second_leg && kafka_missed_in(connection) != 0)
        kafka_table_add(&missed, (kafka_key){ connection->client, kafka_broker_of(connection), 0 });
    all->messages += connection->messages;
    if (connection->conversation.sasl.last_raw.frame != 0) /* analyzers see no SASL token without a Kafka header */
        all->messages += connection->conversation.sasl.tokens;
    all->legacy_messages += connection->conversation.framing == KAFKA_FRAMING_LEGACY ? connection->messages : 0;
    if (connection->opened.frame != 0 && !connection->is_established && connection->messages == 0)
        all->failed++;
    else
        all->endpoints += kafka_table_add(&endpoints, (kafka_key){ .first = connection->broker });
}

kafka_totals
kafka_capture_totals(void)
{
    return *(const kafka_totals *)kafka_table_get(&totals, (kafka_key){ 0 });
}

bool
kafka_has_missed(bool (*test)(const kafka_client *client, const kafka_broker *broker))
{
    for (const bool *entry = kafka_table_first(&missed); entry; entry = kafka_table_next(entry)) {
        if (test(kafka_key_of(entry)->first, kafka_key_of(entry)->second))
            return true;
    }
    return false;
}

void
kafka_count_other_frame(const packet_info *pinfo, const kafka_tcp_segment *segment)
{
    if (!kafka_statistic_needs(KAFKA_NEEDS_FINDINGS))
        return;

    bool is_cut = segment ? segment->captured < MIN(segment->length, MIN_PAYLOAD)
                          : pinfo->ptype != PT_UDP && pinfo->fd->cap_len < MIN(pinfo->fd->pkt_len, MAX_HEADERS);
    if (is_cut)
        ((kafka_totals *)kafka_table_get(&totals, (kafka_key){ 0 }))->cut_frames++;
    if (!segment && pinfo->ptype == PT_NONE && proto_is_frame_protocol(pinfo->layers, "kafka"))
        ((kafka_totals *)kafka_table_get(&totals, (kafka_key){ 0 }))->log_frames++;
    if (segment && kafka_plugin_is_chosen())
        *(uint64_t *)kafka_table_get(&other_ports, (kafka_key){ .number = MIN(pinfo->srcport, pinfo->destport) }) +=
            !(segment->flags & TH_SYN);
}

uint32_t
kafka_busiest_other_port(void)
{
    const uint64_t *busiest = kafka_table_first(&other_ports);

    for (const uint64_t *count = busiest; count; count = kafka_table_next(count))
        if (*count > *busiest)
            busiest = count;
    /* SYNs alone may be those of Kafka's connections, on their way to a sidecar. */
    return busiest && (*busiest > 0 || !kafka_has_connections()) ? (uint32_t)kafka_key_of(busiest)->number : 0;
}
