/* namesakes.h
 * Lets statistics see the items of all fields that share a filter name
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_NAMESAKES_H
#define KAFKA_WIRESHARK_NAMESAKES_H

#include <epan/packet.h>

/*
 * Many fields share a filter name, such as kafka.topic_name, and each has its own label. Filters and scripts find them
 * all, but io,stat and I/O Graphs read only the one that was registered last, and columns sort the values by field.
 * If the name is referenced, an item is therefore added as that last field:
 *
 *     item = proto_tree_add_int(tree, kafka_counted_field(hf), ...);
 *     kafka_restore_field(item, hf);
 */

/** This is the slow part of kafka_counted_field(). */
int kafka_find_counted_field(const header_field_info *field);

/** Returns the field as which an item of `hf` must be added. */
static inline int
kafka_counted_field(int hf)
{
    const header_field_info *field = proto_registrar_get_nth((unsigned)hf);

    if (!field->same_name_next || field->ref_type == HF_REF_TYPE_NONE)
        return hf;
    return kafka_find_counted_field(field);
}

/** Gives a new visible item its own field back, and with it the label. Wireshark has already indexed the item. */
static inline void
kafka_restore_field(proto_item *item, int hf)
{
    if (item && PTREE_DATA(item)->visible && PITEM_FINFO(item)->hfinfo->id != hf)
        PITEM_FINFO(item)->hfinfo = proto_registrar_get_nth((unsigned)hf);
}

#endif
