/* other_frames.h
 * Counts the frames of no known connection, to say why no Kafka traffic was found
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_OTHER_FRAMES_H
#define KAFKA_DIAGNOSIS_MODEL_OTHER_FRAMES_H

#include <epan/packet.h>

#include "wireshark/tcp_segment.h"

/** Counts a frame, if findings are listed. `segment` is NULL if no TCP header was found. */
void kafka_count_other_frame(const packet_info *pinfo, const kafka_tcp_segment *segment);

/** The port with the most TCP segments among those frames; 0 if there are none. */
uint32_t kafka_busiest_other_port(void);

/** The number of frames of which the snapshot length leaves too little to recognize Kafka. */
uint64_t kafka_cut_frames(void);

#endif
