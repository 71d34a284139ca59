/* order.h
 * Puts the TCP segments of a direction in order, and passes each byte on once
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_ORDER_H
#define KAFKA_STREAM_ORDER_H

#include "framer.h"

/*
 * Segments after a hole wait until it is filled or known to be lost: the receiver has acknowledged it, a response needs
 * its request, the connection or the capture ends, or the wait is too long. This needs nothing of TCP's own analysis.
 * All functions are for the first pass, and all but the first need a direction that has been started.
 */

/** Starts a direction at a sequence number. A message begins there if `is_aligned`. */
void kafka_order_start(kafka_direction *direction, uint32_t sequence, bool is_aligned, bool reassembles);

/** Receives a segment, which may be empty. Returns the number of bytes that were not seen before. */
uint32_t kafka_order_add(kafka_direction *direction, kafka_call *call, uint64_t position, const kafka_chunk *chunk);

/** Gives up the holes that the receiver has acknowledged. */
void kafka_order_acknowledge(kafka_direction *direction, kafka_call *call);

/** The sender has sent its FIN. */
void kafka_order_finish(kafka_direction *direction, kafka_call *call);

/** Gives up all holes, and emits all that is held. */
void kafka_order_flush(kafka_direction *direction, kafka_call *call, kafka_incomplete reason);

/** Gives up all holes, and emits the request with this correlation ID if its end is missing. */
void kafka_order_release(kafka_direction *direction, kafka_call *call, int32_t correlation_id);

/** Is it waiting for a hole to be filled? */
bool kafka_order_has_hole(const kafka_direction *direction);

/** Would kafka_order_flush() emit or count anything? */
bool kafka_order_is_busy(const kafka_direction *direction);

/** The frame of the first byte that has not been emitted, after those that have; 0 if there is none. */
uint32_t kafka_order_held_since(const kafka_direction *direction);

/** The framer of the newest bytes. */
const kafka_framer *kafka_order_framer(const kafka_direction *direction);

/** Has the sequence number of this position been used before? TCP's reassembly confuses the two. */
bool kafka_order_has_wrapped(const kafka_direction *direction, uint64_t position);

/** Frees the state of a direction, started or not. */
void kafka_order_free(kafka_direction *direction);

#endif
