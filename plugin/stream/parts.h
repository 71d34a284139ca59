/* parts.h
 * What each frame shows: decided on the first pass, replayed on later ones
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_PARTS_H
#define KAFKA_STREAM_PARTS_H

#include "conversation/connection.h"
#include "types/omissions.h"

/*
 * A whole message belongs to the frame that completes it, and an incomplete one to the frame of its first segment. The
 * first pass may learn of a message only at a later frame, for example when an ACK proves a segment lost. It then shows
 * the message at once, with a packet_info that describes the message's own frame, so that statistics are the same with
 * one pass and with two. Later passes show it on its own frame.
 */

/** One call of the dissector or of the postdissector. */
typedef struct kafka_call {
    packet_info *pinfo;
    proto_tree *tree;
    tvbuff_t *frame;            /* any tvb of the frame: it owns those that are made */
    kafka_direction *direction; /* of `source` */
    tvbuff_t *source;           /* bytes of the stream that later passes will have again; may be NULL */
    uint64_t position;          /* of `source`; later passes have only its low half, and only in TCP */
    bool is_postdissector;
    bool is_disordered; /* the frame's bytes may complete messages together with those of earlier frames */
    bool is_releasing;  /* the next function is running */
    const kafka_direction *decrypting; /* whose bytes the record layer is reading, so it must not be released */
    /* Called before a response that no request waits for: its request may still be held back. */
    void (*release_request)(struct kafka_call *call, kafka_direction *requests, int32_t correlation_id);
} kafka_call;

/** The bytes of a message. */
typedef struct {
    const uint8_t *data;
    uint32_t captured;
    const kafka_omission *omissions;
    unsigned omission_count;
    const uint32_t *frames; /* that have supplied them */
    unsigned frame_count;
} kafka_message_bytes;

/** To be called first in each call. */
void kafka_begin_call(const packet_info *pinfo, bool is_postdissector);

/** To be called when a frame has been dissected. */
void kafka_end_frame(void);

/** First pass: shows a message and keeps it for later passes. `bytes` are copied unless the source has them all. */
void kafka_emit_message(kafka_call *call, kafka_direction *direction, uint64_t position,
                        const kafka_transport *transport, const kafka_message_bytes *bytes);

/** First pass: bytes of one frame belong to no known message. They are shown now if the source has them. */
void kafka_emit_continuation(kafka_call *call, kafka_direction *direction, uint64_t position, uint32_t length,
                             kafka_arrival arrival);

/** First pass: asks the caller, TCP or TLS, to reassemble the message that begins in the source and ends after it. */
void kafka_emit_reassembly(kafka_call *call, uint64_t position, uint32_t size);

/** Later passes: the direction of the frame's next part that has not been shown; NULL if there is none. */
kafka_direction *kafka_unshown_direction(void);

/** Later passes: shows the parts that this call can show. */
void kafka_replay(kafka_call *call);

/** Forgets all parts when a capture is closed. */
void kafka_forget_parts(void);

#endif
