/* wrapped_labels.h
 * Spreads a text over several items, because the details pane does not wrap labels
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_WRAPPED_LABELS_H
#define KAFKA_MESSAGE_WRAPPED_LABELS_H

#include "summary/message_summary.h"
#include "types/item_label.h"

#define KAFKA_WRAPPED_LENGTH 76 /* directly below a layer, this fits half of a window of 1366 pixels */

/** Takes the text of the next item from `*rest`. */
static inline const char *
kafka_take_wrapped_line(wmem_allocator_t *pool, const char **rest)
{
    return kafka_span_text(pool, kafka_take_line(rest, KAFKA_WRAPPED_LENGTH));
}

/** Labels the item of a line other than the first. */
static inline void
kafka_label_continuation(wmem_allocator_t *pool, proto_item *item, const char *line)
{
    kafka_set_label(item, wmem_strconcat(pool, "    ", line, NULL));
}

#endif
