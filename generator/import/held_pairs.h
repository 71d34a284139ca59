/* held_pairs.h
 * Finds the fields and structs in schemas/ that those of the releases continue
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_HELD_PAIRS_H
#define KAFKA_GEN_HELD_PAIRS_H

#include "model/model.h"
#include "renames.h"

/** A struct, or a message itself. */
typedef struct {
    char *path;             /* such as FetchRequest.FetchTopic */
    const char *name;       /* the end of the path; NULL for the message */
    const char *kafka_name; /* what the schema says of it; NULL: nothing */
    place at;
    GPtrArray *fields; /* borrowed */
    GPtrArray *held;   /* of a merged one: the held scopes that it continues */
} name_scope;

typedef struct {
    GPtrArray *merged, *held; /* name_scope, the message first */
    GHashTable *fields;       /* a merged field -> the GPtrArray of the held fields that it continues */
    GHashTable *continued;    /* the set of those held fields */
} held_pairs;

/**
 * Pairs the fields of two messages, which need not be resolved. In a released version, a field is known by its
 * position or tag. Kafka may still change an unstable version, so its fields are known only by their names.
 */
held_pairs *held_pairs_new(const message *merged, const message *held, const renames *decided);
void held_pairs_free(held_pairs *pairs);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(held_pairs, held_pairs_free)

/** The struct that a field or its elements are, or NULL. */
name_scope *scope_of_type(const GPtrArray *scopes, const field *f);

/** The name that Kafka gave a held field when it was last imported. */
static inline const char *
last_kafka_name(const field *held)
{
    return held->kafka_name ? held->kafka_name : held->name;
}

/** Structs count as the same type, whatever their names. */
bool have_same_type(const held_pairs *pairs, const field *merged, const field *held);

#endif
