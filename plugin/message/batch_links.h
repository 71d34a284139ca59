/* batch_links.h
 * Links between produced and fetched batches, and to the end of their transaction
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_BATCH_LINKS_H
#define KAFKA_MESSAGE_BATCH_LINKS_H

#include "context.h"

/** Does the message end a transaction, or add partitions to one? */
bool kafka_delimits_transaction(const kafka_dissection *m);

/** Can anybody see or use a link in this tree, which may be NULL? */
bool kafka_batch_links_are_referenced(const proto_tree *tree);

/** To be called before the body is read. */
void kafka_begin_batch_links(kafka_dissection *m);

/** To be called with the complete summary. */
void kafka_end_batch_links(const kafka_dissection *m);

/** Registers the fields. */
void kafka_register_batch_links(void);

#endif
