/* framer.h
 * Cuts bytes that are in order into messages
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_FRAMER_H
#define KAFKA_STREAM_FRAMER_H

#include "assembly.h"
#include "search.h"

/** Is it known where the next message begins? */
typedef enum {
    KAFKA_SEEKING,   /* no: there was no SYN, bytes are missing, or a size was impossible; see search.h */
    KAFKA_TENTATIVE, /* nothing contradicts the current message, and nothing proves it; a certain one overrules it */
    KAFKA_ALIGNED    /* yes: each size leads to the next message */
} kafka_alignment;

/** Bytes from one frame. */
typedef struct {
    const uint8_t *data; /* NULL: they were captured, but kafka_framer_unneeded() has declined them */
    uint32_t captured;
    uint32_t length;
    kafka_arrival arrival;
} kafka_chunk;

typedef struct kafka_framer {
    kafka_direction *direction;
    kafka_alignment alignment;
    bool reassembles;
    bool shows_rest;      /* the bytes up to `message_end` are shown as continuation data */
    bool has_all_bytes;   /* it has begun at the start, and has had no hole: so it stays aligned */
    uint64_t position;    /* of the next byte that it will receive */
    uint64_t message_end; /* of the last message that was begun */
    kafka_arrival clock;  /* the latest frame that has supplied bytes since the last hole */
    kafka_assembly *open; /* NULL: between messages, or in one that has already been shown */
    GByteArray *pending;  /* bytes that are too few to tell whether a message begins; NULL: none */
    GArray *marks;        /* where they came from */
    kafka_search search;
} kafka_framer;

/** The preference kafka.desegment. */
extern bool kafka_desegments;

/** The bytes of a call's source. */
kafka_chunk kafka_chunk_of(const kafka_call *call);

void kafka_framer_init(kafka_framer *framer, kafka_direction *direction, uint64_t position, kafka_alignment alignment,
                       bool reassembles);

/** Discards what it holds. */
void kafka_framer_clear(kafka_framer *framer);

/** Receives the next bytes, and emits what they complete. */
void kafka_framer_add(kafka_framer *framer, kafka_call *call, const kafka_chunk *chunk);

/** The next `length` bytes are lost. */
void kafka_framer_skip(kafka_framer *framer, kafka_call *call, uint64_t length);

/** Emits what it holds, without waiting for the rest. */
void kafka_framer_flush(kafka_framer *framer, kafka_call *call, kafka_incomplete reason);

/** Asks the caller to reassemble a message that has begun in this call. Returns whether it did. */
bool kafka_ask_for_reassembly(const kafka_framer *framer, kafka_call *call);

/** The position of the first byte that it holds, or else of the next one. */
uint64_t kafka_framer_oldest_position(const kafka_framer *framer);

/** How many of the next bytes it will not look at. */
uint32_t kafka_framer_unneeded(const kafka_framer *framer);

/** Does it hold the start of a request with this correlation ID? Kafka 0.7 has none: there any request will do. */
bool kafka_framer_holds_request(const kafka_framer *framer, int32_t correlation_id);

/** The frame of the first byte that it holds; 0 if there is none. */
uint32_t kafka_framer_held_since(const kafka_framer *framer);

/** Does it hold bytes that have not been emitted? */
static inline bool
kafka_framer_is_busy(const kafka_framer *framer)
{
    return framer->open || framer->pending;
}

#endif
