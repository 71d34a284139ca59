/* nodes.c
 * Nodes over time: updates liveness, partitions, followers and the quorum
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "nodes.h"

#include "forks.h"
#include "messages.h"

#define LEADER_ROLES KAFKA_TOPIC_NAME, KAFKA_TOPIC_ID, KAFKA_PARTITION, KAFKA_LEADER_ID, KAFKA_LEADER_EPOCH

const kafka_role *
kafka_node_roles(int16_t api_key)
{
    static const kafka_role metadata[] = { LEADER_ROLES, KAFKA_REPLICA_ID, KAFKA_ISR_ID, KAFKA_OFFLINE_REPLICA_ID,
                                           KAFKA_NO_ROLE };
    static const kafka_role records[] = { LEADER_ROLES, KAFKA_FETCHING_REPLICA_ID, KAFKA_RACK, KAFKA_NO_ROLE };
    static const kafka_role quorum[] = { LEADER_ROLES, KAFKA_QUORUM_LEADER_ID, KAFKA_NO_ROLE };
    static const kafka_role description[] = { LEADER_ROLES, KAFKA_QUORUM_LEADER_ID, KAFKA_VOTERS, KAFKA_REPLICA_ID,
                                              KAFKA_NO_ROLE };
    static const kafka_role removal[] = { KAFKA_CONTROLLER_ID, KAFKA_NO_ROLE };
    static const kafka_role software[] = { KAFKA_CLIENT_SOFTWARE_NAME, KAFKA_NO_ROLE };

    switch (api_key) {
    case KAFKA_API_API_VERSIONS:
        return software;
    case KAFKA_API_METADATA:
        return metadata;
    case KAFKA_API_PRODUCE:
    case KAFKA_API_FETCH:
        return records;
    case KAFKA_API_BEGIN_QUORUM_EPOCH:
    case KAFKA_API_END_QUORUM_EPOCH:
    case KAFKA_API_VOTE:
        return quorum;
    case KAFKA_API_DESCRIBE_QUORUM:
        return description;
    case KAFKA_API_REMOVE_RAFT_VOTER:
        return removal;
    default:
        return NULL;
    }
}

void
kafka_update_nodes(packet_info *pinfo, kafka_connection *connection, const kafka_message_summary *message,
                   const kafka_request *request)
{
    bool is_of_quorum = kafka_is_of_quorum(message);

    kafka_forget_changes();
    if (!message->is_request) {
        kafka_note_response(connection, message, is_of_quorum);
        kafka_look_for_fork(connection, message);
    }
    if (message->is_malformed)
        return;
    kafka_update_traits(connection, message, is_of_quorum);
    if (is_of_quorum || kafka_is_about_quorum(message))
        kafka_update_quorum(pinfo, connection, message);
    else
        kafka_update_partitions(connection, message, request);
    if (message->exchange->is_of_follower && !is_of_quorum)
        kafka_update_follower(connection, message);
}
