/* record_batch.h
 * Message format 2: record batches
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDS_RECORD_BATCH_H
#define KAFKA_RECORDS_RECORD_BATCH_H

#include "common.h"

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
