/* headers.h
 * The headers of batches and messages, without what is in them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDS_HEADERS_H
#define KAFKA_RECORDS_HEADERS_H

#include "types/reader.h"

/** Who produced a batch; negative: a producer that is not idempotent, or an older format. */
typedef struct {
    int64_t id;
    int16_t epoch;
    int32_t sequence; /* of the first record */
} kafka_producer;

/** What the header of a batch, or of a message of format 0 or 1, says. */
typedef struct {
    uint32_t offset; /* where it begins in the reader's tvb */
    uint32_t length; /* of all of it, in bytes */
    int8_t magic;    /* 2: a batch */
    uint8_t codec;   /* a kafka_codec, or another number up to 7 */
    bool is_compressed;
    bool is_control; /* it has a marker of a transaction, which consumers do not pass on */
    int64_t base_offset; /* of the first record; of a compressed message of format 0 or 1, the last */
    int64_t last_offset;
    int64_t records; /* -1: a compressed message of format 0 or 1 does not say */
    int64_t first_timestamp, max_timestamp; /* milliseconds since 1970; -1: none, as in format 0 */
    uint32_t crc;
    kafka_producer producer;

    /* Only in a batch; else 0. The numbers are those on the wire, which may be invalid. */
    uint8_t attributes; /* the last byte of that field: see KAFKA_BATCH_IS_TRANSACTIONAL */
    int32_t declared_records, last_offset_delta;
} kafka_batch_header;

/** The number of bytes at the start of a batch or message of this format that kafka_next_batch() needs. */
uint32_t kafka_batch_header_length(int8_t magic);

/**
 * Reads the header of the batch or message at `*offset` and moves on to the next one; `end` is that of the records
 * field. False at the end, if the header is not captured, and if the last one is cut or has a length that can't be.
 */
bool kafka_next_batch(const kafka_reader *r, uint32_t *offset, uint32_t end, kafka_batch_header *header);

/** Is it certain that a records field of `size` bytes on the wire is not empty, but has no first batch to read? */
bool kafka_lacks_first_batch(const kafka_reader *r, uint32_t offset, uint32_t size);

/** Is it certain that the bytes from `offset` to the `end` of a records field are only the beginning of a batch? */
bool kafka_is_partial_batch(const kafka_reader *r, uint32_t offset, uint32_t end);

/**
 * How many records there are in a records field, by the headers of its batches alone. -1 if that can't be told
 * without decompressing messages of formats 0 and 1. Batches that are cut don't count. The records of control batches
 * are counted in `markers` instead.
 */
int64_t kafka_count_records(const kafka_reader *r, uint32_t offset, uint32_t length, int64_t *markers);

#endif
