/* referenced.h
 * Does a filter, a column or -T fields refer to a field?
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_REFERENCED_H
#define KAFKA_WIRESHARK_REFERENCED_H

#include <epan/packet.h>

#include "builtin.h"
#include "compat.h"
#include "output.h"

/*
 * Nothing marks the fields that `tshark -T json`, pdml or ek writes as referenced, and not always those of -T fields.
 * Only the tree is visible: any field may be meant, unless output.h knows that the tree is printed as text.
 */

/** Does a filter, a column or -T fields refer to the field, or could it? False if `tree` is NULL. */
static inline bool
kafka_is_referenced(const proto_tree *tree, int hf)
{
    return tree && (PTREE_DATA(tree)->visible || proto_registrar_get_nth((unsigned)hf)->ref_type != HF_REF_TYPE_NONE);
}

/** Asked for an item that is added only if its field is referenced. */
static inline bool
kafka_wants_for_filters(const header_field_info *field)
{
    if (field->ref_type == HF_REF_TYPE_NONE)
        return false;
    kafka_items_for_filters++;
    return true;
}

/** Is an item wanted that a visible tree omits from `omission` on? `tree` may be NULL. */
static inline bool
kafka_wants_item(const proto_tree *tree, int hf, kafka_item_omission omission)
{
    return tree && ((PTREE_DATA(tree)->visible && kafka_omitted_items < omission) ||
                    kafka_wants_for_filters(proto_registrar_get_nth((unsigned)hf)));
}

/** Asks that for an item that gives way in the records of a large packet. */
static inline bool
kafka_wants_detail(const proto_tree *tree, int hf)
{
    return kafka_wants_item(tree, hf, KAFKA_OMITS_DETAILS);
}

/** Can anybody see or use a hidden item of the field? For a protocol: of any of its fields. `tree` may be NULL. */
static inline bool
kafka_wants_hidden_field(const proto_tree *tree, const header_field_info *field)
{
    return tree && ((PTREE_DATA(tree)->visible && !kafka_omitted_items) || kafka_wants_for_filters(field));
}

/** Asks that by the field's ID. */
static inline bool
kafka_wants_hidden(const proto_tree *tree, int hf)
{
    return kafka_wants_item(tree, hf, KAFKA_OMITS_HIDDEN);
}

#endif
