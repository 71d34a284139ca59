/* wire_view.c
 * Records the wire types of a message's items while it is dissected
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "wire_view.h"

#include "fields.h"
#include "item_label.h"
#include "wireshark/item_limit.h"

kafka_pref_bool kafka_has_wire_tree;
kafka_wire_view *kafka_current_wire_view;

static uint32_t first_requested = UINT32_MAX, last_requested;

void
kafka_request_wire_views(uint32_t first_frame, uint32_t last_frame)
{
    first_requested = MIN(first_requested, first_frame);
    last_requested = MAX(last_requested, last_frame);
}

/* An exception may keep a message from ending its view. */
static kafka_pool_result
forget_view(wmem_allocator_t *pool _U_, wmem_cb_event_t event _U_, void *data _U_)
{
    kafka_current_wire_view = NULL;
    return false;
}

void
kafka_begin_wire_view(tvbuff_t *tvb, proto_tree *tree, uint32_t frame)
{
    bool is_requested = frame >= first_requested && frame <= last_requested;

    kafka_current_wire_view = NULL;
    if (!tree || !(is_requested || (kafka_has_wire_tree && PTREE_DATA(tree)->visible)) || kafka_tree_is_full(tree))
        return;

    kafka_wire_view *view = wmem_new(PNODE_POOL(tree), kafka_wire_view);
    *view = (kafka_wire_view){ .tvb = tvb,
                               .omissions = kafka_copy_omissions(PNODE_POOL(tree), tvb),
                               .types = wmem_map_new(PNODE_POOL(tree), g_direct_hash, g_direct_equal),
                               .labels = wmem_map_new(PNODE_POOL(tree), g_direct_hash, g_direct_equal),
                               .frame_tree = tree,
                               .is_requested = is_requested,
                               .was_visible = PTREE_DATA(tree)->visible };
    wmem_register_callback(PNODE_POOL(tree), forget_view, NULL);
    proto_tree_set_visible(tree, true);
    kafka_current_wire_view = view;
}

bool
kafka_end_wire_view(proto_tree *tree)
{
    kafka_wire_view *view = kafka_current_wire_view;

    kafka_current_wire_view = NULL;
    view->tree = tree;
    proto_tree_set_visible(view->frame_tree, view->was_visible);
    return !view->is_requested;
}

void
kafka_set_wire_type(const proto_item *item, kafka_wire_type type)
{
    kafka_wire_view *view = kafka_current_wire_view;

    if (item && PTREE_DATA(item) == PTREE_DATA(view->frame_tree)) /* the items of a private tree end earlier */
        wmem_map_insert(view->types, item, wmem_memdup(PNODE_POOL(item), &type, sizeof type));
}

void
kafka_keep_wire_row(const proto_item *item)
{
    kafka_wire_view *view = kafka_current_wire_view;
    char label[ITEM_LABEL_LENGTH];

    if (!view || !item || PTREE_DATA(item) != PTREE_DATA(view->frame_tree))
        return;
    kafka_get_label(item, label);
    wmem_map_insert(view->labels, item, wmem_strdup(PNODE_POOL(item), label));
}

const char *
kafka_wire_type_of_field(int hf)
{
    if (hf == hf_kafka_tagged_fields || hf == hf_kafka_tagged_fields_count || hf == hf_kafka_tag ||
        hf == hf_kafka_tag_size || hf == hf_kafka_compact_length || hf == hf_kafka_compact_string_length)
        return "uvarint";
    switch (proto_registrar_get_ftype(hf)) {
    case FT_BOOLEAN:
        return "bool";
    case FT_INT8:
        return "int8";
    case FT_INT16:
        return "int16";
    case FT_UINT16:
        return "uint16";
    case FT_INT32:
        return "int32";
    case FT_UINT32:
        return "uint32";
    case FT_INT64:
        return "int64";
    case FT_DOUBLE:
        return "float64";
    case FT_GUID:
        return "uuid";
    case FT_STRING:
        return "string";
    case FT_BYTES:
        return "bytes";
    default:
        return NULL;
    }
}

const char *
kafka_wire_type_of_length(length_kind kind)
{
    static const char *const names[] = {
        [LENGTH_INT16] = "int16", [LENGTH_INT32] = "int32", [LENGTH_VARINT] = "varint", [LENGTH_COMPACT] = "uvarint"
    };

    return names[kind];
}
