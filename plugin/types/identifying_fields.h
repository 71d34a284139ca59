/* identifying_fields.h
 * Chooses the field that a line with a summary stands for
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_IDENTIFYING_FIELDS_H
#define KAFKA_TYPES_IDENTIFYING_FIELDS_H

#include <epan/packet.h>

/** Notes that the summary of a struct shows the value of `item`, which may be NULL. */
void kafka_note_summarized(proto_item *item);

/** To be called at the end of each frame. */
void kafka_forget_summarized(void);

/** Returns a field whose value the summary of the struct `node` shows, or NULL if it shows none or only counts. */
proto_node *kafka_identifying_field(proto_node *node);

#endif
