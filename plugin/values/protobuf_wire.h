/* protobuf_wire.h
 * Protobuf's encoding, as https://protobuf.dev/programming-guides/encoding/ describes it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_WIRE_H
#define KAFKA_VALUES_PROTOBUF_WIRE_H

#include <stddef.h>
#include <stdint.h>

typedef enum {
    KAFKA_PB_VARINT,
    KAFKA_PB_I64,
    KAFKA_PB_LEN,
    KAFKA_PB_SGROUP,
    KAFKA_PB_EGROUP,
    KAFKA_PB_I32,
} kafka_protobuf_wire_type;

/** The types of fields. Their numbers are those of descriptor.proto, which Wireshark uses too. */
typedef enum {
    KAFKA_PB_UNKNOWN,
    KAFKA_PB_DOUBLE,
    KAFKA_PB_FLOAT,
    KAFKA_PB_INT64,
    KAFKA_PB_UINT64,
    KAFKA_PB_INT32,
    KAFKA_PB_FIXED64,
    KAFKA_PB_FIXED32,
    KAFKA_PB_BOOL,
    KAFKA_PB_STRING,
    KAFKA_PB_GROUP,
    KAFKA_PB_MESSAGE,
    KAFKA_PB_BYTES,
    KAFKA_PB_UINT32,
    KAFKA_PB_ENUM,
    KAFKA_PB_SFIXED32,
    KAFKA_PB_SFIXED64,
    KAFKA_PB_SINT32,
    KAFKA_PB_SINT64,
    KAFKA_PB_TYPE_COUNT,
} kafka_protobuf_type;

typedef struct {
    const char *name;
    kafka_protobuf_wire_type wire_type;
} kafka_protobuf_encoding;

extern const kafka_protobuf_encoding kafka_protobuf_encodings[KAFKA_PB_TYPE_COUNT];

typedef struct {
    const uint8_t *at;
    const uint8_t *end;
} kafka_protobuf_bytes;

typedef struct {
    uint64_t number;
    kafka_protobuf_wire_type wire_type;
    kafka_protobuf_bytes content; /* without its length, or without the tags around a group */
    uint64_t value;               /* of VARINT, I64 and I32 */
} kafka_wire_field;

static inline size_t
kafka_protobuf_length(kafka_protobuf_bytes bytes)
{
    return (size_t)(bytes.end - bytes.at);
}

static inline bool
kafka_is_numeric_wire_type(kafka_protobuf_wire_type wire_type)
{
    return wire_type == KAFKA_PB_VARINT || wire_type == KAFKA_PB_I64 || wire_type == KAFKA_PB_I32;
}

/*
 * These functions move past what they read. At the end or at invalid bytes, they return false and do not move.
 */

bool kafka_read_protobuf_varint(kafka_protobuf_bytes *bytes, uint64_t *value);

bool kafka_read_protobuf_number(kafka_protobuf_bytes *bytes, kafka_protobuf_wire_type wire_type, uint64_t *value);

bool kafka_read_wire_field(kafka_protobuf_bytes *message, kafka_wire_field *field);

/** Returns the first field with this number. If there is none, the result is empty, with the number and value 0. */
kafka_wire_field kafka_find_wire_field(kafka_protobuf_bytes message, uint64_t number);

#endif
