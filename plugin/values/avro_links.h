/* avro_links.h
 * Avro's schemas with the types of others
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_AVRO_LINKS_H
#define KAFKA_VALUES_AVRO_LINKS_H

#include "schemas.h"

/**
 * The type of an Avro schema, complete: with the types that it has from other schemas. These are looked up among those
 * that the schema refers to, and else by their names. NULL if something is missing or has an error, which
 * kafka_schema_problem() tells. It is tried again when further schemas are known.
 *
 * Each schema is compiled once, whatever refers to it, so that all of them cost what their texts explain.
 */
const kafka_avro_type *kafka_schema_avro(kafka_schema *schema);

/** Why kafka_schema_avro() has returned NULL. */
char *kafka_schema_problem(wmem_allocator_t *allocator, const kafka_schema *schema);

/** Do two Avro schemas decode and display all values alike? Incomplete ones are compared by their texts. */
bool kafka_avro_schemas_are_alike(kafka_schema *one, kafka_schema *other);

/** Computes the fingerprints of all Avro schemas that are complete now, which are keys then. */
void kafka_schemas_add_fingerprints(void);

#endif
