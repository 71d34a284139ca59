/* exported_trees.h
 * Whether Wireshark's window builds a tree for a file instead of the screen
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_EXPORTED_TREES_H
#define KAFKA_WIRESHARK_EXPORTED_TREES_H

#include <epan/packet.h>

/**
 * Is the visible `tree` one of File → Export Packet Dissections? False in tshark and sharkd, and for plain text with
 * summary lines, which is meant to look like the window.
 */
bool kafka_is_exported_tree(const proto_tree *tree);

#endif
