/* node_clients.h
 * The clients that are parts of a broker or controller
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CORE_NODE_CLIENTS_H
#define KAFKA_DIAGNOSIS_CORE_NODE_CLIENTS_H

#include "cluster/connections.h"

/** A node ID on a host, as the sender of requests. It lasts as long as the capture. */
typedef struct {
    int32_t id;
    bool is_broker;            /* else it is only known to take part in the KRaft quorum */
    kafka_client *raft_client; /* NULL: none */
} kafka_sending_node;

/** If only a node sends such a request, changes the label of the client to the name of that node. */
void kafka_recognize_node(const kafka_connection *connection, const kafka_message_summary *request);

/** NULL if the client is not known to be part of a node. */
const kafka_sending_node *kafka_node_of_client(const kafka_client *client);

/** Is it the client with which a node takes part in the KRaft quorum? */
static inline bool
kafka_is_raft_client(const kafka_client *client)
{
    const kafka_sending_node *node = kafka_node_of_client(client);

    return node && node->raft_client == client;
}

/** Is the request that of a node, even if the ID of that node is not known? */
bool kafka_is_between_nodes(const kafka_connection *connection, const kafka_exchange *exchange);

/** "Broker" or "Node". */
const char *kafka_kind_of_node(const kafka_sending_node *node);

#endif
