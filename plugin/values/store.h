/* store.h
 * The bounded memory and work that the schemas of a source may take
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_STORE_H
#define KAFKA_VALUES_STORE_H

#include "avro/json.h"
#include "avro/pool.h"

/**
 * Where schemas come from. A schema can have types of its own source and of those before it. Data is decoded by what
 * was captured with it, if that is there: a folder can be old, or of another registry.
 */
typedef enum {
    KAFKA_SCHEMAS_OF_FOLDER,
    KAFKA_SCHEMAS_OF_CAPTURE,
    KAFKA_SCHEMA_SOURCES
} kafka_schema_source;

/** A zeroed record of `size` bytes that lives as long as the source's schemas, created on first use. NULL: no room. */
void *kafka_schemas_record(kafka_schema_source source, const char *key, size_t size);

/** The record with that key; NULL if there is none. Records and schemas must have different keys. */
void *kafka_schemas_find_record(kafka_schema_source source, const char *key);

/** Sets or replaces the record of a key. `value` is in kafka_schemas_memory(). False if there is no room. */
bool kafka_schemas_set_record(kafka_schema_source source, const char *key, void *value);

/** The memory that lives as long as the source's schemas. */
kafka_pool *kafka_schemas_memory(kafka_schema_source source);

/** A copy of a name in that memory, shared with earlier copies. NULL for NULL, or if there is no room. */
const char *kafka_schemas_intern(kafka_schema_source source, const char *name);

/**
 * Parses JSON with schemas of the source, or about them. NULL if it is none, or if a capture had so much that no
 * registry has: anybody can send more.
 */
kafka_json *kafka_schemas_parse(kafka_schema_source source, const char *text, size_t length);

/** The same, but `is_refused` tells a text that exceeds a limit from one that is invalid. */
kafka_json *kafka_schemas_try_parse(kafka_schema_source source, const char *text, size_t length, bool *is_refused);

/**
 * Counts looks at schemas that others may need. False if a source's schemas have cost too many: anybody can make them
 * refer to each other so that finding a type takes hours.
 */
bool kafka_schemas_look(kafka_schema_source source, unsigned looks);

/** The memory for what is made of the texts of a source's schemas. */
kafka_pool *kafka_schema_pool(kafka_schema_source source);

#define KAFKA_NO_SCHEMA_MEMORY "The memory for schemas is used up"

/** Records why something could not be learned; `cause` is a static string. NULL begins the next thing to learn. */
void kafka_set_schema_loss(kafka_schema_source source, const char *cause);

/** Why something was lost since then, including for lack of memory; NULL if nothing was. */
const char *kafka_schema_loss(kafka_schema_source source);

/** Empties kafka_schema_pool(), and renews the budgets for parsing and lookups. */
void kafka_clear_store_content(kafka_schema_source source);

/** Frees everything. The store opens again when it is next used. */
void kafka_close_store(kafka_schema_source source);

#endif
