/* side_tree.h
 * Gives filters, columns and -T fields the fields of what a tree has no room to show
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_SIDE_TREE_H
#define KAFKA_WIRESHARK_SIDE_TREE_H

#include <epan/packet.h>

/*
 * A side tree is invisible and temporary. Its referenced items are copied to the real tree as hidden items, and all
 * other memory is freed at once. The copies do not count against Wireshark's limit, so the caller must limit them.
 */

#define KAFKA_BYTES_OF_ITEM 256 /* Content of this length takes as much memory as an item, and counts as one. */

/** Can a filter, a column or -e read this tree? If so, their fields are marked as referenced afterwards. */
bool kafka_has_field_readers(proto_tree *tree);

/** Adds an item with the field and the value of `field`, for other bytes. NULL for a rare type without bytes. */
proto_item *kafka_add_copy(proto_tree *tree, field_info *field, tvbuff_t *tvb, int start, int length);

/** Adds items to a tree. */
typedef void (*kafka_tree_filler)(proto_tree *tree, void *context);

/** Calls `fill` with a side tree of `tree`, and returns how many items the copies count as. Exceptions are passed on.
 */
unsigned kafka_fill_side_tree(proto_tree *tree, kafka_tree_filler fill, void *context);

/**
 * Does the same with another dissector, which gets the bytes as a packet of their own. This frees the memory of its
 * parser too, which is hundreds of times the length for JSON. Taps get nothing, and malformed bytes are not reported.
 * To be called only if KAFKA_USES_INTERNALS.
 */
unsigned kafka_call_with_side_tree(dissector_handle_t handle, tvbuff_t *tvb, proto_tree *tree, const char *data);

#endif
