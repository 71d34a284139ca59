/* number_items.h
 * Adds numbers, strings and times, with their labels if the tree is printed as text
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_NUMBER_ITEMS_H
#define KAFKA_TYPES_NUMBER_ITEMS_H

#include <epan/packet.h>

#include "time_text.h"
#include "wireshark/namesakes.h"
#include "wireshark/output.h"

/*
 * Wireshark writes a label when it prints the item, with printf and a byte at a time. If the label is certain to be
 * printed, these functions write the same text at once. They leave all but the plain forms to Wireshark.
 */

/** Gives a new item of an integer its label. To be called only if kafka_prints_text is set. */
void kafka_label_number(proto_item *item, int64_t number);

static inline proto_item *
kafka_with_label(proto_item *item, int64_t number)
{
    if (kafka_prints_text)
        kafka_label_number(item, number);
    return item;
}

/** As proto_tree_add_int(). */
static inline proto_item *
kafka_add_int(proto_tree *tree, int hf, tvbuff_t *tvb, uint32_t start, uint32_t length, int32_t number)
{
    proto_item *item = proto_tree_add_int(tree, kafka_counted_field(hf), tvb, (int)start, (int)length, number);

    kafka_restore_field(item, hf);
    return kafka_with_label(item, number);
}

/** As proto_tree_add_uint(). */
static inline proto_item *
kafka_add_uint(proto_tree *tree, int hf, tvbuff_t *tvb, uint32_t start, uint32_t length, uint32_t number)
{
    return kafka_with_label(proto_tree_add_uint(tree, hf, tvb, (int)start, (int)length, number), number);
}

/** As proto_tree_add_int64(). */
static inline proto_item *
kafka_add_int64(proto_tree *tree, int hf, tvbuff_t *tvb, uint32_t start, uint32_t length, int64_t number)
{
    return kafka_with_label(proto_tree_add_int64(tree, hf, tvb, (int)start, (int)length, number), number);
}

/** As proto_tree_add_item(), for a big-endian value. */
static inline proto_item *
kafka_add_item(proto_tree *tree, int hf, tvbuff_t *tvb, uint32_t start, uint32_t length)
{
    proto_item *item = proto_tree_add_item(tree, kafka_counted_field(hf), tvb, (int)start, (int)length, ENC_BIG_ENDIAN);

    kafka_restore_field(item, hf);
    return item;
}

/** As proto_tree_add_string(). */
proto_item *kafka_add_string(proto_tree *tree, int hf, tvbuff_t *tvb, uint32_t start, uint32_t length,
                             const char *text);

/** Adds a time that has no bytes, to a field that is shown in UTC. `label` keeps that field's last label. */
proto_item *kafka_add_time(proto_tree *tree, int hf, tvbuff_t *tvb, uint32_t start, int64_t ms, kafka_time_text *label);

#endif
