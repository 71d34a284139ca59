/* capture_end.h
 * Dissection after the last frame of a capture
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_CAPTURE_END_H
#define KAFKA_WIRESHARK_CAPTURE_END_H

#include <epan/packet.h>

/*
 * Wireshark does not tell a dissector which frame is the last, and taps receive data only while a record is dissected.
 * Wireshark and tshark -2 call the "postseq" routines after the first pass. A single pass of tshark calls nothing but
 * the draw functions of tap listeners, newest listener first.
 */

/** Registers the function that is called when the first pass has ended, before statistics are printed. */
void kafka_register_capture_end(void (*on_end)(void));

/** To be called for each frame of the first pass, once there is something to do at the end. */
void kafka_expect_capture_end(const packet_info *pinfo);

/**
 * For `on_end`: has our postdissector, and no other, called for an empty record. It is a record of a file and not a
 * frame, so no statistic counts it. Tap listeners receive what is queued, unless a later pass will follow.
 */
void kafka_dissect_empty_record(void);

/** Is such a record being dissected? */
extern bool kafka_is_empty_record;

/** For the postdissector: calls `dissect` with that record, which gets the last frame's time and the next number. */
void kafka_use_empty_record(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree,
                            void (*dissect)(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree));

#endif
