/* protobuf_wire.c
 * Protobuf's encoding, as https://protobuf.dev/programming-guides/encoding/ describes it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "protobuf_wire.h"

const kafka_protobuf_encoding kafka_protobuf_encodings[KAFKA_PB_TYPE_COUNT] = {
    [KAFKA_PB_UNKNOWN] = { "unknown", KAFKA_PB_LEN },   [KAFKA_PB_DOUBLE] = { "double", KAFKA_PB_I64 },
    [KAFKA_PB_FLOAT] = { "float", KAFKA_PB_I32 },       [KAFKA_PB_INT64] = { "int64", KAFKA_PB_VARINT },
    [KAFKA_PB_UINT64] = { "uint64", KAFKA_PB_VARINT },  [KAFKA_PB_INT32] = { "int32", KAFKA_PB_VARINT },
    [KAFKA_PB_FIXED64] = { "fixed64", KAFKA_PB_I64 },   [KAFKA_PB_FIXED32] = { "fixed32", KAFKA_PB_I32 },
    [KAFKA_PB_BOOL] = { "bool", KAFKA_PB_VARINT },      [KAFKA_PB_STRING] = { "string", KAFKA_PB_LEN },
    [KAFKA_PB_GROUP] = { "group", KAFKA_PB_SGROUP },    [KAFKA_PB_MESSAGE] = { "message", KAFKA_PB_LEN },
    [KAFKA_PB_BYTES] = { "bytes", KAFKA_PB_LEN },       [KAFKA_PB_UINT32] = { "uint32", KAFKA_PB_VARINT },
    [KAFKA_PB_ENUM] = { "enum", KAFKA_PB_VARINT },      [KAFKA_PB_SFIXED32] = { "sfixed32", KAFKA_PB_I32 },
    [KAFKA_PB_SFIXED64] = { "sfixed64", KAFKA_PB_I64 }, [KAFKA_PB_SINT32] = { "sint32", KAFKA_PB_VARINT },
    [KAFKA_PB_SINT64] = { "sint64", KAFKA_PB_VARINT },
};

bool
kafka_read_protobuf_varint(kafka_protobuf_bytes *bytes, uint64_t *value)
{
    const uint8_t *at = bytes->at;

    *value = 0;
    for (unsigned shift = 0; at < bytes->end && shift < 64; shift += 7) {
        uint8_t byte = *at++;
        if (shift == 63 && byte > 1)
            return false;
        *value |= (uint64_t)(byte & 0x7f) << shift;
        if (byte < 0x80) {
            bytes->at = at;
            return true;
        }
    }
    return false;
}

bool
kafka_read_protobuf_number(kafka_protobuf_bytes *bytes, kafka_protobuf_wire_type wire_type, uint64_t *value)
{
    if (wire_type == KAFKA_PB_VARINT)
        return kafka_read_protobuf_varint(bytes, value);

    size_t size = wire_type == KAFKA_PB_I64 ? sizeof(uint64_t) : sizeof(uint32_t);
    if (size > kafka_protobuf_length(*bytes))
        return false;
    *value = 0;
    for (size_t i = 0; i < size; i++)
        *value |= (uint64_t)bytes->at[i] << (8 * i);
    bytes->at += size;
    return true;
}

/* The tags that begin and end a group have no content here. */
static bool
read_tag_and_content(kafka_protobuf_bytes *rest, kafka_wire_field *field)
{
    uint64_t tag, length;

    if (!kafka_read_protobuf_varint(rest, &tag) || (tag & 7) > KAFKA_PB_I32)
        return false;
    *field = (kafka_wire_field){ tag >> 3, (kafka_protobuf_wire_type)(tag & 7), *rest, 0 };
    if (field->wire_type == KAFKA_PB_LEN) {
        if (!kafka_read_protobuf_varint(rest, &length) || length > kafka_protobuf_length(*rest))
            return false;
        field->content.at = rest->at;
        rest->at += length;
    } else if (kafka_is_numeric_wire_type(field->wire_type)) {
        if (!kafka_read_protobuf_number(rest, field->wire_type, &field->value))
            return false;
    }
    field->content.end = rest->at;
    return true;
}

static bool
read_group(kafka_protobuf_bytes *rest, kafka_wire_field *group)
{
    kafka_wire_field inner;
    size_t depth = 1;

    while (read_tag_and_content(rest, &inner)) {
        if (inner.wire_type == KAFKA_PB_SGROUP)
            depth++;
        else if (inner.wire_type == KAFKA_PB_EGROUP)
            depth--;
        if (depth == 0)
            return inner.number == group->number;
        group->content.end = rest->at;
    }
    return false;
}

bool
kafka_read_wire_field(kafka_protobuf_bytes *message, kafka_wire_field *field)
{
    kafka_protobuf_bytes rest = *message;

    if (!read_tag_and_content(&rest, field) || field->wire_type == KAFKA_PB_EGROUP)
        return false;
    if (field->wire_type == KAFKA_PB_SGROUP && !read_group(&rest, field))
        return false;
    *message = rest;
    return true;
}

kafka_wire_field
kafka_find_wire_field(kafka_protobuf_bytes message, uint64_t number)
{
    kafka_wire_field field;

    while (kafka_read_wire_field(&message, &field))
        if (field.number == number)
            return field;
    return (kafka_wire_field){ .content = { message.end, message.end } };
}
