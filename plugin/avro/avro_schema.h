/* avro_schema.h
 * Avro's schemas
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_AVRO_SCHEMA_H
#define KAFKA_AVRO_SCHEMA_H

#include <epan/packet.h>
#include <stdint.h>

#include "avro/json.h"
#include "avro/pool.h"

/*
 * A schema is compiled once from its JSON text, as Avro's specification 1.12 has it, into types that point to each
 * other; a record can contain itself. Types of other schemas are filled in later: see avro_links.h.
 */

typedef enum {
    KAFKA_AVRO_NULL,
    KAFKA_AVRO_BOOLEAN,
    KAFKA_AVRO_INT,
    KAFKA_AVRO_LONG,
    KAFKA_AVRO_FLOAT,
    KAFKA_AVRO_DOUBLE,
    KAFKA_AVRO_BYTES,
    KAFKA_AVRO_STRING,
    KAFKA_AVRO_PRIMITIVES,              /* their number */
    KAFKA_AVRO_FIXED = KAFKA_AVRO_PRIMITIVES,
    KAFKA_AVRO_ENUM,
    KAFKA_AVRO_ARRAY,
    KAFKA_AVRO_MAP,
    KAFKA_AVRO_UNION,
    KAFKA_AVRO_RECORD,
    KAFKA_AVRO_LINK                     /* a type of another schema that is not filled in yet; no value has it */
} kafka_avro_kind;

/** What a value means beyond its type. A logical type that the specification does not allow there counts as none. */
typedef enum {
    KAFKA_AVRO_PLAIN,
    KAFKA_AVRO_DECIMAL,
    KAFKA_AVRO_UUID,
    KAFKA_AVRO_DATE,
    KAFKA_AVRO_TIME,
    KAFKA_AVRO_TIMESTAMP,
    KAFKA_AVRO_LOCAL_TIMESTAMP,
    KAFKA_AVRO_DURATION
} kafka_avro_logical;

#define KAFKA_AVRO_MOST_DIGITS 100 /* of a decimal behind the point; with more it is shown as bytes */

typedef struct kafka_avro_type kafka_avro_type;

/** A field of a record. */
typedef struct {
    const char *name;
    const kafka_avro_type *type;
    const int *hf;                      /* of its own, by kafka_avro_class, for schemas of the folder; else NULL */
} kafka_avro_field;

struct kafka_avro_type {
    kafka_avro_kind kind;
    kafka_avro_logical logical;
    const char *name;                   /* with its namespace; of a type without a name: its kind, as in a schema */
    uint32_t size;                      /* of a fixed, in bytes */
    unsigned digits;                    /* behind the point: of a decimal, or of seconds */
    unsigned count;                     /* of what follows */
    union {
        kafka_avro_field *fields;       /* of a record */
        const char **symbols;           /* of an enum */
        const kafka_avro_type **types;  /* a union's branches; the one type of an array's or a map's elements */
    };
};

/** A name in a schema whose type is not defined before it: in another schema, or further on. */
typedef struct kafka_avro_link kafka_avro_link;
struct kafka_avro_link {
    kafka_avro_link *next;
    const char *full_name;              /* with the namespace around it */
    const char *name;                   /* as the schema has it */
    kafka_avro_type *type;              /* becomes a copy of the type with that name */
};

/** What a schema says by itself. */
typedef struct {
    const kafka_avro_type *type;        /* NULL: the schema has an error */
    wmem_map_t *names;                  /* full name -> kafka_avro_type of its named types; NULL: it has none */
    kafka_avro_link *links;
    const char *problem;                /* why it cannot be compiled; NULL: it can */
} kafka_avro_schema;

/** Compiles a schema; `root` is NULL if its text is no JSON. All of it is in the pool, and has as much room as that. */
kafka_avro_schema kafka_avro_compile(kafka_pool *pool, kafka_json *root);

/** A schema's named type: by the full name, or else as it is written. NULL if it has none. */
const kafka_avro_type *kafka_avro_find_type(const kafka_avro_schema *schema, const char *full_name, const char *name);

#endif
