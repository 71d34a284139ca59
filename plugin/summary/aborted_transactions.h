/* aborted_transactions.h
 * Which fetched batches belong to the aborted transactions that their partition lists
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_ABORTED_TRANSACTIONS_H
#define KAFKA_SUMMARY_ABORTED_TRANSACTIONS_H

#include "message_summary.h"

/** One walk through the batches of a partition. Its aborted transactions are listed when a batch first needs them. */
typedef struct {
    wmem_allocator_t *pool;
    const kafka_partition_row *row; /* the last one of its summary so far; NULL: there is nothing more to list */
    wmem_map_t *by_producer;
} kafka_aborted_walk;

/** Does a batch have aborted records? To be called for the batches in order, markers included. */
bool kafka_pass_batch(kafka_aborted_walk *walk, const kafka_batch_header *header);

#endif
