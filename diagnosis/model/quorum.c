/* quorum.c
 * The epochs, leaders and voters of the KRaft quorum (KIP-595, KIP-853)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "replication.h"

#include "conversation/topic_ids.h"
#include "messages.h"

static kafka_table quorums = KAFKA_TABLE_OF(kafka_quorum, "clusters", .lifetime = KAFKA_LASTING);

kafka_quorum *
kafka_quorum_of(const kafka_connection *connection)
{
    return kafka_table_get(&quorums, (kafka_key){ .first = kafka_cluster_at(connection) });
}

const kafka_quorum *
kafka_first_quorum(void)
{
    return kafka_table_first(&quorums);
}

bool
kafka_is_of_quorum(const kafka_message_summary *message)
{
    int16_t api = message->exchange->api_key;

    if (api == KAFKA_API_FETCH)
        return message->topics && kafka_spans_equal(message->topics->name, kafka_span_from(KAFKA_METADATA_TOPIC));
    return api == KAFKA_API_BEGIN_QUORUM_EPOCH || api == KAFKA_API_END_QUORUM_EPOCH;
}

bool
kafka_is_about_quorum(const kafka_message_summary *message)
{
    int16_t api = message->exchange->api_key;

    return api == KAFKA_API_VOTE || api == KAFKA_API_DESCRIBE_QUORUM || api == KAFKA_API_ADD_RAFT_VOTER ||
           api == KAFKA_API_REMOVE_RAFT_VOTER;
}

const kafka_voters *
kafka_voters_of(const kafka_quorum *quorum)
{
    const kafka_metadata_log *log = &quorum->log;

    return kafka_is_up_to_date(log) && log->voters.count > 0 ? &log->voters : &quorum->described;
}

const kafka_broker_change *
kafka_broker_changes_in(const kafka_connection *connection, const kafka_message_summary *message)
{
    return !message->is_malformed && kafka_is_of_quorum(message) ? kafka_quorum_of(connection)->log.changes : NULL;
}

static void
apply_leader(kafka_quorum *quorum, int32_t leader, int32_t epoch, bool is_at_work)
{
    quorum->newest_epoch = MAX(quorum->newest_epoch, epoch);
    if (leader < 0 || epoch < quorum->epoch)
        return;
    if (is_at_work)
        quorum->confirmed = kafka_now;
    if (epoch == quorum->epoch)
        return;
    if (!is_at_work)
        quorum->confirmed = (kafka_moment){};
    quorum->announced = kafka_now;
    if (quorum->epoch > 0)
        quorum->elections++;
    quorum->follows_resignation = quorum->resigned_epoch >= quorum->epoch;
    quorum->follows_removal = quorum->removed_epoch >= quorum->epoch;
    quorum->is_seen_by_voter = quorum->voter_epoch >= quorum->epoch;
    quorum->former_leader = quorum->leader;
    quorum->leader = leader;
    quorum->epoch = epoch;
}

static void
apply_log(kafka_quorum *quorum, packet_info *pinfo, const kafka_message_summary *response)
{
    kafka_metadata_log *log = &quorum->log;

    kafka_read_metadata_log(log, pinfo, response);
    if (log->epoch == quorum->epoch && log->voters.count > 0 && !kafka_is_voter(&log->voters, quorum->leader))
        quorum->removed_epoch = quorum->epoch;
}

/* The row has the voters first, and then the observers. */
static void
apply_description(kafka_quorum *quorum, const kafka_message_summary *response)
{
    const kafka_partition_row *row = response->partitions;
    int64_t count = kafka_number_in(response, KAFKA_VOTERS, 0);

    if (row->leader_epoch != quorum->epoch || !row->replicas || count <= 0 || count > row->replicas->count)
        return;
    quorum->described = (kafka_voters){ 0 };
    for (int64_t i = 0; i < count; i++)
        kafka_add_voter(&quorum->described, row->replicas->ids[i]);
}

static void
apply_removal(kafka_quorum *quorum, const kafka_message_summary *message)
{
    uint32_t frame = message->exchange->request_frame;

    if (message->is_request) {
        quorum->removal.frame = frame;
        quorum->removal.voter = (int32_t)kafka_number_in(message, KAFKA_CONTROLLER_ID, KAFKA_ABSENT);
    } else if (frame != 0 && frame == quorum->removal.frame && quorum->removal.voter == quorum->leader &&
               !message->errors) {
        quorum->removed_epoch = quorum->epoch;
    }
}

/* A leader that has stood still resigns when it wakes up. The voters then answer that they have elected another one. */
static void
apply_resignation(kafka_quorum *quorum, const kafka_message_summary *message)
{
    const kafka_partition_row *row = message->partitions;
    int64_t leader = kafka_number_in(message, KAFKA_QUORUM_LEADER_ID, row->leader);
    bool names_successor = leader >= 0 && row->leader_epoch > quorum->resigned_epoch;

    if (message->is_request)
        quorum->resigned_epoch = MAX(quorum->resigned_epoch, row->leader_epoch);
    else if (!message->errors)
        quorum->handover_epoch = quorum->resigned_epoch;
    else if (names_successor)
        quorum->resigned_epoch = quorum->handover_epoch;
}

void
kafka_update_quorum(packet_info *pinfo, const kafka_connection *connection, const kafka_message_summary *message)
{
    const kafka_partition_row *row = message->partitions;
    kafka_quorum *quorum = kafka_quorum_of(connection);
    int16_t api = message->exchange->api_key;

    quorum->log.changes = NULL;
    if (message->is_partial)
        return;
    if (api == KAFKA_API_REMOVE_RAFT_VOTER)
        apply_removal(quorum, message);

    bool changes_voters = api == KAFKA_API_ADD_RAFT_VOTER || api == KAFKA_API_REMOVE_RAFT_VOTER;
    if (changes_voters && !message->is_request && !message->errors)
        quorum->described = (kafka_voters){ 0 };
    if (!row)
        return;
    if (api == KAFKA_API_VOTE) {
        quorum->voter_epoch = MAX(quorum->voter_epoch, quorum->epoch);
        return;
    }
    if (api == KAFKA_API_BEGIN_QUORUM_EPOCH || api == KAFKA_API_END_QUORUM_EPOCH)
        quorum->voter_epoch = MAX(quorum->voter_epoch, row->leader_epoch);
    if (api == KAFKA_API_END_QUORUM_EPOCH)
        apply_resignation(quorum, message);
    if (api == KAFKA_API_DESCRIBE_QUORUM && (message->is_request || message->errors))
        return;

    /* A voter's refusals name the last leader that it knows, even if that one has died long ago. */
    bool is_at_work = !message->errors && api != KAFKA_API_END_QUORUM_EPOCH;
    apply_leader(quorum, (int32_t)kafka_number_in(message, KAFKA_QUORUM_LEADER_ID, row->leader), row->leader_epoch,
                 is_at_work);
    if (api == KAFKA_API_DESCRIBE_QUORUM)
        apply_description(quorum, message);
    else if (api == KAFKA_API_FETCH && !message->is_request)
        apply_log(quorum, pinfo, message);
}
