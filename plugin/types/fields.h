/* fields.h
 * Fields and subtrees of the types themselves
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_FIELDS_H
#define KAFKA_TYPES_FIELDS_H

#include <epan/packet.h>

/* Parts of types. */
extern int hf_kafka_length;
extern int hf_kafka_compact_length;
extern int hf_kafka_string_length;
extern int hf_kafka_compact_string_length;
extern int hf_kafka_struct_marker;
extern int hf_kafka_tagged_fields;
extern int hf_kafka_tagged_fields_count;
extern int hf_kafka_tagged_field;
extern int hf_kafka_tag;
extern int hf_kafka_tag_size;
extern int hf_kafka_tag_data;

/* A message as a whole. */
extern int hf_kafka_size;
extern int hf_kafka_undecoded;
extern int hf_kafka_schema_file;

extern int ett_kafka_array;
extern int ett_kafka_only_element;       /* of an array with one: it is open at first */
extern int ett_kafka_folded;             /* of the compact tree: its line has the values below it */
extern int ett_kafka_string;
extern int ett_kafka_tagged_fields;
extern int ett_kafka_tagged_field;

/** Registers these. */
void kafka_register_fields(void);

#endif
