/* lookup.h
 * Finds the connection of the cluster model that a packet belongs to
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_ANALYSIS_LOOKUP_H
#define KAFKA_ANALYSIS_LOOKUP_H

#include "cluster/connections.h"

/** Creates it if necessary. NULL if there are too many. */
kafka_connection *kafka_connection_of_message(packet_info *pinfo, const kafka_message_summary *message);

/**
 * The same for any TCP segment, if one of its ports may be a broker's: it is assigned to Kafka, is advertised, has
 * carried Kafka messages, or is customary (9092 to 9099, 19092 to 19099, 29092 to 29099). Otherwise NULL.
 */
kafka_connection *kafka_connection_of_segment(packet_info *pinfo, const kafka_tcp_segment *segment);

/** The port with the most segments among all other connections; 0 if there are none, or if no findings are listed. */
uint32_t kafka_busiest_other_port(void);

/** To be called before each capture. */
void kafka_reset_lookup(void);

#endif
