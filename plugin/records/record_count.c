/* record_count.c
 * Tells in advance how many records will be dissected, by the headers of their batches
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "record_count.h"

#include "common.h"
#include "compression/budget.h"
#include "headers.h"

typedef struct {
    uint32_t offset;
    uint64_t records;
} count;

uint64_t
kafka_expect_records(const kafka_reader *r, uint32_t offset, uint32_t end)
{
    kafka_batch_header header;
    uint64_t records = 0;

    /* A damaged header may claim any number. No codec needs less than a byte for a record's offset delta. */
    while (!kafka_headers_only && kafka_next_batch(r, &offset, end, &header))
        if (!header.is_compressed || kafka_decompress_records)
            records +=
                (uint64_t)MIN(ABS(header.records), header.length / (header.is_compressed ? 1 : KAFKA_SHORTEST_RECORD));
    return records;
}

static void
count_field(kafka_reader *r, proto_tree *tree _U_, kafka_role role, const kafka_value *value)
{
    count *later = r->context;

    if (role == KAFKA_RECORDS && value->length > 0 && value->offset >= later->offset)
        later->records += kafka_expect_records(r, value->offset, value->offset + (uint32_t)value->length);
}

uint64_t
kafka_expect_later_records(const kafka_reader *r, uint32_t offset)
{
    count later = { offset, 0 };
    kafka_reader trial = kafka_trial_reader(r, count_field, &later);

    trial.offset = r->message_offset;
    trial.end = r->captured;
    kafka_read_fields(&trial, NULL, r->message);
    return later.records;
}
