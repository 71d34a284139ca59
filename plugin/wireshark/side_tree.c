/* side_tree.c
 * Gives filters, columns and -T fields the fields of what a tree has no room to show
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "side_tree.h"

#include <epan/exceptions.h>

#include "compat.h"
#include "output.h"
#include "passes.h"
#include "private_tree.h"

typedef struct {
    dissector_handle_t handle;
    tvbuff_t *tvb;
    const char *data;
    kafka_private_packet packet;
} call;

static GQueue spare_pools = G_QUEUE_INIT; /* A new pool takes a block of 2 MiB, which is too slow for each value. */

static wmem_allocator_t *
borrow_pool(void)
{
    return spare_pools.length > 0 ? g_queue_pop_head(&spare_pools) : wmem_allocator_new(WMEM_ALLOCATOR_BLOCK_FAST);
}

static void
return_pool(wmem_allocator_t *pool)
{
    wmem_free_all(pool);
    g_queue_push_head(&spare_pools, pool);
}

/* The window dissects the selected frame without its filter, whose fields may nevertheless still be marked. */
bool
kafka_has_field_readers(proto_tree *tree)
{
    if (!PTREE_DATA(tree)->visible)
        return true;
    kafka_mark_printed_fields(tree);
    return kafka_is_tshark() || PTREE_DATA(tree)->pinfo->cinfo;
}

static proto_item *
add_copy(proto_tree *tree, field_info *field, tvbuff_t *tvb, int start, int length)
{
    const header_field_info *info = field->hfinfo;
    const char *label = field->rep ? field->rep->representation : info->name;
    fvalue_t *value = KAFKA_VALUE_OF(field);
    int hf = info->id, shift = info->bitmask ? hfinfo_bitshift(info) : 0; /* Wireshark applies the mask again */

    /* clang-format off */
    switch (info->type) {
    case FT_STRING: case FT_STRINGZ: case FT_STRINGZPAD: case FT_STRINGZTRUNC:
        return proto_tree_add_string(tree, hf, tvb, start, length, fvalue_get_string(value));
    case FT_CHAR: case FT_UINT8: case FT_UINT16: case FT_UINT24: case FT_UINT32: case FT_FRAMENUM:
        return proto_tree_add_uint(tree, hf, tvb, start, length, fvalue_get_uinteger(value) << shift);
    case FT_INT8: case FT_INT16: case FT_INT24: case FT_INT32:
        return proto_tree_add_int(tree, hf, tvb, start, length,
                                  (int32_t)((uint32_t)fvalue_get_sinteger(value) << shift));
    case FT_UINT40: case FT_UINT48: case FT_UINT56: case FT_UINT64:
        return proto_tree_add_uint64(tree, hf, tvb, start, length, fvalue_get_uinteger64(value) << shift);
    case FT_INT40: case FT_INT48: case FT_INT56: case FT_INT64:
        return proto_tree_add_int64(tree, hf, tvb, start, length,
                                    (int64_t)((uint64_t)fvalue_get_sinteger64(value) << shift));
    case FT_BOOLEAN:
        return proto_tree_add_boolean(tree, hf, tvb, start, length, (uint32_t)(fvalue_get_uinteger64(value) << shift));
    case FT_FLOAT:
        return proto_tree_add_float(tree, hf, tvb, start, length, (float)fvalue_get_floating(value));
    case FT_DOUBLE:
        return proto_tree_add_double(tree, hf, tvb, start, length, fvalue_get_floating(value));
    case FT_ABSOLUTE_TIME: case FT_RELATIVE_TIME:
        return proto_tree_add_time(tree, hf, tvb, start, length, fvalue_get_time(value));
    case FT_GUID:
        return proto_tree_add_guid(tree, hf, tvb, start, length, fvalue_get_guid(value));
    case FT_BYTES:
        return proto_tree_add_bytes_with_length(tree, hf, tvb, start, length, KAFKA_BYTES_OF(value),
                                                (int)KAFKA_LENGTH_OF(value));
    case FT_NONE:
        return proto_tree_add_none_format(tree, hf, tvb, start, length, "%s", label);
    case FT_PROTOCOL:
        return proto_tree_add_protocol_format(tree, hf, tvb, start, length, "%s", label);
    default: /* addresses and other rare types are read again */
        return length == 0 ? NULL : proto_tree_add_item(tree, hf, tvb, start, length,
                                                        field->flags & FI_LITTLE_ENDIAN ? ENC_LITTLE_ENDIAN : 0);
    }
    /* clang-format on */
}

