/* avro_fields.h
 * The fields that show Avro's values
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_AVRO_FIELDS_H
#define KAFKA_AVRO_FIELDS_H

#include "avro_text.h"
#include "types/reader.h"

extern int hf_kafka_avro_record;
extern int hf_kafka_avro_array;
extern int hf_kafka_avro_map;
extern int hf_kafka_avro_rest;
extern int hf_kafka_avro_branch;
extern int ett_kafka_avro;

/** The field for all values of a type that has no others in it: kafka.avro.long. */
int kafka_avro_field_of(const kafka_avro_type *type);

/** Types whose values filters can compare with each other, so that one field can have them. */
typedef enum {
    KAFKA_AVRO_NUMBERS,
    KAFKA_AVRO_BOOLEANS,
    KAFKA_AVRO_STRINGS,                 /* and symbols of enums */
    KAFKA_AVRO_BINARY,
    KAFKA_AVRO_TIMES,
    KAFKA_AVRO_CLASSES                  /* their number; null has none */
} kafka_avro_class;

/** The class of a type that has no others in it. */
kafka_avro_class kafka_avro_class_of(const kafka_avro_type *type);

/**
 * Shows a value that the reader has just read, from `start` on; `hf` has fields of its own for it by their class, or is
 * NULL. Returns NULL if nothing refers to it.
 */
proto_item *kafka_avro_show_leaf(const kafka_reader *r, proto_tree *tree, const int *hf, uint32_t start,
                                 const kafka_avro_leaf *leaf);

/** Does a filter refer to values by their place in the schema: kafka.avro.field? */
bool kafka_avro_places_are_wanted(const proto_tree *tree);

/** Adds the place, like items.price, to the value that the reader has just read. */
void kafka_avro_add_place(const kafka_reader *r, proto_tree *tree, uint32_t start, const char *place);

/** Registers the fields. */
void kafka_register_avro_fields(void);

#endif
