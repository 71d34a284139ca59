/* share_deliveries.h
 * Holds the line of a record that a share consumer has acquired until the capture shows what became of it (KIP-932)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_SHARE_DELIVERIES_H
#define KAFKA_STATISTICS_SHARE_DELIVERIES_H

#include "held_lines.h"
#include "summary/message_summary.h"

typedef struct kafka_deliveries kafka_deliveries;

/** The result lasts as long as the program, and prints to `lines`. For a live capture, it starts to listen to TCP. */
kafka_deliveries *kafka_new_deliveries(kafka_held_lines *lines, bool is_live);

/** Takes each message of ShareFetch and ShareAcknowledge, whether it is selected or not, before its records. */
void kafka_follow_deliveries(kafka_deliveries *all, wmem_allocator_t *pool, const kafka_message_summary *message);

/** Prints or holds the records of a partition in the response that kafka_follow_deliveries() has just taken. */
void kafka_add_deliveries(kafka_deliveries *all, const packet_info *pinfo, const kafka_message_summary *response,
                          const kafka_partition_row *row);

/** At the end of the capture: prints all that is held, and forgets its messages. */
void kafka_finish_deliveries(kafka_deliveries *all);

#endif
