/* message_type.c
 * How keys and values name the type of their Protobuf message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "message_type.h"

#include "report.h"
#include "schema_registry.h"
#include "types/lengths.h"
#include "wireshark/builtin.h"
#include "wireshark/needs.h"
#include "wireshark/registrar.h"

#define REF_NAME  0x0a /* the key of Ref's only field, name = 1 */
#define LEAST_KEY 8    /* of a field in any message: fields are numbered from 1 */

static int hf_number = -1;
static int hf_name = -1;

static hf_register_info fields[] = {
    { &hf_number,
      { "messageIndex", "kafka.registry.message_number", FT_UINT32, BASE_DEC, NULL, 0,
        "Index of the message type among all that an AWS Glue schema has, sorted by name", HFILL } },
    { &hf_name,
      { "messageType", "kafka.registry.message_type", FT_STRING, BASE_NONE, NULL, 0,
        "Name of the message type, from an Apicurio serializer", HFILL } },
};

/* Confluent's indexes (MessageIndexes), if all of them are valid. */
static bool
show_indexes(kafka_reader *r, proto_tree *tree, const kafka_message_types *types, const char **message)
{
    kafka_reader trial = *r;

    trial.quiet = true;
    const char *indexes = kafka_show_message_indexes(&trial, NULL);
    if (!indexes)
        return false;
    *message = kafka_message_type_at(types, indexes);
    kafka_show_message_indexes(r, tree);
    return true;
}

/* AWS Glue's number (ProtobufWireFormatEncoder, MessageIndexFinder): a varint, but not a zig-zag one. */
static bool
show_number(kafka_reader *r, proto_tree *tree, const kafka_message_types *types, const char **message)
{
    kafka_reader trial = *r;
    uint32_t number, length;

    trial.quiet = true;
    if (!peek_uvarint(&trial, NULL, hf_number, &number, &length))
        return false;
    *message = kafka_message_type_numbered(types, number);
    proto_tree_add_uint(tree, hf_number, r->tvb, (int)r->offset, (int)length, number);
    r->offset += length;
    return true;
}

/*
 * Apicurio's name (ProtobufSerializer, ref.proto): the message Ref behind its length. Indexes like Confluent's can
 * follow, if apicurio.registry.serde.send-indexes is set. Version 2 has no Ref if the record's headers name the schema.
 * Other data can look like one: but for `is_certain`, the schema must have the type.
 */
static bool
show_name(kafka_reader *r, proto_tree *tree, const kafka_message_types *types, bool is_certain, const char **message)
{
    kafka_reader ref = *r;
    const char *exact = NULL;
    uint32_t length, prefix;

    ref.quiet = true;
    if (!peek_uvarint(&ref, NULL, hf_name, &length, &prefix) || length > left(&ref) - prefix || length == 0)
        return false;
    ref.offset += prefix;
    ref.end = ref.offset + length;
    if (tvb_get_uint8(ref.tvb, (int)ref.offset++) != REF_NAME ||
        !peek_uvarint(&ref, NULL, hf_name, &length, &prefix) || length != left(&ref) - prefix)
        return false;

    const char *name = (const char *)tvb_get_string_enc(r->pinfo->pool, ref.tvb, (int)(ref.offset + prefix),
                                                        (int)length, ENC_UTF_8);
    *message = kafka_message_type_named(types, name);
    if (!*message && !is_certain)
        return false;
    proto_tree_add_string(tree, hf_name, r->tvb, (int)r->offset, (int)(ref.end - r->offset), name);
    r->offset = ref.end;
    if (left(r) > 0 && tvb_get_uint8(r->tvb, (int)r->offset) < LEAST_KEY && show_indexes(r, tree, types, &exact) &&
        exact)
        *message = exact;
    return true;
}

bool
kafka_show_message_type(kafka_reader *r, proto_tree *tree, const kafka_schema_header *header, kafka_schema *schema,
                        const char **message)
{
    const kafka_message_types *types = kafka_schema_messages(schema);
    kafka_reader headers = *r;
    bool is_valid = true;

    *message = NULL;
    switch (header->form) {
    case KAFKA_HEADER_RECORD:
        headers.offset = header->indexes;
        headers.end = header->indexes_end;
        if (header->indexes_end > 0)    /* the record's headers show them */
            show_indexes(&headers, NULL, types, message);
        else
            show_name(r, tree, types, false, message);
        break;
    case KAFKA_HEADER_ID:
        is_valid = show_name(r, tree, types, false, message) || show_indexes(r, tree, types, message);
        break;
    case KAFKA_HEADER_LONG_ID:
        show_name(r, tree, types, true, message);
        break;
    case KAFKA_HEADER_GLUE:
        is_valid = show_number(r, tree, types, message);
        break;
    default:
        break;
    }
    if (!is_valid && !r->quiet) {
        const char *problem = "Invalid index of a Protobuf message type";
        kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_BAD_VALUE, "%s", problem);
        kafka_report_problem(problem);
    }

    /* Without a type's name, messages that differ only in their indexes would look alike. */
    bool has_index = header->form == KAFKA_HEADER_ID || header->form == KAFKA_HEADER_GLUE;
    if (has_index && !*message && !r->quiet && kafka_statistic_needs(KAFKA_NEEDS_COMPARABLE_VALUES))
        kafka_report_problem("Its Protobuf schema has no message type with its index");
    return is_valid;
}

/* ------------------------------------------------------------------------------------------------------------------ */

void
kafka_register_message_types(void)
{
    kafka_adopt_fields(proto_kafka_values, fields, array_length(fields));
}
