/* private_tree.h
 * Dissects bytes into a tree that only the plugin reads
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_PRIVATE_TREE_H
#define KAFKA_WIRESHARK_PRIVATE_TREE_H

#include <epan/epan_dissect.h>
#include <epan/packet.h>
#include <stdint.h>
#include <wiretap/wtap.h>

/*
 * Most dissectors publish their results only as tree items, and a first pass usually has no tree. To ask for one would
 * slow down every frame, so the few payloads of interest are dissected a second time.
 */

#define KAFKA_MAX_ITEM_TEXT 255 /* bytes; no host name is longer (RFC 1035, 2.3.4) */

/** A made-up packet with a visible tree. */
typedef struct {
    epan_dissect_t dissection;
    frame_data frame;
    wtap_rec record;
    wmem_allocator_t *unused_pool; /* the one that Wireshark has given it */
} kafka_private_packet;

/** Prepares the packet so that a dissector leaves no traces in the capture of `outer`. */
void kafka_begin_private_packet(kafka_private_packet *packet, const packet_info *outer, wmem_allocator_t *pool);

/** Frees the packet's tree and its buffer. The caller may then free the pool. */
void kafka_end_private_packet(kafka_private_packet *packet);

/** Reads a private tree. Its items are valid only during the call. */
typedef void (*kafka_tree_reader)(const proto_node *tree, void *data);

/**
 * Calls the dissector `name` for the bytes, then `read`, unless NULL, with the complete tree. The frame's columns,
 * layers, tree, conversation, expert infos and taps are not affected. After an exception, the tree has the items added
 * before it; it is empty if the dissector is missing or disabled. Allocates from pinfo->pool. To be called only if
 * KAFKA_USES_INTERNALS.
 */
void kafka_dissect_privately(packet_info *pinfo, const char *name, const uint8_t *bytes, uint32_t length,
                             kafka_tree_reader read, void *data);

/** An empty, visible tree with a memory pool of its own, for the plugin's own functions to fill. */
epan_dissect_t *kafka_new_private_tree(const packet_info *pinfo);

void kafka_free_private_tree(epan_dissect_t *dissection);

/** Addresses a zeroed `pinfo` to the conversation that those dissectors find, to which no frame belongs. */
void kafka_use_private_conversation(packet_info *pinfo);

/** The item after `item` among the descendants of `root`, in display order; NULL after the last. Start with `root`. */
const proto_node *kafka_next_item(const proto_node *root, const proto_node *item);

/** The first descendant with this filter name. NULL if there is none, or if `root` is NULL. */
const proto_node *kafka_find_item(const proto_node *root, const char *filter_name);

static inline bool
kafka_item_is(const proto_node *item, const char *filter_name)
{
    return item->finfo && strcmp(item->finfo->hfinfo->abbrev, filter_name) == 0;
}

/** The value of an unsigned integer of up to 32 bits; 0 for NULL and for other types. */
uint32_t kafka_item_number(const proto_node *item);

/** The value of an IPv4 or IPv6 item, as address_to_str() writes it; NULL for other types. */
const char *kafka_item_address(wmem_allocator_t *pool, const proto_node *item);

/** The value of a string item, escaped, with an ellipsis after KAFKA_MAX_ITEM_TEXT bytes; NULL for other types. */
char *kafka_item_text(wmem_allocator_t *pool, const proto_node *item);

/** The same for the bytes that an item covers. Unlike a string's value, they do not end at a NUL. */
char *kafka_item_bytes_as_text(wmem_allocator_t *pool, const proto_node *item);

#endif
