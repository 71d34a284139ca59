/* subdissector.h
 * Calls other dissectors
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_SUBDISSECTOR_H
#define KAFKA_WIRESHARK_SUBDISSECTOR_H

#include <epan/packet.h>

/**
 * Calls another dissector for bytes within a message; `data` is passed to it and may be NULL. It cannot change the
 * columns or request reassembly. Exceptions are caught and shown under `tree`. False if it rejects the bytes, or if
 * other dissectors already had many bytes of the packet: two for each item that a tree may have.
 */
bool kafka_call_handle(dissector_handle_t handle, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree,
                       const char *data);

/** The same for a dissector by name; false also if there is none with that name. */
bool kafka_call_subdissector(const char *name, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const char *data);

/** Passes on the first `length` bytes of `tvb`, which is known to be valid: they cannot make the frame malformed. */
void kafka_call_for_valid_bytes(dissector_handle_t handle, tvbuff_t *tvb, uint32_t length, packet_info *pinfo,
                                proto_tree *tree);

/** Shows bytes that no dissector takes as data, as often as a packet has them. */
void kafka_show_data(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree);

#endif
