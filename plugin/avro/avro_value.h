/* avro_value.h
 * Avro's binary encoding, read by a schema
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_AVRO_VALUE_H
#define KAFKA_AVRO_VALUE_H

#include "avro/avro_schema.h"
#include "types/reader.h"

/** Do the bytes from the reader's offset to its end fit the schema, with none left over? Adds no items. */
bool kafka_avro_fits(const kafka_reader *r, const kafka_avro_type *schema);

/** What the JSON of a value does not tell. The texts are in packet scope, and NULL where they do not apply. */
typedef struct {
    const char *branches;               /* a JSON object with the branches of its ambiguous unions, by their paths */
    const char *problem;                /* why there is no JSON, or why it would lose a part of the value */
} kafka_avro_result;

/**
 * Shows the value from the reader's offset to its end: an item for each value in it, over exactly its bytes. The fields
 * of a record are directly under `tree`. What does not fit the schema is shown as bytes, with an expert info that says
 * where in the schema it is. Returns the value as JSON, cut to what a line has room for; NULL if nobody sees it.
 * `hf_json` is a field for the whole value as JSON, or 0; it is left out if the value does not fit or is too long.
 * `result` is filled unless it is NULL, and requires `hf_json`.
 *
 * Numbers and lengths in the value are never trusted: what one value can cost is bounded by its length.
 */
const char *kafka_avro_show(kafka_reader *r, proto_tree *tree, const kafka_avro_type *schema, int hf_json,
                            kafka_avro_result *result);

/** Shows a value that is only bytes, without the length that Avro has in front of them. */
void kafka_avro_show_bare(kafka_reader *r, proto_tree *tree, const kafka_avro_type *schema, int hf_json);

#endif
