/* schema_kind.h
 * Whether a schema is Avro, Protobuf or JSON Schema
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_SCHEMA_KIND_H
#define KAFKA_VALUES_SCHEMA_KIND_H

#include "schemas.h"

/** The kind that a registry names (`type`, such as "PROTOBUF"), else the one that the text shows, else `fallback`. */
kafka_schema_kind kafka_schema_kind_of(kafka_schema_source source, const char *type, const char *text,
                                       kafka_schema_kind fallback);

/** The kind of a parsed schema; `fallback` for those that both Avro and JSON Schema allow: {"type": "string"}. */
kafka_schema_kind kafka_schema_kind_of_json(kafka_json *root, kafka_schema_kind fallback);

#endif
