/* frames.h
 * A postdissector for the segments that TCP does not pass on: SYN, FIN, RST and bare ACKs
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_FRAMES_H
#define KAFKA_STREAM_FRAMES_H

/** Registers the postdissector. */
void kafka_register_frames(void);

#endif
