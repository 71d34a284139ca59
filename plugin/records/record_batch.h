/* record_batch.h
 * Message format 2: record batches
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDS_RECORD_BATCH_H
#define KAFKA_RECORDS_RECORD_BATCH_H

#include "common.h"

#define KAFKA_BATCH_FORMAT 2            /* its magic */
#define KAFKA_BATCH_CRC_OFFSET 17
#define KAFKA_BATCH_CODEC_OFFSET 22     /* of the byte with the compression type */
#define KAFKA_BATCH_LAST_DELTA_OFFSET 23 /* of the last record's offset, relative to the base offset */
#define KAFKA_BATCH_PRODUCER_OFFSET 43  /* of the producer's ID, its epoch and the first sequence number */
#define KAFKA_BATCH_SEQUENCE_OFFSET 53
#define KAFKA_BATCH_COUNT_OFFSET 57     /* of the number of records */
#define KAFKA_BATCH_MIN_LENGTH 49       /* minimum length of a batch */

/* Bits of a batch's attributes. */
#define KAFKA_BATCH_HAS_LOG_APPEND_TIME 0x08
#define KAFKA_BATCH_IS_TRANSACTIONAL 0x10
#define KAFKA_BATCH_IS_CONTROL 0x20

extern int hf_kafka_record_aborted;

/**
 * Dissects the batch from the reader's offset to its end (KIP-98). `is_abridged`: records may be missing from it.
 * Returns whether all of its records were read without a fault.
 */
bool kafka_show_record_batch(const kafka_reader *outer, proto_tree *tree, bool opens_records, bool is_abridged);

/** Shows the header of a truncated batch, as far as it is present. */
void kafka_show_cut_batch(const kafka_reader *outer, proto_tree *tree);

/** Registers the fields of batches. */
void kafka_register_record_batch(void);

#endif
