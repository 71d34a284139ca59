/* flow_graph.h
 * The Flow Graph of Kafka messages, with a lane for each client and each broker
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_FLOW_GRAPH_H
#define KAFKA_STATISTICS_FLOW_GRAPH_H

/** Registers the flow type, which is also tshark's -z flow,kafka. */
void kafka_register_flow_graph(void);

#endif
