/* stream.h
 * From the bytes that TCP or TLS passes to messages
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_STREAM_H
#define KAFKA_STREAM_STREAM_H

#include <epan/packet.h>

#include "parts.h"
#include "wireshark/tcp_segment.h"

/*
 * TCP does not pass every segment to a dissector: it withholds retransmitted and out-of-order ones, and those of a
 * message that it is reassembling, even if it never finishes. So the first pass has two inputs, the dissector and a
 * postdissector (frames.h). Both feed order.h, which passes each byte once to framer.h.
 *
 * By default TCP or TLS is still asked to reassemble, so that an intact message looks as in any other protocol. The
 * framer's own copy is kept only where that fails.
 */

/** Dissects what TCP or TLS has passed. Returns the number of bytes dissected: 0 if this is another protocol. */
int kafka_dissect_stream(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data);

/** A call without a source. */
kafka_call kafka_new_call(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, bool is_postdissector);

/** First pass: receives the frame's TCP segment from the postdissector, with its direction, if any, in `call`. */
void kafka_follow_segment(kafka_call *call, tvbuff_t *frame, const kafka_tcp_segment *segment);

/** Makes the payload of a segment the source of a call. */
void kafka_set_source(kafka_call *call, tvbuff_t *frame, const kafka_tcp_segment *segment);

/** First pass: emits all that both directions of a connection hold, requests first. */
void kafka_flush_connection(kafka_call *call, kafka_connection *connection, kafka_incomplete reason);

/** Would that emit or count anything? */
bool kafka_is_busy(const kafka_connection *connection);

/** Frees what only the first pass needs of a connection. */
void kafka_retire_streams(kafka_connection *connection);

/** Frees the rest, too. */
void kafka_free_streams(kafka_connection *connection);

/** Frees the state of all streams when a capture is closed. */
void kafka_forget_streams(void);

#endif
