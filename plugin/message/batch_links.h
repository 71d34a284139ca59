/* batch_links.h
 * Links between produced and fetched batches, and to the end of their transaction
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_BATCH_LINKS_H
#define KAFKA_MESSAGE_BATCH_LINKS_H

#include "context.h"

/** To be called before the body is read. Does nothing in a single pass that shows none of the results. */
void kafka_begin_batch_links(kafka_dissection *m, const kafka_api *api);

/** To be called with the complete summary. */
void kafka_end_batch_links(const kafka_dissection *m);

/** Registers the fields. */
void kafka_register_batch_links(void);

#endif
