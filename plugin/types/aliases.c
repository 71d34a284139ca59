/* aliases.c
 * Values under other names than their own: those that hold across messages, and those of the built-in dissector
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "aliases.h"

#include "ascii.h"
#include "labels.h"
#include "role_fields.h"
#include "wireshark/compat.h"
#include "wireshark/referenced.h"
#include "wireshark/registrar.h"

static void
add_hidden(proto_tree *tree, const header_field_info *field, tvbuff_t *tvb, const kafka_value *value)
{
    int hf = field->id, start = (int)value->offset, length = MAX(value->length, 0);
    proto_item *item = NULL;

    switch (field->type) {
    case FT_INT8: case FT_INT16: case FT_INT32:
        item = proto_tree_add_int(tree, hf, tvb, start, length, (int32_t)value->number);
        break;
    case FT_UINT8: case FT_UINT16: case FT_UINT32:
        /* A field of the built-in's may have a mask, which the tree applies again. */
        item = proto_tree_add_uint(tree, hf, tvb, start, length,
                                   (uint32_t)value->number << (field->bitmask ? hfinfo_bitshift(field) : 0));
        break;
    case FT_INT64:
        item = proto_tree_add_int64(tree, hf, tvb, start, length, value->number);
        break;
    case FT_UINT64:
        item = proto_tree_add_uint64(tree, hf, tvb, start, length, (uint64_t)value->number);
        break;
    case FT_BOOLEAN:
        item = proto_tree_add_boolean(tree, hf, tvb, start, length, value->number != 0);
        break;
    case FT_ABSOLUTE_TIME: {
        nstime_t when = kafka_time_of(value->number);
        item = proto_tree_add_time(tree, hf, tvb, start, length, &when);
        break;
    }
    case FT_STRING:
        item = proto_tree_add_string(tree, hf, tvb, start, length,
                                     kafka_text_at(PTREE_DATA(tree)->pinfo->pool, tvb, value->offset, length));
        break;
    case FT_BYTES: case FT_GUID: case FT_DOUBLE:
        item = proto_tree_add_item(tree, hf, tvb, start, length, ENC_BIG_ENDIAN);
        break;
    default:
        DISSECTOR_ASSERT_NOT_REACHED();
    }
    proto_item_set_hidden(item);
}

void
kafka_alias(proto_tree *tree, int hf, tvbuff_t *tvb, const kafka_value *value)
{
    if (kafka_wants_hidden(tree, hf))
        add_hidden(tree, proto_registrar_get_nth((unsigned)hf), tvb, value);
}

/* The item itself has the alias as its filter name, or another item is added. */
void
kafka_role_alias(proto_tree *tree, kafka_role role, tvbuff_t *tvb, const kafka_value *value)
{
    const header_field_info *const *alias = kafka_fields_of_role(role);

    for (; *alias; alias++) {
        if (!kafka_wants_hidden_field(tree, *alias))
            continue;
        const field_info *shown = value->item ? PITEM_FINFO(value->item) : NULL;
        if (!shown || !kafka_have_same_name(shown->hfinfo, *alias))
            add_hidden(tree, *alias, tvb, value);
    }
}

void
kafka_path_alias(proto_tree *tree, const kafka_message *message, const kafka_struct *structure, tvbuff_t *tvb,
                 const kafka_value *value)
{
    for (unsigned i = 0; i < message->alias_count; i++) {
        const kafka_field_alias *row = &message->aliases[i];
        if (*row->hf == value->hf && row->structure == structure)
            kafka_alias(tree, *row->alias, tvb, value);
    }
}

void
kafka_share_role(int proto, kafka_role role)
{
    for (int *const *hf = kafka_role_aliases[role]; hf && *hf; hf++)
        kafka_share_field(proto, **hf);
}
