/* item_limit.h
 * Wireshark's limit for the number of items in a tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_ITEM_LIMIT_H
#define KAFKA_WIRESHARK_ITEM_LIMIT_H

#include <epan/packet.h>

/*
 * The preference gui.max_tree_items limits the number of items in the tree of a frame. Adding more throws a
 * DissectorError, which ends the dissection of the frame. Arrays and records stop at nine tenths of the limit, to leave
 * room for the messages that follow in the same frame. `tree` may be NULL.
 *
 * The tests below are for callers that have something to add: if there is no room, they call kafka_warn_of_item_limit().
 */

#define KAFKA_LOG_DOMAIN "Kafka"

/** The format of the expert info KAFKA_TOO_MANY_ITEMS, which says what is missing. */
#define KAFKA_NOT_SHOWN "Remaining %s not shown; to see them, raise the preference gui.max_tree_items"

/** Should arrays and records stop adding items? */
bool kafka_tree_is_crowded(const proto_tree *tree);

/** Is there room for the header of a record batch? Headers continue for a while after the records have stopped. */
bool kafka_tree_has_room_for_batch(const proto_tree *tree);

/**
 * Calls `add_records`, which adds the content of a records field to the tree. Its items count against later records,
 * but not against anything else, so that the partitions that follow have as much room as in a frame without records.
 * No room can be set aside for them instead, as their number is not known yet. A tree can thus have about twice the limit.
 */
void kafka_add_record_items(proto_tree *tree, void (*add_records)(void *context), void *context);

/** Logs once, on stderr, that items are missing and how to get them: a script that prints fields sees no expert info. */
void kafka_warn_of_item_limit(const packet_info *pinfo);

/** Is there no room for another message, even without its arrays and records? */
bool kafka_tree_is_full(const proto_tree *tree);

/** Shows a caught exception as Wireshark does, if the tree has room for it. */
void kafka_show_exception(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, unsigned long code, const char *message);

#endif
