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

/** Can anybody see or use a hidden item of the field? For a protocol: of any of its fields. `tree` may be NULL. */
static inline bool
kafka_wants_hidden_field(const proto_tree *tree, const header_field_info *field)
{
    return tree && ((PTREE_DATA(tree)->visible && !kafka_prints_text) || field->ref_type != HF_REF_TYPE_NONE);
}

/** Asks that by the field's ID. */
static inline bool
kafka_wants_hidden(const proto_tree *tree, int hf)
{
    return tree && kafka_wants_hidden_field(tree, proto_registrar_get_nth((unsigned)hf));
}

#endif
