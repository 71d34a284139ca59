/* protobuf_json.h
 * Converts a Protobuf message to JSON
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_JSON_H
#define KAFKA_VALUES_PROTOBUF_JSON_H

#include "protobuf_fields.h"

/**
 * Appends a message in which kafka_check_protobuf() has found no problem. A repeated field is an array, a map is an
 * object, and a Timestamp is a string. Unknown fields have their numbers as names. One that is neither a varint nor
 * text states its encoding, as in {"fixed32":5}.
 *
 * Nothing on the wire is dropped, so any field that occurs several times is an array, and so is a map that repeats a
 * key. Stored texts of `golden --effects` depend on every byte of this form.
 */
void kafka_append_protobuf(wmem_strbuf_t *json, kafka_protobuf_message message);

/** Appends one occurrence of a field that is not packed. */
void kafka_append_protobuf_value(wmem_strbuf_t *json, const kafka_protobuf_field *field);

/** Appends `count` occurrences of a field, packed or not, as one array. */
void kafka_append_protobuf_array(wmem_strbuf_t *json, const kafka_protobuf_field *fields, unsigned count);

/** Returns false, and appends nothing, unless the message is a Timestamp that a string can express. */
bool kafka_append_protobuf_timestamp(wmem_strbuf_t *json, const kafka_protobuf_message *message);

#endif
