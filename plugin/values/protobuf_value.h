/* protobuf_value.h
 * Shows a key or value in Protobuf, in the same way for every reader of the tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_VALUE_H
#define KAFKA_VALUES_PROTOBUF_VALUE_H

#include "protobuf_check.h"

/* A statistic's report needs Wireshark's dissector only for the fields whose types the schema does not declare. */
bool kafka_needs_protobuf_dissector(tvbuff_t *tvb, const kafka_protobuf_source *source);

/**
 * Follows kafka_call_protobuf(), and checks the message. If its type is known, the dissector's items become hidden, so
 * that they serve only filters: they round numbers, and lack the types outside the search path. The plugin's own items
 * take their place. If the message fits, its JSON is added as `hf_json`, unless that is 0.
 */
void kafka_show_protobuf(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const kafka_protobuf_source *source,
                         int hf_json);

#endif
