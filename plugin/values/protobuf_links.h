/* protobuf_links.h
 * Finds a Protobuf type by its name, in a schema or in those that it imports
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_LINKS_H
#define KAFKA_VALUES_PROTOBUF_LINKS_H

#include "protobuf_declarations.h"
#include "schemas.h"

/** Returns the type that the schema itself declares with this full name, or NULL. */
const kafka_declared_type *kafka_find_declared_type(kafka_schema *schema, const char *name);

/** Returns the line of the first syntax error in the schema, or 0. */
unsigned kafka_protobuf_error_line(kafka_schema *schema);

/**
 * Returns the schema whose types a serializer counts. That is `schema`, unless it consists only of an `import public`
 * of a known schema (ProtobufSchema.effectiveFile in Confluent's client).
 */
kafka_schema *kafka_effective_schema(kafka_schema *schema);

/** Returns the message or enum that is the type of a field of `message`. NULL if it is unknown or a scalar. */
const kafka_declared_type *kafka_target_of(const kafka_declared_type *message, kafka_declared_field *field);

#endif
