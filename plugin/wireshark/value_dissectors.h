/* value_dissectors.h
 * Decides whether and how another dissector gets the key or the value of a record
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_VALUE_DISSECTORS_H
#define KAFKA_WIRESHARK_VALUE_DISSECTORS_H

#include <epan/packet.h>

/**
 * Calls the dissector like kafka_call_handle(), unless nothing could use its items. When the packet has no more room
 * for them, its referenced fields are still added, as hidden items. Returns false if the caller should show the bytes.
 */
bool kafka_call_for_value(dissector_handle_t handle, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree,
                          const char *data, bool is_valid);

/** Returns how many bytes of the packet that function has got, without those of values that are too long. */
size_t kafka_value_bytes(packet_info *pinfo);

/** Can filters see the fields in so many bytes of a packet? If not, the packet gets one expert info at `offset`. */
bool kafka_check_value_bytes(packet_info *pinfo, proto_tree *tree, tvbuff_t *tvb, uint32_t offset, size_t bytes);

#endif
