/* batch_json.h
 * Batches and records as JSON
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDS_BATCH_JSON_H
#define KAFKA_RECORDS_BATCH_JSON_H

#include "exported.h"
#include "types/json_writer.h"

/*
 * In the JSON of a message, a records field is a list of batches. A message of the older formats counts as a batch,
 * whose records are the message itself or those that are compressed in it.
 */

/** The writer of the batches that this reader takes; NULL: they are not written. */
static inline kafka_json_writer *
kafka_json_of_batches(const kafka_reader *r)
{
    return G_UNLIKELY(r->json) && r->json->batches_depth > 0 ? r->json : NULL;
}

/** Is the header of a batch being written, and not its records? False for messages inside of a compressed one. */
static inline bool
kafka_is_in_json_header(const kafka_reader *r)
{
    return kafka_json_of_batches(r) && r->json->depth == r->json->batches_depth + 1;
}

/** Begins a batch. */
void kafka_begin_json_batch(kafka_json_writer *json);

/** Ends the header of the batch, and begins its records. */
void kafka_begin_json_records(kafka_json_writer *json, unsigned codec);

/** Adds a record to the batch; its offset is null if it is KAFKA_NO_OFFSET. */
void kafka_write_json_record(kafka_json_writer *json, const kafka_exported_record *record, int64_t offset);

/** Ends the batch, however much of it was read. */
void kafka_end_json_batch(kafka_json_writer *json);

/** Appends the members `control` (of a control record), `key`, `headers` and `value`, each after a comma. */
void kafka_append_record_content(wmem_strbuf_t *json, const kafka_exported_record *record);

#endif
