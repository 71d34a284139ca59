/* search.h
 * Looks for the beginning of a message where nothing tells it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_SEARCH_H
#define KAFKA_STREAM_SEARCH_H

#include <epan/packet.h>

#include "conversation/connection.h"
#include "conversation/heuristics.h"

/*
 * Evidence for a message: the schema of its API and version, up to the last byte there is; a request that waits with
 * the correlation ID of a response; a size that leads to the end of the segment, or to another message. Most messages
 * begin with a segment, so more must speak for one that begins elsewhere.
 */

/** The search for a message that may begin at some place. Offsets count from there. */
typedef struct {
    bool is_likely;                     /* a segment begins there, or the message before it ends there */
    uint32_t segment;                   /* where a later segment begins, maybe with a message; 0: none */
    uint32_t scanned;                   /* no other message begins before this */
} kafka_search;

/** Where a message may begin, and what a trial says of it. */
typedef struct {
    uint32_t offset;                    /* the length of the tvb if none begins in it */
    kafka_fit fit;
} kafka_beginning;

/** Where the message at `offset` ends by its size; UINT32_MAX if that was not captured, or beyond all that can be. */
uint32_t kafka_end_by_size(tvbuff_t *tvb, uint32_t offset);

/** Is there at `offset` what all responses begin with, a size and a correlation ID? */
bool kafka_has_response_header(tvbuff_t *tvb, uint32_t offset);

/**
 * Looks for the first message from `offset` of `tvb` on. First pass. If that is
 * `offset` itself and there is too little to tell, `search` is made ready for
 * the next call, which has more of the stream.
 */
kafka_beginning kafka_find_message(kafka_conversation *conversation, tvbuff_t *tvb, packet_info *pinfo,
                                   uint32_t offset, kafka_search *search);

/** Moves the place of a search `by` bytes on, of the `length` that there are. */
void kafka_advance_search(kafka_search *search, uint32_t by, uint32_t length);

/** Is there a header to take it for a message? The correlation ID 0, which only the first one has, can be much else. */
bool kafka_has_credible_header(const kafka_conversation *conversation, tvbuff_t *tvb, uint32_t offset);

/** Does `tvb` begin with a whole message beyond doubt, and one that can be paired out of order? */
bool kafka_begins_with_message(kafka_conversation *conversation, tvbuff_t *tvb, packet_info *pinfo);

#endif
