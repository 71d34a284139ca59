/* quorum.c
 * The epochs and leaders of the KRaft quorum (KIP-595)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "replication.h"

#include "messages.h"

static kafka_table quorums = KAFKA_TABLE_OF(kafka_quorum, "clusters", .lifetime = KAFKA_LASTING);

kafka_quorum *
kafka_quorum_of(const kafka_connection *connection)
{
    return kafka_table_get(&quorums, (kafka_key){ .first = kafka_cluster_at(connection) });
}

bool
kafka_is_of_quorum(const kafka_message_summary *message)
{
    int16_t api = message->exchange->api_key;

    if (api == KAFKA_API_FETCH)
        return message->topics && kafka_spans_equal(message->topics->name, kafka_span_from("__cluster_metadata"));
    return api == KAFKA_API_BEGIN_QUORUM_EPOCH || api == KAFKA_API_END_QUORUM_EPOCH;
}

void
kafka_update_quorum(const kafka_connection *connection, const kafka_message_summary *message)
{
    const kafka_partition_row *row = message->partitions;
    kafka_quorum *quorum = kafka_quorum_of(connection);
    int16_t api = message->exchange->api_key;

    quorum->has_voters |= api != KAFKA_API_FETCH;
    if (!row || message->is_partial)
        return;
    if (api == KAFKA_API_END_QUORUM_EPOCH && message->is_request)
        quorum->resigned_epoch = MAX(quorum->resigned_epoch, row->leader_epoch);

    int32_t leader = (int32_t)kafka_number_in(message, KAFKA_QUORUM_LEADER_ID, row->leader);
    if (leader < 0 || row->leader_epoch <= quorum->epoch)
        return;
    quorum->elections += quorum->epoch > 0;
    quorum->follows_resignation = quorum->resigned_epoch >= quorum->epoch;
    quorum->former_leader = quorum->leader;
    quorum->leader = leader;
    quorum->epoch = row->leader_epoch;
}
