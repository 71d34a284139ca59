/* fields.c
 * Fields and subtrees of the types themselves
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "fields.h"

#include "labels.h"
#include "references.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/registrar.h"

int hf_kafka_length = -1;
int hf_kafka_compact_length = -1;
int hf_kafka_string_length = -1;
int hf_kafka_compact_string_length = -1;
int hf_kafka_struct_marker = -1;
int hf_kafka_tagged_fields = -1;
int hf_kafka_tagged_fields_count = -1;
int hf_kafka_tagged_field = -1;
int hf_kafka_tag = -1;
int hf_kafka_tag_size = -1;
int hf_kafka_tag_data = -1;
int hf_kafka_size = -1;
int hf_kafka_undecoded = -1;
int hf_kafka_schema_file = -1;

int ett_kafka_array = -1;
int ett_kafka_only_element = -1;
int ett_kafka_folded = -1;
int ett_kafka_string = -1;
int ett_kafka_tagged_fields = -1;
int ett_kafka_tagged_field = -1;

static const value_string struct_markers[] = {
    { (uint32_t)-1, "null" },
    { 0, "null" },                      /* of a tagged field */
    { 1, "present" },
    { 0, NULL },
};

static hf_register_info own_fields[] = {
    { &hf_kafka_length,
      { "length", "kafka.length", FT_INT32, BASE_DEC, NULL, 0,
        "Number of array elements or length of records in bytes; -1: null", HFILL } },
    { &hf_kafka_compact_length,
      { "length", "kafka.compact_length", FT_UINT32, BASE_CUSTOM, CF_FUNC(kafka_format_compact_length), 0,
        "Number of array elements or length of records in bytes, plus 1; 0: null", HFILL } },
    { &hf_kafka_string_length,
      { "length", "kafka.string_length", FT_INT32, BASE_DEC, NULL, 0,
        "Length of a string or byte array; -1: null. Only with kafka.show_string_bytes_lengths", HFILL } },
    { &hf_kafka_compact_string_length,
      { "length", "kafka.compact_string_length", FT_UINT32, BASE_CUSTOM, CF_FUNC(kafka_format_compact_length), 0,
        "Length of a string or byte array, plus 1; 0: null. Only with kafka.show_string_bytes_lengths", HFILL } },
    { &hf_kafka_struct_marker,
      { "marker", "kafka.struct_marker", FT_INT8, BASE_DEC, VALS(struct_markers), 0,
        "Whether the nullable struct is present", HFILL } },
    { &hf_kafka_tagged_fields,
      { "tagged_fields", "kafka.tagged_fields", FT_UINT32, BASE_DEC, NULL, 0,
        "Number of tagged fields at the end of a struct", HFILL } },
    { &hf_kafka_tagged_fields_count,
      { "count", "kafka.tagged_fields.count", FT_UINT32, BASE_DEC, NULL, 0, "Number of tagged fields that follow",
        HFILL } },
    { &hf_kafka_tagged_field,
      { "tagged_field", "kafka.tagged_field", FT_NONE, BASE_NONE, NULL, 0,
        "Optional field with its tag and its size in front", HFILL } },
    { &hf_kafka_tag,
      { "tag", "kafka.tagged_field_tag", FT_UINT64, BASE_HEX, NULL, 0, "Number of a tagged field", HFILL } },
    { &hf_kafka_tag_size,
      { "size", "kafka.tagged_field_size", FT_UINT32, BASE_DEC, NULL, 0, "Length of the tagged field in bytes",
        HFILL } },
    { &hf_kafka_tag_data,
      { "data", "kafka.tagged_field_data", FT_BYTES, BASE_NONE | BASE_SHOW_UTF_8_PRINTABLE, NULL, 0,
        "Data of a tagged field; visible if the field is not in the schema of this version", HFILL } },
    { &hf_kafka_size,
      { "size", "kafka.len", FT_INT32, BASE_DEC, NULL, 0, "Length of the message that follows, in bytes", HFILL } },
    { &hf_kafka_undecoded,
      { "Undecoded", "kafka.undecoded", FT_BYTES, BASE_NONE, NULL, 0, "Part of a message that was not decoded",
        HFILL } },
    { &hf_kafka_schema_file,
      { "Schema file", "kafka.schema_file", FT_STRING, BASE_NONE, NULL, 0,
        "File in kafka.message_schemas by which this message is decoded, because Apache Kafka has none like it",
        HFILL } },
};

static int *const own_trees[] = {
    &ett_kafka_array, &ett_kafka_only_element, &ett_kafka_folded,
    &ett_kafka_string,
    &ett_kafka_tagged_fields,
    &ett_kafka_tagged_field,
};

void
kafka_register_fields(void)
{
    kafka_adopt_fields(proto_kafka, own_fields, array_length(own_fields));
    kafka_add_common_fields(own_fields, array_length(own_fields));
    proto_register_subtree_array(own_trees, array_length(own_trees));
}