/* The buffers of another dissector are freed with the side tree, so its copies refer to `original` instead. */
static unsigned
copy_referenced(const epan_dissect_t *side, proto_tree *tree, tvbuff_t *original)
{
    const proto_node *top = side->tree->first_child;
    unsigned count = PTREE_DATA(tree)->count, copies = 0;

    for (const proto_node *item = top; (item = kafka_next_item(top, item)) != NULL;) {
        field_info *field = PITEM_FINFO(item);
        if (!field || field->hfinfo->ref_type < HF_REF_TYPE_DIRECT)
            continue;

        tvbuff_t *tvb = original ? original : field->ds_tvb;
        bool has_bytes = tvb && (!original || field->ds_tvb == side->tvb) && field->length >= 0 &&
                         tvb_bytes_exist(tvb, field->start, field->length);
        proto_item_set_hidden(add_copy(tree, field, tvb, has_bytes ? field->start : 0, has_bytes ? field->length : 0));
        PTREE_DATA(tree)->count = count;
        copies++;
    }
    return copies;
}

static unsigned
fill_and_copy(kafka_private_packet *packet, proto_tree *tree, tvbuff_t *original, kafka_tree_filler fill, void *context)
{
    volatile unsigned copies = 0;
    wmem_allocator_t *volatile pool = borrow_pool();

    kafka_begin_private_packet(packet, PTREE_DATA(tree)->pinfo, pool);
    packet->dissection.pi.num = PTREE_DATA(tree)->pinfo->num; /* or expert infos would add no items */

    /* Wireshark skips unreferenced items only below a real item, which must be hidden from version 4.4 on. */
    proto_tree *top = proto_tree_add_none_format(packet->dissection.tree, hf_text_only, NULL, 0, 0, "Side tree");
    proto_item_set_hidden(proto_item_add_subtree(top, 0));
    proto_tree_set_visible(top, false);
    TRY
    {
        fill(top, context);
    }
    FINALLY
    {
        copies = copy_referenced(&packet->dissection, tree, original);
        kafka_end_private_packet(packet);
        return_pool(pool);
    }
    ENDTRY;
    return copies;
}

unsigned
kafka_fill_side_tree(proto_tree *tree, kafka_tree_filler fill, void *context)
{
    kafka_private_packet packet;

    return fill_and_copy(&packet, tree, NULL, fill, context);
}

static void
call_dissector_of(proto_tree *tree, void *context)
{
    call *c = context;
    epan_dissect_t *side = &c->packet.dissection;
    unsigned length = tvb_captured_length(c->tvb);

    side->tvb = tvb_new_real_data(tvb_get_ptr(c->tvb, 0, (int)length), length, (int)length);
    call_dissector_only(c->handle, side->tvb, &side->pi, tree, (void *)c->data);
}

/*
 * Older dissectors allocate from wmem_packet_scope(), of which no part can be freed: JSON takes a hundred times its
 * length there. So that scope gets the content of another allocator for the time of the call.
 */
static void
swap_packet_scope(wmem_allocator_t *other _U_)
{
#if KAFKA_WIRESHARK < 406
    void *members[8]; /* of wmem_allocator_t, from its functions to its private data */

    memcpy(members, other, sizeof members);
    memcpy(other, wmem_packet_scope(), sizeof members);
    memcpy(wmem_packet_scope(), members, sizeof members);
#endif
}

unsigned
kafka_call_with_side_tree(dissector_handle_t handle, tvbuff_t *tvb, proto_tree *tree, const char *data)
{
    wmem_allocator_t *volatile scope = borrow_pool();
    call c = { .handle = handle, .tvb = tvb, .data = data };
    volatile unsigned copies = 0;

    swap_packet_scope(scope);
    TRY
    {
        copies = fill_and_copy(&c.packet, tree, tvb, call_dissector_of, &c);
    }
    FINALLY
    {
        swap_packet_scope(scope);
        return_pool(scope);
    }
    ENDTRY;
    return copies;
}
