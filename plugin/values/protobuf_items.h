/* protobuf_items.h
 * Adds the values of a Protobuf message to the tree, with the types that its schema declares
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_ITEMS_H
#define KAFKA_VALUES_PROTOBUF_ITEMS_H

#include "message_type.h"

/**
 * Wireshark's dissector shows the numbers of a type outside its search path as unsigned integers. The window and
 * `kafkashark explain` get items with the declared types instead. Scripts and golden texts keep the dissector's.
 */
bool kafka_replaces_untyped_items(void);

/** Follows that dissector. If the message fits, adds those items, and its JSON as `hf_json` unless that is 0. */
void kafka_show_typed_protobuf(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const kafka_message_type *type,
                               int hf_json);

#endif
