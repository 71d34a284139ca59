/* protobuf_items.h
 * Adds the values of a Protobuf message to the tree, with the types that its schema declares
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_ITEMS_H
#define KAFKA_VALUES_PROTOBUF_ITEMS_H

#include "protobuf_fields.h"

/** Returns whether the tree is visible, or something refers to one of the fields kafka.protobuf.*. */
bool kafka_protobuf_items_are_wanted(const proto_tree *tree);

/** Adds the message in `tvb`. Each value has its form in JSON, and a field that does not fit its type has its bytes. */
void kafka_add_protobuf_items(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, kafka_protobuf_message message);

/** Registers the fields. */
void kafka_register_protobuf_items(void);

#endif
