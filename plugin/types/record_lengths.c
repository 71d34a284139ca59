/* record_lengths.c
 * The lengths of a record's key, value and headers, which are items of their own
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "record_lengths.h"

#include "number_items.h"
#include "wire_view.h"
#include "wireshark/registrar.h"

static int hf_key = -1;
static int hf_value = -1;
static int hf_header_key = -1;
static int hf_header_value = -1;

static hf_register_info fields[] = {
    { &hf_key,
      { "key length", "kafka.record.key.length", FT_INT32, BASE_DEC, NULL, 0,
        "Length of the record's key in bytes; absent if it is null", HFILL } },
    { &hf_value,
      { "value length", "kafka.record.value.length", FT_INT32, BASE_DEC, NULL, 0,
        "Length of the record's value in bytes; absent if it is null", HFILL } },
    { &hf_header_key,
      { "key length", "kafka.record.header.key.length", FT_INT32, BASE_DEC, NULL, 0,
        "Length of the header's key in bytes", HFILL } },
    { &hf_header_value,
      { "value length", "kafka.record.header.value.length", FT_INT32, BASE_DEC, NULL, 0,
        "Length of the header's value in bytes; absent if it is null", HFILL } },
};

void
kafka_show_part_length(const kafka_reader *r, proto_tree *tree, kafka_role role, length_kind kind, uint32_t start,
                       uint32_t prefix, int32_t length)
{
    int hf = role == KAFKA_RECORD_KEY          ? hf_key
             : role == KAFKA_RECORD_VALUE      ? hf_value
             : role == KAFKA_RECORD_HEADER_KEY ? hf_header_key
                                               : hf_header_value;

    if (!kafka_wants_detail(tree, hf))
        return;

    proto_item *item = kafka_add_int(tree, hf, r->tvb, start, prefix, length);
    if (kind == LENGTH_VARINT)
        kafka_name_wire_type(item, "varint");
}

void
kafka_register_record_lengths(void)
{
    kafka_adopt_fields(proto_kafka_records, fields, array_length(fields));
}
