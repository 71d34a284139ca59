/* batch_check.h
 * The state of a check of batches, which batch_rules.c and record_rules.c share
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_RULES_BATCH_CHECK_H
#define KAFKA_DIAGNOSIS_RULES_BATCH_CHECK_H

#include "message/context.h"
#include "records/headers.h"
#include "violations.h"

typedef struct {
    kafka_dissection *m;
    const kafka_partition_row *row;
    kafka_batch_header batch; /* or a message of format 0 or 1 */
    const uint8_t *bytes;     /* of the batch */
    bool reads_records;
    bool is_unlimited; /* not a sample */
    bool is_partial;   /* some records were not checked */
    size_t allowance;  /* bytes that may still be decompressed */
    uint64_t cost;
} kafka_batch_check;

/** Adds a violation at an offset in the current batch. */
#define KAFKA_BATCH_VIOLATION(c, rule, at, format, ...)                                                   \
    ((c)->row->records->has_violation = true,                                                             \
     KAFKA_VIOLATION((c)->m, rule, (c)->row->topic, (c)->batch.offset + (at), "in partition %d, " format, \
                     (c)->row->partition, __VA_ARGS__))

/** Checks the CRC, the compression and the records of the current batch, of which `kept` bytes are present. */
void kafka_check_batch_content(kafka_batch_check *c, uint32_t kept);

#endif
