/* item_label.h
 * Sets and reads the labels of items
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_ITEM_LABEL_H
#define KAFKA_TYPES_ITEM_LABEL_H

#include <epan/packet.h>
#include <string.h>
#include <wsutil/utf8_entities.h>

#include "ascii.h"
#include "wireshark/internals.h"
#include "wireshark/output.h"

/** Stores the label of an item of a visible tree as it is. `length` is less than ITEM_LABEL_LENGTH. */
static inline void
kafka_copy_label(proto_item *item, const char *text, size_t length)
{
    field_info *field = PITEM_FINFO(item);

    if (!KAFKA_USES_INTERNALS) {
        proto_item_set_text(item, "%s", text);
        return;
    }
    if (!field->rep)
        field->rep = wmem_new(PNODE_POOL(item), item_label_t);
#if KAFKA_WIRESHARK >= 406
    field->rep->value_pos = field->rep->value_len = 0;
#endif
    memcpy(field->rep->representation, text, length + 1);
}

/** Has the text only printable ASCII characters, and the ellipses of shortened values? */
static inline bool
kafka_needs_no_escapes(const char *text, size_t length)
{
    const char *end = text + length;

    for (const char *dots; !kafka_is_printable(text, (size_t)(end - text));) {
        dots = strstr(text, UTF8_HORIZONTAL_ELLIPSIS);
        if (!dots || !kafka_is_printable(text, (size_t)(dots - text)))
            return false;
        text = dots + strlen(UTF8_HORIZONTAL_ELLIPSIS);
    }
    return true;
}

/**
 * proto_item_set_text() without a format. A label that fits is copied, which costs a fraction of printf, if Wireshark
 * would store it as it is. Version 4.0 always does. Later ones escape all but printable characters, and 4.6 also notes
 * where the value begins, which does not matter if the tree is only printed. The records of a large packet do without
 * that too, because the escaped copy would double the memory of their labels.
 */
static inline void
kafka_set_label(proto_item *item, const char *text)
{
    size_t length = KAFKA_WIRESHARK < 402 || kafka_omitted_items ? strlen(text) : SIZE_MAX;

    if (item && PTREE_DATA(item)->visible && PITEM_FINFO(item) && !proto_item_is_hidden(item) &&
        length < ITEM_LABEL_LENGTH && (KAFKA_WIRESHARK < 402 || kafka_needs_no_escapes(text, length)))
        kafka_copy_label(item, text, length);
    else
        proto_item_set_text(item, "%s", text);
}

/** Copies the label of an item of a visible tree. `label` has room for ITEM_LABEL_LENGTH bytes. */
static inline void
kafka_get_label(const proto_item *item, char *label)
{
    if (PITEM_FINFO(item)->rep)
        g_strlcpy(label, PITEM_FINFO(item)->rep->representation, ITEM_LABEL_LENGTH);
    else
        kafka_fill_label(PITEM_FINFO(item), label);
}

/**
 * Splits a label of the form "NAME: VALUE" in place. Returns the name, without the pattern of a field of bits and
 * without Wireshark's mark of a truncated label. `value` becomes NULL if there is none.
 */
static inline const char *
kafka_split_label(char *label, bool has_bits, const char **value)
{
    char *pattern = has_bits ? strstr(label, " = ") : NULL, *name = pattern ? pattern + strlen(" = ") : label;
    char *colon = strstr(name, ": ");

    *value = colon ? colon + strlen(": ") : NULL;
    if (colon)
        *colon = '\0';
    if (*name == ' ' && strchr(name, ']')) /* the mark is in front of a label that was set as a whole */
        name = strchr(name, ']') + 1;
    if (strstr(name, " ["))
        *strstr(name, " [") = '\0';
    return name;
}

#endif
