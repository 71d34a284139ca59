/* protobuf_declarations.h
 * The messages, enums and fields that a Protobuf schema declares
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_DECLARATIONS_H
#define KAFKA_VALUES_PROTOBUF_DECLARATIONS_H

#include "avro/pool.h"
#include "protobuf_wire.h"

/* The field numbers in an entry of a map */
#define KAFKA_PB_MAP_KEY   1
#define KAFKA_PB_MAP_VALUE 2

#define KAFKA_PB_MAX_DEPTH 32 /* of nested declarations */

typedef struct kafka_declared_type kafka_declared_type;

typedef struct {
    uint64_t number;
    const char *name;
    const char *type_name;    /* of a message or enum, as the schema writes it; otherwise NULL */
    kafka_protobuf_type type; /* unknown if there is a `type_name` */
    bool is_repeated;
    unsigned oneof; /* numbers the oneofs of its message from 1; 0 if it is in none */
    /* protobuf_links.c caches here what `type_name` refers to. */
    const kafka_declared_type *target;
    uint64_t generation;
} kafka_declared_field;

/** A message or an enum. */
struct kafka_declared_type {
    const char *name; /* with its package */
    struct kafka_schema *schema;
    kafka_declared_field *fields; /* sorted by number; an enum's are its symbols, with the lower 32 bits of theirs */
    unsigned count;
    unsigned depth;       /* 1 unless it is nested */
    const char *map_name; /* of the map for whose entries a text implies this type, or NULL */
    bool is_enum;
    bool is_map_entry;
    bool has_edition; /* its fields may then encode a message as a group */
};

/** What a schema declares, in its order. */
typedef struct {
    GPtrArray *types; /* the caller's; gets each type before those in it, or NULL if the pool has no room for it */
    const char *package;
    unsigned imports;
    bool has_public_import;
} kafka_protobuf_outline;

/** Is the schema in base64 rather than the text of a .proto file? */
bool kafka_is_protobuf_descriptor(const char *schema);

/**
 * Reads a .proto file, or a FileDescriptorProto in base64, and skips what it does not understand. Returns a map from
 * full names to kafka_declared_type, or NULL if the pool has no room. `schema` is only stored in the types.
 * `outline` may be NULL. After a failure, it has what was read until then.
 */
wmem_map_t *kafka_read_protobuf_declarations(kafka_pool *pool, const char *text, struct kafka_schema *schema,
                                             kafka_protobuf_outline *outline);

/** Returns NULL if the type has no such field, or is NULL itself. */
kafka_declared_field *kafka_find_declared_field(const kafka_declared_type *type, uint64_t number);

#endif
