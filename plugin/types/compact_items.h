/* compact_items.h
 * What the compact tree takes the items of a message for, and how it writes them on a shared line
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_COMPACT_ITEMS_H
#define KAFKA_TYPES_COMPACT_ITEMS_H

#include <epan/packet.h>

#include "line.h"
#include "wireshark/compat.h"

#define LONGEST_JOINED 110 /* bytes of a line of adjacent numbers */

typedef enum {
    UNCLASSIFIED,
    FOREIGN, /* of another dissector, a record's schema or an expert info: not entered */
    FRAMING,
    NUMBER,
    TEXT,
    ARRAY,
    STRUCT,
    OTHER /* needs a line of its own, as bytes and links do */
} field_kind;

/** Use kind_of(), which has a cache. */
field_kind kafka_classify_field(const header_field_info *field);

static inline field_kind
kind_of(proto_node *node)
{
    static uint8_t kinds[1 << 12]; /* a cache by field ID */
    static int ids[array_length(kinds)];
    const header_field_info *field = node->finfo->hfinfo;
    unsigned slot = (unsigned)field->id % array_length(kinds);

    if (G_UNLIKELY(ids[slot] != field->id || kinds[slot] == UNCLASSIFIED)) {
        ids[slot] = field->id;
        kinds[slot] = (uint8_t)kafka_classify_field(field);
    }
    return (field_kind)kinds[slot];
}

/* `node` or the first visible item after it; NULL if there is none. */
static inline proto_node *
visible_from(proto_node *node)
{
    while (node && proto_item_is_hidden(node))
        node = node->next;
    return node;
}

/** Labels a field that keeps its own line, so that Wireshark need not format it for printing. */
void kafka_label_field(proto_node *node);

/** Appends an item's label, or only its value. A field of bits loses their pattern. */
void kafka_append_label(kafka_line *line, proto_node *node, bool has_name);

/** Appends a field to a list, in the brackets of a computed one if the line does not have them. */
void kafka_append_member(kafka_line *line, proto_node *node, bool has_name, proto_node *owner);

/** Is it a null or empty string, or the error code NONE? */
bool kafka_says_nothing(proto_node *node);

/**
 * Lists the fields from `first` to before `end` until the line is longer than `longest`. UUIDs are long, so they come
 * after the others, and fields that say nothing come last.
 */
void kafka_append_fields(kafka_line *line, proto_node *first, const proto_node *end, proto_node *owner, size_t longest);

/** The field with which kafka_append_fields() begins. */
proto_node *kafka_first_listed(proto_node *first, const proto_node *end);

#endif
