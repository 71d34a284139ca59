/* subdissector.c
 * Calls other dissectors
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "subdissector.h"

#include <epan/exceptions.h>
#include <epan/prefs.h>
#include <epan/proto_data.h>

#include "builtin.h"
#include "compat.h"
#include "expert.h"
#include "item_limit.h"

#define LAYERS_KEPT   100 /* per packet; Wireshark's limit is 500, and a batch may have more records */
#define BYTES_OF_ITEM 2   /* some dissectors take a KiB of memory for each byte */
#define ROOM_KEY      UINT32_C(0xfffffffc) /* key of the packet data */

size_t
kafka_subdissector_limit(void)
{
    return (size_t)prefs.gui_max_tree_items * BYTES_OF_ITEM;
}

bool
kafka_take_subdissector_room(packet_info *pinfo, size_t length)
{
    size_t *room = (size_t *)p_get_proto_data(pinfo->pool, pinfo, proto_kafkashark, ROOM_KEY);

    if (!room) {
        room = wmem_new(pinfo->pool, size_t);
        *room = kafka_subdissector_limit();
        p_add_proto_data(pinfo->pool, pinfo, proto_kafkashark, ROOM_KEY, room);
    }
    if (length > *room)
        return false;
    *room -= length;
    return true;
}

/*
 * Protobuf adds the fields of a schema to the parent of an item. If Wireshark 4.4 skips that item in an invisible tree,
 * they end up after the whole message, and -T fields prints them out of order.
 */
static bool
needs_visible_tree(dissector_handle_t handle, proto_tree *tree)
{
    return KAFKA_WIRESHARK == 404 && g_strcmp0(dissector_handle_get_dissector_name(handle), "protobuf") == 0 &&
           proto_field_is_referenced(tree, dissector_handle_get_protocol_index(handle));
}

/* Leaves all but the tree as it was, also the layers of the packet, of which Wireshark allows 500. */
bool
kafka_call_handle(dissector_handle_t handle, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const char *data,
                  bool is_valid)
{
    uint16_t can_desegment = pinfo->can_desegment;
    int desegment_offset = pinfo->desegment_offset;
    uint32_t desegment_len = pinfo->desegment_len;
    bool writable = col_get_writable(pinfo->cinfo, -1);
    const char *proto = pinfo->current_proto;
    int callee = dissector_handle_get_protocol_index(handle);
    unsigned depth = p_get_proto_depth(pinfo, callee);
    unsigned layers = MAX(wmem_list_count(pinfo->layers), LAYERS_KEPT);
    volatile bool is_made_visible = needs_visible_tree(handle, tree) && !proto_tree_set_visible(tree, true);
    volatile int taken = 0;

    col_set_writable(pinfo->cinfo, -1, false);
    pinfo->can_desegment = 0;
    TRY {
        taken = call_dissector_only(handle, tvb, pinfo, tree, (void *)data);
    }
    CATCH_BOUNDS_AND_DISSECTOR_ERRORS {
        if (!is_valid || EXCEPT_CODE == DissectorError)
            kafka_show_exception(tvb, pinfo, tree, EXCEPT_CODE, GET_MESSAGE);
        p_set_proto_depth(pinfo, callee, depth); /* Otherwise, the levels that it has not left count for later calls. */
        taken = 1;
    }
    ENDTRY;
    if (is_made_visible)
        proto_tree_set_visible(tree, false);
    while (wmem_list_count(pinfo->layers) > layers)
        wmem_list_remove_frame(pinfo->layers, wmem_list_tail(pinfo->layers));
    pinfo->current_proto = proto;
    pinfo->can_desegment = can_desegment;
    pinfo->desegment_offset = desegment_offset;
    pinfo->desegment_len = desegment_len;
    col_set_writable(pinfo->cinfo, -1, writable);
    /* JSON and XML add an entry for each call, and all later lookups in the packet would have to pass it. */
    p_remove_proto_data(pinfo->pool, pinfo, callee, 0);
    return taken > 0;
}

void
kafka_show_data(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree)
{
    kafka_call_handle(find_dissector("data"), tvb, pinfo, tree, NULL, false);
}

bool
kafka_call_subdissector(const char *name, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const char *data)
{
    dissector_handle_t handle = find_dissector(name);

    if (handle && !kafka_take_subdissector_room(pinfo, tvb_captured_length(tvb))) {
        kafka_warn_once(KAFKA_MISSING_FIELDS, pinfo);
        kafka_add_expert_info(tree, pinfo, tvb, 0, 0, KAFKA_TOO_MANY_ITEMS, KAFKA_NOT_SHOWN, "contents");
        return false;
    }
    return handle && kafka_call_handle(handle, tvb, pinfo, tree, data, false);
}
