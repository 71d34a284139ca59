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
 * chains. late_dependencies.h handles the frames that are found on later passes.
 */

/**
 * Says that the frame of `pinfo` needs an earlier `frame`, and so all that this one needs. Call it on the first pass;
 * later calls do no harm. It ignores 0 and the frame itself, and does nothing in a single pass.
 */
void kafka_depend_on(packet_info *pinfo, uint32_t frame);

/** The same for a frame that has only supplied bytes: its own messages need not be understood. */
void kafka_depend_on_segment(packet_info *pinfo, uint32_t frame);

/** Like kafka_depend_on(), for a `frame` that may be a later one, or that may be found only on a later pass. */
void kafka_depend_on_any_pass(packet_info *pinfo, uint32_t frame);

/** Says on the first pass that the earlier frame `dependent` needs the bytes of the current one. */
void kafka_add_earlier_dependent(const packet_info *pinfo, uint32_t dependent);

/** Says on the first pass that a message lacks something that a later frame may supply. */
void kafka_expect_late_need(const packet_info *pinfo);

/** Must later passes read the frame's messages, whatever the filter refers to, in order to find such a frame? */
bool kafka_is_late_need_expected(const packet_info *pinfo);

/** Is there a dependency that Wireshark does not know? */
bool kafka_has_late_needs(void);

/**
 * Returns the numbers (uint32_t) of all frames that the current one needs, directly or not, in the packet's pool. They
 * may repeat. The list is complete only in the window, and in a tshark that exports.
 */
wmem_array_t *kafka_list_needed_frames(packet_info *pinfo);

/** Like kafka_list_needed_frames(), but skips the dependencies that an earlier call has followed. */
wmem_array_t *kafka_take_needed_frames(packet_info *pinfo);

/** The first pass shows a message of the earlier frame `home` while it dissects that of `pinfo`. */
void kafka_depend_on_deferred(packet_info *pinfo, uint32_t home);

/** To be called at the end of each frame. Without a `tree` there is no filter that could select the frame. */
void kafka_complete_dependencies(packet_info *pinfo, const proto_tree *tree, bool (*is_concerned)(packet_info *pinfo));

/**
 * From version 4.2 on, tshark keeps no frame that another needs. This corrects that for a frame that `is_concerned`,
 * which is asked only where it matters. The exports of other protocols stay as they are without the plugin.
 */
void kafka_allow_dependents(packet_info *pinfo, const proto_tree *tree, bool (*is_concerned)(packet_info *pinfo));

/** To be called when a capture is closed. */
void kafka_forget_dependencies(void);

#endif
