/* frames.h
 * A postdissector for the segments that TCP does not pass on, and for the end of the capture
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_FRAMES_H
#define KAFKA_STREAM_FRAMES_H

/** Registers the postdissector. Called after the analysis is registered, so that it ends before the analysis does. */
void kafka_register_frames(void);

#endif
