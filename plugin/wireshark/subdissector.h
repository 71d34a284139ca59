/* subdissector.h
 * Calls other dissectors
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_SUBDISSECTOR_H
#define KAFKA_WIRESHARK_SUBDISSECTOR_H

#include <epan/packet.h>

/** Returns how many bytes of a packet other dissectors may show: two for each item that a tree may have. */
size_t kafka_subdissector_limit(void);

/** Takes `length` bytes from what remains of that limit. Returns false, and takes nothing, if that is too little. */
bool kafka_take_subdissector_room(packet_info *pinfo, size_t length);

/**
 * Calls another dissector for bytes within a message; `data` is passed to it and may be NULL. It cannot change the
 * columns or request reassembly. Exceptions are caught and shown under `tree`, but bytes that are known to be valid
 * cannot make the frame malformed. False if it rejects the bytes.
 */
bool kafka_call_handle(dissector_handle_t handle, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree,
                       const char *data, bool is_valid);

/** The same for a dissector by name; false also if there is none with that name, or if the packet has no room. */
bool kafka_call_subdissector(const char *name, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const char *data);

/** Shows bytes that no dissector takes as data, as often as a packet has them. */
void kafka_show_data(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree);

#endif
