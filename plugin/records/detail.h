/* detail.h
 * Divides the items of a packet among its records, so that details give way before records do
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDS_DETAIL_H
#define KAFKA_RECORDS_DETAIL_H

#include "types/reader.h"
#include "wireshark/side_tree.h"

/** Tells how many records are to be expected from a records field on. */
typedef enum {
    KAFKA_COUNT_NOTHING, /* the field has no headers to count by */
    KAFKA_COUNT_FIELD,
    KAFKA_COUNT_MESSAGE, /* the reader is in the body of a message, which may have more such fields */
} kafka_record_count;

/**
 * Calls `add_records` for the records field from the reader's offset to its end. The functions below may be called only
 * within that call. The field's items do not count against Wireshark's limit, so later partitions keep their room.
 */
void kafka_add_record_items(const kafka_reader *r, proto_tree *tree, kafka_record_count count,
                            kafka_tree_filler add_records, void *context);

/**
 * Must precede each record and each batch. It sets kafka_omitted_items for that, and says in the tree what is left out
 * from there on. Returns false if there is no room at all.
 */
bool kafka_admit_record(const kafka_reader *r, proto_tree *tree, bool is_batch);

/** Counts a header's bytes, of which its items have a copy. */
void kafka_count_record_header(const kafka_value *key, const kafka_value *value);

/**
 * Takes the records from the reader's offset to its end, for which there is no room. If only the display lacks room,
 * `add_rest` gets a tree for filters, or none for exports. Returns whether it was called.
 */
bool kafka_omit_records(kafka_reader *r, proto_tree *tree, kafka_tree_filler add_rest, void *context);

/**
 * Decodes a record's key or value with kafka_show_key() or kafka_show_value(), and returns their result. If decoded
 * values have given way, only the referenced fields are added.
 */
const char *kafka_decode_record_part(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *key,
                                     const kafka_value *part);

#endif
