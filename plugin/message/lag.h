/* lag.h
 * The field kafka.lag
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_LAG_H
#define KAFKA_MESSAGE_LAG_H

#include "summary/builder.h"

/** Adds the lag of the current partition of a credible Fetch response, if any, at the byte offset of its records. */
void kafka_show_lag(const kafka_reader *r, proto_tree *tree, kafka_summary_builder *builder, uint32_t at);

extern int hf_kafka_records_total;

/** Adds the lag and the records of all partitions as hidden items, if there are any. `tree` may be NULL. */
void kafka_show_totals(proto_tree *tree, tvbuff_t *tvb, const kafka_message_summary *message);

/** Registers the fields. */
void kafka_register_lag(void);

#endif
