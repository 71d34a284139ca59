/* path.h
 * What the network does to the segments of a direction: round trip, window and retransmissions
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_PATH_H
#define KAFKA_CONVERSATION_PATH_H

#include "connection.h"

/*
 * This needs neither TCP's own analysis nor any payload, and holds at either end of a connection. A segment counts as
 * lost in the network only if the receiver lacks it. Bytes that are acknowledged without having been captured are a
 * fault of the capture, and so are copies of a segment.
 *
 * A segment that is lost before it reaches the point of capture shows only if a later one overtakes it.
 */

/** TCP retransmits no sooner without a SACK. Linux waits at least 200 ms for an ACK. */
#define KAFKA_MIN_TIMEOUT (100 * KAFKA_MILLISECOND)

/** Applies the ACK of a segment to the opposite direction, `acknowledged`, which was at `before` until now. */
void kafka_path_acknowledge(kafka_direction *acknowledged, const kafka_tcp_segment *segment, uint64_t before);

/** Classifies and applies a segment at `position`, before it has moved the direction's `sent_end`. */
void kafka_path_send(kafka_direction *direction, const kafka_tcp_segment *segment, uint64_t position);

typedef enum {
    KAFKA_SENT_AT_ANY_TIME, /* There are no timestamps, or they are equal. */
    KAFKA_SENT_EARLIER,
    KAFKA_SENT_LATER
} kafka_timestamp_order;

/** Compares the TCP timestamp of a segment that has not been applied yet with the highest one of its direction. */
kafka_timestamp_order kafka_order_by_timestamp(const kafka_direction *direction, const kafka_tcp_segment *segment);

/** The number of packets on the wire for a payload. With segmentation offload, a captured segment is up to 45. */
uint32_t kafka_packets_in(const kafka_direction *direction, uint32_t length);

/** The round trip between the two ends; 0 if it is unknown. */
int64_t kafka_round_trip(const kafka_direction *direction);

/** The stall that the current frame has ended; NULL if there is none. */
const kafka_stall *kafka_repaired_stall(const kafka_direction *direction);

/** For how long, between two times, have bytes before the position `end` waited for their retransmission? */
int64_t kafka_stalled_time(const kafka_direction *direction, uint64_t end, int64_t from, int64_t until);

/** Of the bytes that were not captured, those that the receiver has not got either; an upper bound. */
uint64_t kafka_bytes_lost_in_network(const kafka_direction *direction);

/** Does the receiver report a hole, or was its last ACK for a retransmission? It then lacks the bytes in flight. */
bool kafka_is_repairing(const kafka_direction *direction);

void kafka_free_path(kafka_path *path);

#endif
