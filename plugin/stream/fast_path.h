/* fast_path.h
 * Lets the segments of established plaintext connections skip Wireshark's link, IP and TCP dissectors
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_FAST_PATH_H
#define KAFKA_STREAM_FAST_PATH_H

#include <epan/packet.h>
#include <epan/prefs.h>

/*
 * The fast path only reads a frame's headers. The postdissector (frames.h) then follows its segment like one that TCP
 * has withheld. SYN, FIN, RST and the first message of a connection still go through TCP, which therefore numbers the
 * streams as ever. It is used only in tshark's only pass, and only if nothing can see the layers that it skips.
 */

/** Registers the preference. */
void kafka_register_fast_path(module_t *module);

/** To be called by the postdissector on the first pass. Opens the fast path once it is known that it can be used. */
void kafka_consider_fast_path(const packet_info *pinfo, const proto_tree *tree);

#endif
