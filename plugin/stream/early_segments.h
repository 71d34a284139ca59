/* early_segments.h
 * Keeps the segments of a connection that began before the capture, until a request shows that it carries Kafka
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_EARLY_SEGMENTS_H
#define KAFKA_STREAM_EARLY_SEGMENTS_H

#include "framer.h"
#include "wireshark/tcp_segment.h"

/*
 * A response says too little about itself for a heuristic. So copies are kept from the first segment on that may begin
 * a message. This changes nothing for the other dissectors. All functions are for the first pass.
 */

typedef struct {
    unsigned direction_index; /* see kafka_direction_index() */
    uint32_t sequence;
    kafka_chunk chunk;
    uint8_t bytes[];
} kafka_early_segment;

/**
 * Receives a segment of a connection that lacks its SYN and is not known as Kafka's, and copies it if that may
 * still change. `opening` may be NULL if the segment has no payload.
 */
void kafka_keep_early_segment(packet_info *pinfo, const kafka_opening *opening, const kafka_tcp_segment *segment);

/** Returns whether segments of the packet's connection are being kept. */
bool kafka_has_early_segments(packet_info *pinfo);

/** Returns the kept segments of the packet's connection in the order of their frames, or NULL. The caller owns them. */
GPtrArray *kafka_take_early_segments(packet_info *pinfo);

/** Frees all copies when a capture is closed. */
void kafka_forget_early_segments(void);

#endif
