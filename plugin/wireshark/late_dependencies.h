/* late_dependencies.h
 * Adds to an export the frames that turn out to be needed after the first pass
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_LATE_DEPENDENCIES_H
#define KAFKA_WIRESHARK_LATE_DEPENDENCIES_H

#include <epan/packet.h>

/*
 * In a capture that begins in the middle, a message may need a later frame, such as the one that names its topic.
 * Wireshark assumes that there are no such dependencies, so the plugin flags that frame when the filter reaches it.
 *
 * Such a message may also match a filter only on the second pass. By then, tshark has skipped its earlier segments and
 * its request. Keeping them in advance would export records that the filter excludes, so the plugin only warns.
 */

/** To be called at the end of each frame, after kafka_complete_dependencies(). */
void kafka_keep_late_dependencies(packet_info *pinfo, const proto_tree *tree);

/** Called once. */
void kafka_register_late_dependencies(void);

#endif
