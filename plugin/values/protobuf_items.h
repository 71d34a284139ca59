/* protobuf_items.h
 * Adds the values of a Protobuf message to the tree, with the types that its schema declares
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_ITEMS_H
#define KAFKA_VALUES_PROTOBUF_ITEMS_H

#include "message_type.h"

/**
 * Call this after Wireshark's dissector has added the message in `tvb` to `tree`. That dissector knows only the types
 * in its search path, and shows the numbers of any other type as unsigned integers.
 *
 * In the window and in `kafkashark explain`, items with the declared types then replace the dissector's. Elsewhere
 * those stay, because scripts and golden texts read them. If a filter, a column or -e names `hf_json`, the whole
 * message is added as that field. Nothing is added unless the message fits its type.
 */
void kafka_show_typed_protobuf(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const kafka_message_type *type,
                               int hf_json);

#endif
