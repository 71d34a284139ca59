/* evidence.h
 * What shows that the beginning of a request is Kafka's
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_EVIDENCE_H
#define KAFKA_CONVERSATION_EVIDENCE_H

#include "types/reader.h"

/*
 * Many protocols have a length, some small numbers and a text with its own length: a DATA frame of gRPC reads as a
 * Produce request whose client ID is the message. A whole request is confirmed by its size, which the schema must use
 * up exactly. An unfinished one needs several values that are credible at the places where the schema has them. Zeros
 * and empty strings fit nearly everywhere, so they count for nothing.
 */

/** Initially zero. */
typedef struct {
    unsigned points;
    int64_t acks;
    bool has_partition;
    int64_t partition; /* the last one; a number that repeats it shows nothing */
} kafka_evidence;

/** Adds what the value of a field shows, if anything. Never throws. */
void kafka_add_to_evidence(kafka_evidence *evidence, const kafka_reader *r, kafka_role role, const kafka_value *value);

/** Is it enough for the unfinished request at the beginning of `tvb`? */
bool kafka_is_enough_evidence(const kafka_evidence *evidence, tvbuff_t *tvb);

/** Is it UTF-8 without control characters? */
bool kafka_is_name(const uint8_t *text, int32_t length);

#endif
