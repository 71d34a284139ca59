/* private_tree.c
 * Dissects bytes into a tree that only the plugin reads
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "private_tree.h"

#include <epan/exceptions.h>
#include <epan/strutil.h>
#include <epan/to_str.h>
#include <wsutil/str_util.h>
#include <wsutil/utf8_entities.h>

#include "compat.h"
#include "internals.h"

static const char private_name[] = "kafkashark";
static const address private_address = ADDRESS_INIT(AT_STRINGZ, sizeof private_name, private_name);

void
kafka_use_private_conversation(packet_info *pinfo)
{
    pinfo->src = pinfo->dst = private_address;
}

/*
 * Three properties keep a dissector from leaving traces. In a visited frame, it stores no state. For frame number 0,
 * Wireshark drops expert infos. From an error packet, such as the one that ICMP quotes, taps receive nothing.
 */
void
kafka_begin_private_packet(kafka_private_packet *packet, const packet_info *outer, wmem_allocator_t *pool)
{
    packet_info *pinfo = &packet->dissection.pi;

    memset(packet, 0, sizeof *packet);
    epan_dissect_init(&packet->dissection, (epan_t *)outer->epan, true, true);
    packet->frame.visited = true;
    pinfo->num = 0;
    pinfo->flags.in_error_pkt = true;

    packet->unused_pool = pinfo->pool;
    pinfo->pool = pool;
    pinfo->epan = outer->epan;
    pinfo->current_proto = outer->current_proto;
    pinfo->fd = &packet->frame;
    pinfo->rec = &packet->record;
    pinfo->pseudo_header = &packet->record.rec_header.packet_header.pseudo_header;
    pinfo->layers = wmem_list_new(pinfo->pool);
    pinfo->noreassembly_reason = "";
    kafka_use_private_conversation(pinfo);
}

static void
call_catching(dissector_handle_t handle, epan_dissect_t *dissection)
{
    TRY
    {
        call_dissector_only(handle, dissection->tvb, &dissection->pi, dissection->tree, NULL);
    }
    CATCH_BOUNDS_AND_DISSECTOR_ERRORS
    {
        /* The reader finds items missing. The frame's own dissection shows the error. */
    }
    ENDTRY;
}

static gboolean
free_items(void *field _U_, void *items, void *data _U_)
{
    if (KAFKA_USES_INTERNALS) /* no header gives their type; a leak is better than a crash */
        g_ptr_array_free((GPtrArray *)items, true);
    return true;
}

/* Freeing a tree marks the fields in its index as no longer referenced, but the frame's filters still need them. */
static void
drop_index(proto_tree *tree)
{
    if (PTREE_DATA(tree)->interesting_hfids)
        g_hash_table_foreach_steal(PTREE_DATA(tree)->interesting_hfids, free_items, NULL);
}

void
kafka_end_private_packet(kafka_private_packet *packet)
{
    for (GSList *at = packet->dissection.pi.frame_end_routines; at; at = g_slist_delete_link(at, at))
        ((void (*)(void))(uintptr_t)at->data)();
    drop_index(packet->dissection.tree);
    packet->dissection.pi.pool = packet->unused_pool;
    epan_dissect_cleanup(&packet->dissection);
    frame_data_destroy(&packet->frame);
}

epan_dissect_t *
kafka_new_private_tree(const packet_info *pinfo)
{
    return epan_dissect_new((epan_t *)pinfo->epan, true, true);
}

void
kafka_free_private_tree(epan_dissect_t *dissection)
{
    drop_index(dissection->tree);
    epan_dissect_free(dissection);
}

void
kafka_dissect_privately(packet_info *pinfo, const char *name, const uint8_t *bytes, uint32_t length,
                        kafka_tree_reader read, void *data)
{
    dissector_handle_t handle = find_dissector(name);
    kafka_private_packet *packet = wmem_new(pinfo->pool, kafka_private_packet);
    epan_dissect_t *dissection = &packet->dissection;

    /* The tap queue and the X.509 dissector keep pointers until the frame ends. */
    kafka_begin_private_packet(packet, pinfo, pinfo->pool);
    dissection->tvb = tvb_new_real_data(bytes, length, (int)length);
    if (handle)
        call_catching(handle, dissection);
    if (read)
        read(dissection->tree, data);

    pinfo->frame_end_routines = g_slist_concat(pinfo->frame_end_routines, dissection->pi.frame_end_routines);
    dissection->pi.frame_end_routines = NULL;
    kafka_end_private_packet(packet);
}

const proto_node *
kafka_next_item(const proto_node *root, const proto_node *item)
{
    if (item->first_child)
        return item->first_child;
    while (item != root && !item->next)
        item = item->parent;
    return item == root ? NULL : item->next;
}

const proto_node *
kafka_find_item(const proto_node *root, const char *filter_name)
{
    const proto_node *item = root ? kafka_next_item(root, root) : NULL;

    while (item && !kafka_item_is(item, filter_name))
        item = kafka_next_item(root, item);
    return item;
}

static enum ftenum
type_of(const proto_node *item)
{
    return item && item->finfo ? item->finfo->hfinfo->type : FT_NONE;
}

uint32_t
kafka_item_number(const proto_node *item)
{
    enum ftenum type = type_of(item);

    if (type != FT_UINT8 && type != FT_UINT16 && type != FT_UINT24 && type != FT_UINT32)
        return 0;
    return fvalue_get_uinteger(KAFKA_VALUE_OF(item->finfo));
}

/* NULL unless all were captured. */
static const uint8_t *
bytes_of(const field_info *field)
{
    if (!field->ds_tvb || field->length <= 0 || !tvb_bytes_exist(field->ds_tvb, field->start, field->length))
        return NULL;
    return tvb_get_ptr(field->ds_tvb, field->start, field->length);
}

const char *
kafka_item_address(wmem_allocator_t *pool, const proto_node *item)
{
    enum ftenum type = type_of(item);
    int length = type == FT_IPv4 ? FT_IPv4_LEN : FT_IPv6_LEN;
    address value;

    if ((type != FT_IPv4 && type != FT_IPv6) || (int)item->finfo->length != length || !bytes_of(item->finfo))
        return NULL;
    set_address(&value, type == FT_IPv4 ? AT_IPv4 : AT_IPv6, length, bytes_of(item->finfo));
    return address_to_str(pool, &value);
}

static char *
escape(wmem_allocator_t *pool, const void *bytes, size_t length)
{
    char *text = format_text(pool, bytes, MIN(length, KAFKA_MAX_ITEM_TEXT));

    return length > KAFKA_MAX_ITEM_TEXT ? wmem_strconcat(pool, text, UTF8_HORIZONTAL_ELLIPSIS, NULL) : text;
}

char *
kafka_item_text(wmem_allocator_t *pool, const proto_node *item)
{
    if (type_of(item) != FT_STRING)
        return NULL;

    const char *value = fvalue_get_string(KAFKA_VALUE_OF(item->finfo));
    return escape(pool, value, strlen(value));
}

char *
kafka_item_bytes_as_text(wmem_allocator_t *pool, const proto_node *item)
{
    const uint8_t *bytes = item && item->finfo ? bytes_of(item->finfo) : NULL;

    return bytes ? escape(pool, bytes, (size_t)item->finfo->length) : NULL;
}
