/* left_connections.h
 * The connections that have Kafka requests, but were left to the dissector of their port
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OPENING_LEFT_CONNECTIONS_H
#define KAFKA_OPENING_LEFT_CONNECTIONS_H

#include "record.h"

/** First pass: records that the packet has a Kafka request. Clearing `is_left` withdraws that. */
void kafka_leave_connection(kafka_opening *opening, const packet_info *pinfo);

/** Returns the next such connection in the order of their frames: the first after NULL, and NULL after the last. */
const kafka_opening *kafka_next_left_connection(const kafka_opening *previous);

/** To be called when a capture is closed. */
void kafka_forget_left_connections(void);

#endif
