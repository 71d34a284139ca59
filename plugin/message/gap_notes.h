/* gap_notes.h
 * Moves TCP's notes of missing segments to the end of the Info column
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_GAP_NOTES_H
#define KAFKA_MESSAGE_GAP_NOTES_H

#include <epan/packet.h>

/**
 * Most rows of a filtered export have these notes, which push the message out of sight. This applies only with the
 * columns of the profile, and must be called after all messages of the frame.
 */
void kafka_move_gap_notes(packet_info *pinfo);

#endif
