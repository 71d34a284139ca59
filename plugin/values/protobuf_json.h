/* protobuf_json.h
 * Converts a Protobuf message to JSON
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_JSON_H
#define KAFKA_VALUES_PROTOBUF_JSON_H

#include "protobuf_fields.h"

/**
 * Appends a message in which kafka_check_protobuf() has found no problem. Unknown fields have their numbers as
 * names. A field is an array if it occurs several times or is packed.
 *
 * With KAFKA_NEEDS_COMPARABLE_VALUES, a repeated field is always an array, a map is an object, and a Timestamp is a
 * string. An unknown field that is neither a varint nor text states its encoding, as in {"fixed32":5}.
 */
void kafka_append_protobuf(wmem_strbuf_t *json, kafka_protobuf_message message);

/** Appends one occurrence of a field of such a message. */
void kafka_append_protobuf_field(wmem_strbuf_t *json, const kafka_protobuf_field *field);

#endif
