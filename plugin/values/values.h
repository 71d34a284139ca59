/* values.h
 * Keys and values of records, by the schemas of a registry
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_VALUES_H
#define KAFKA_VALUES_VALUES_H

#include "choice.h"
#include "compression/decompress.h"
#include "message_type.h"

/** A key or value that names a schema. */
typedef struct {
    kafka_schema_header header;
    kafka_choice choice;
    const char *topic;
    kafka_message_type message;         /* it has no name unless the schema is Protobuf */
    tvbuff_t *unpacked;                 /* what was compressed, as far as it is valid; NULL: nothing */
    kafka_codec_result unpacking;       /* how that went */
    const char *encoding_doubt;         /* why Avro's encoding is only assumed; NULL: it is not */
    bool is_key;
} kafka_schema_match;

/**
 * Finds the schema of the key or value that `r` has to read; `part` is what it belongs to. If its first bytes can be
 * understood in more than one way, what fits a known schema decides. False if it names none, or if nobody wants to see
 * what is in it. Adds no items.
 */
bool kafka_match_schema(const kafka_reader *r, proto_tree *tree, const kafka_record_part_of *part,
                        kafka_schema_match *match);

/**
 * Shows the key or value: its header, the schema's name and origin, the data. The line of `item` says what is in it.
 * Returns that, in packet scope; NULL if it is not known, or if nobody sees it.
 */
const char *kafka_show_matched(kafka_reader *r, proto_tree *tree, proto_item *item, const kafka_schema_match *match);

/** The field for a whole key or value as JSON; 0 if nothing refers to it. */
int kafka_json_field(const proto_tree *tree, bool is_key);

/** Could a filter refer to what is in keys and values, so that records have to be read? */
bool kafka_values_are_wanted(proto_tree *tree);

/** Registers the fields. */
void kafka_register_values(void);

/** Finds the dissectors for JSON and Protobuf. Called once, at handoff. */
void kafka_handoff_values(void);

#endif
