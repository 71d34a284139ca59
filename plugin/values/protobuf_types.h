/* protobuf_types.h
 * The message types of a Protobuf schema
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_PROTOBUF_TYPES_H
#define KAFKA_VALUES_PROTOBUF_TYPES_H

#include "protobuf_declarations.h"

/** The message types of a schema, by all that serializers call them. */
typedef struct kafka_message_types kafka_message_types;

/**
 * Finds the message types of a schema, which is the text of a .proto file or a serialized FileDescriptorProto in
 * base64. The types after one that exceeds a limit are left out, and so are those for which the pool has no room;
 * NULL if it has none at all.
 */
const kafka_message_types *kafka_protobuf_types(kafka_pool *pool, const char *schema);

/** Do two schemas have the same field names and numbers, whether they are texts or descriptors? False for NULL. */
bool kafka_have_same_fields(const kafka_message_types *one, const kafka_message_types *other);

/** Does the schema have no message type, and a single import, which is public? False for NULL. */
bool kafka_is_protobuf_wrapper(const kafka_message_types *types);

/** Has a limit left out some of the types? The others then have no numbers. False for NULL. */
bool kafka_has_dropped_types(const kafka_message_types *types);

/** Does the schema declare the entry type of a map, as descriptors do and most texts do not? False for NULL. */
bool kafka_declares_map_entries(const kafka_message_types *types);

/*
 * The full name of a type, such as "bakery.orders.Loaf.Part"; NULL if there is none. `types` may be NULL.
 */

/** By its indexes, "1,0": they count the types in the file or in the outer type, the outermost first. */
const char *kafka_message_type_at(const kafka_message_types *types, const char *indexes);

/**
 * By indexes that count the entry types of maps if the schema lacks them, and leave them out if it declares them. This
 * finds only the types whose indexes differ from those for kafka_message_type_at().
 */
const char *kafka_message_type_shifted_to(const kafka_message_types *types, const char *indexes);

/**
 * By its number, from 0, among all types, those of map fields too, when they are sorted by their full names: so counts
 * MessageIndexFinder of AWS Glue's serializers.
 */
const char *kafka_message_type_numbered(const kafka_message_types *types, uint32_t number);

/** By its name without the package, as Apicurio's serializers write it. */
const char *kafka_message_type_named(const kafka_message_types *types, const char *name);

#endif
