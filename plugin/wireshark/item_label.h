/* item_label.h
 * Gives an item a label that is already written
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_ITEM_LABEL_H
#define KAFKA_WIRESHARK_ITEM_LABEL_H

#include <epan/packet.h>
#include <string.h>

#include "compat.h"

/**
 * proto_item_set_text() without a format. Wireshark 4.0 stores a label as it is, so one that fits is copied, which
 * costs a fraction of printf. Later versions escape labels.
 */
static inline void
kafka_set_label(proto_item *item, const char *text)
{
#if KAFKA_WIRESHARK < 402
    field_info *field = item && PTREE_DATA(item)->visible ? PITEM_FINFO(item) : NULL;
    size_t length = strlen(text);

    if (field && !proto_item_is_hidden(item) && length < ITEM_LABEL_LENGTH) {
        if (!field->rep)
            field->rep = wmem_new(PNODE_POOL(item), item_label_t);
        memcpy(field->rep->representation, text, length + 1);
        return;
    }
#endif
    proto_item_set_text(item, "%s", text);
}

#endif
