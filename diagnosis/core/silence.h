/* silence.h
 * Whether a live capture has been silent after the current frame
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CORE_SILENCE_H
#define KAFKA_DIAGNOSIS_CORE_SILENCE_H

#include <epan/packet.h>

/*
 * tshark calls nothing between frames. So `kafkashark diagnose --follow` holds the newest packet of a pipe, and gives
 * it a comment if no other one follows for more than a second. See python/kafkashark/capture/pacing.py.
 */

/** To be called while each frame is dissected, because its comments are gone when taps run. */
void kafka_note_silence(const packet_info *pinfo);

/** Has the current frame that comment? */
bool kafka_precedes_silence(void);

#endif
