/* omissions.h
 * Messages from which the bytes of records are omitted
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_OMISSIONS_H
#define KAFKA_TYPES_OMISSIONS_H

#include <epan/packet.h>
#include <stdint.h>

/*
 * The tvb of a message may lack bytes inside its records fields: they were skipped (kafka.headers_only) or lost. Its
 * length fields still count them. Offsets in the tvb are "kept offsets"; those in the message as it was sent are "wire
 * offsets". For all other tvbs the two are equal.
 */

/** A run of omitted bytes. */
typedef struct {
    uint32_t offset;    /* kept offset of the byte after the run */
    uint32_t total;     /* bytes in this run and in all earlier ones */
    bool hides_batches; /* the run includes the header of a batch, and extends to the end of the records field */
} kafka_omission;

/** The runs that a tvb lacks, by ascending offset. */
typedef struct {
    const tvbuff_t *tvb;
    const kafka_omission *runs;
    unsigned count;
} kafka_omissions;

/** Declares the omissions of the message that is read next. Returns the previous ones, which the caller restores. */
kafka_omissions kafka_set_omissions(kafka_omissions omissions);

/** A copy of the omissions of a tvb, in `scope`. */
kafka_omissions kafka_copy_omissions(wmem_allocator_t *scope, const tvbuff_t *tvb);

/** The wire offset of the byte at a kept offset. */
uint32_t kafka_wire_offset(const tvbuff_t *tvb, uint32_t offset);

/** The number of bytes on the wire between two kept offsets, including a run at `end`. */
uint32_t kafka_wire_length(const tvbuff_t *tvb, uint32_t start, uint32_t end);

/** How many of the `wire_length` bytes that begin with the one at the kept offset `start` are in the tvb. */
uint32_t kafka_kept_length(const tvbuff_t *tvb, uint32_t start, uint32_t wire_length);

/** Is the header of a batch missing from the records field that ends at this kept offset? */
bool kafka_hides_batches(const tvbuff_t *tvb, uint32_t end);

#endif
