/* nodes.h
 * Nodes over time: updates liveness, partitions, followers and the quorum
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_NODES_H
#define KAFKA_DIAGNOSIS_MODEL_NODES_H

#include "replication.h"
#include "liveness.h"
#include "partitions.h"
#include "traits.h"

/** The roles that this part of the model reads in an API, up to KAFKA_NO_ROLE; NULL: none. */
const kafka_role *kafka_node_roles(int16_t api_key);

/** Applies a message, after kafka_update_brokers(). `request` is NULL if it is unknown. */
void kafka_update_nodes(packet_info *pinfo, kafka_connection *connection, const kafka_message_summary *message,
                        const kafka_request *request);

#endif
