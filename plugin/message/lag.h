/* lag.h
 * The field kafka.lag
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_LAG_H
#define KAFKA_MESSAGE_LAG_H

#include "summary/message_summary.h"

/** Adds the lag of a partition in a Fetch response, if it has one, at the byte offset of its records. */
void kafka_show_lag(const kafka_reader *r, proto_tree *tree, const kafka_partition_row *row, uint32_t at);

/** Adds the sum over the partitions as a hidden item, if any has a lag. `tree` may be NULL. */
void kafka_show_total_lag(proto_tree *tree, tvbuff_t *tvb, const kafka_message_summary *message);

/** Registers the fields. */
void kafka_register_lag(void);

#endif
