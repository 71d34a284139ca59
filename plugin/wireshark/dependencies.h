/* dependencies.h
 * The frames that an export must keep with a frame
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_DEPENDENCIES_H
#define KAFKA_WIRESHARK_DEPENDENCIES_H

#include <epan/packet.h>

/*
 * tshark -2 marks the needed frames on its first pass, whatever the filter refers to. So they must be named on that
 * pass, also without a tree, and only earlier frames can be kept. Wireshark follows them recursively: avoid long
 * chains.
 */

/**
 * Says that the frame of `pinfo` needs an earlier `frame`, and so all that this one needs. Call it on the first pass;
 * later calls do no harm. It ignores 0 and the frame itself, and does nothing in a single pass.
 */
void kafka_depend_on(packet_info *pinfo, uint32_t frame);

/** The same for a frame that has only supplied bytes: its own messages need not be understood. */
void kafka_depend_on_segment(packet_info *pinfo, uint32_t frame);

/** The first pass shows a message of the earlier frame `home` while it dissects that of `pinfo`. */
void kafka_depend_on_deferred(packet_info *pinfo, uint32_t home);

/** To be called at the end of each frame. Without a `tree` there is no filter that could select the frame. */
void kafka_complete_dependencies(packet_info *pinfo, const proto_tree *tree);

/**
 * From version 4.2 on, tshark keeps no frame that another needs. This corrects that for a frame that `is_concerned`,
 * which is asked only where it matters. The exports of other protocols stay as they are without the plugin.
 */
void kafka_allow_dependents(packet_info *pinfo, const proto_tree *tree, bool (*is_concerned)(packet_info *pinfo));

/** To be called when a capture is closed. */
void kafka_forget_dependencies(void);

#endif
