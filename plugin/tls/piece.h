/* piece.h
 * What the record layer passes on: a record, or its plaintext
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_PIECE_H
#define KAFKA_TLS_PIECE_H

#include "state/clock.h"

#define KAFKA_UNKNOWN_LOSS          UINT32_MAX /* more than any message */
#define KAFKA_TLS_HANDSHAKE_RECORDS 8          /* more than a handshake has encrypted records */

typedef struct {
    const uint8_t *bytes; /* of a record: from its header on */
    uint32_t captured;
    uint32_t length;        /* above `captured` if the end is missing */
    uint64_t skipped;       /* bytes between the previous piece and this one; of plaintext, also KAFKA_UNKNOWN_LOSS */
    kafka_arrival arrival;  /* the latest frame that has supplied bytes of the record */
    const uint32_t *frames; /* all of them */
    unsigned frame_count;
    bool is_from_client;
    bool is_truncated;  /* The snapshot length has cut off the end. */
    bool follows_hole;  /* Of a record: the capture lacks some of the skipped bytes. */
    bool is_first;      /* Of plaintext: its sender has sent none before. */
    bool is_unverified; /* Of plaintext: its record lacks the tag. */
} kafka_tls_piece;

static inline bool
kafka_is_whole(const kafka_tls_piece *piece)
{
    return piece->captured == piece->length;
}

/** Receives a piece, which is valid during the call. */
typedef void (*kafka_tls_sink)(const kafka_tls_piece *piece, void *context);

#endif
