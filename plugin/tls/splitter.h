/* splitter.h
 * Cuts the bytes of a direction into records, and finds the next record after a hole
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TLS_SPLITTER_H
#define KAFKA_TLS_SPLITTER_H

#include "piece.h"

/** Initially zero. It needs no keys. */
typedef struct {
    uint64_t end;        /* the position after the last byte that it has received; 0: it has received none */
    uint64_t record_end; /* the position after the last record that it has passed on */
    GByteArray *rest;    /* the last bytes, which do not complete a record; NULL: there are none */
    GArray *frames;      /* uint32_t: those that have supplied `rest` */
    kafka_arrival arrival;
    bool is_aligned; /* A record begins at `record_end`. */
    bool has_hole;   /* after `record_end` */
} kafka_tls_splitter;

/**
 * Receives the bytes of a segment at a position of its TCP stream, and passes on the records that they complete. Bytes
 * that precede earlier ones are ignored. If bytes are missing, the record that they end is passed on without its end.
 */
void kafka_split_records(kafka_tls_splitter *splitter, uint64_t position, const kafka_tls_piece *segment,
                         kafka_tls_sink sink, void *context);

/** Returns whether a record has begun. If so, sets `record` to its beginning, which is valid until the next call. */
bool kafka_unfinished_record(const kafka_tls_splitter *splitter, kafka_tls_piece *record);

/** Frees what it holds. */
void kafka_clear_splitter(kafka_tls_splitter *splitter);

#endif
