/* pauses.h
 * Anchors the sequence numbers of a connection anew after a pause in the capture
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_PAUSES_H
#define KAFKA_CONVERSATION_PAUSES_H

#include "connection.h"

/*
 * While nothing is captured, any number of bytes may pass. A sequence number has only 32 bits, so afterwards it may
 * seem to be far ahead, or to lie behind the known ones. A real retransmission differs from the latter: it repeats the
 * last flight, and it acknowledges what is known of the other direction.
 */

constexpr int64_t KAFKA_MIN_BLIND_TIME = KAFKA_SECOND; /* without a segment of a direction */

/** Applies a direction's first segment after such a time, before anything else of that segment. */
void kafka_anchor_after_pause(kafka_direction *direction, const kafka_tcp_segment *segment);

#endif
