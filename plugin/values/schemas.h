/* schemas.h
 * The schemas that are known, and by what keys and values name them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_SCHEMAS_H
#define KAFKA_VALUES_SCHEMAS_H

#include "avro/avro_schema.h"
#include "avro/json.h"
#include "protobuf_types.h"

typedef enum {
    KAFKA_SCHEMA_AVRO,
    KAFKA_SCHEMA_PROTOBUF,
    KAFKA_SCHEMA_JSON
} kafka_schema_kind;

/**
 * Where schemas come from. A schema can have types of its own source and of those before it. Data is decoded by what
 * was captured with it, if that is there: a folder can be old, or of another registry.
 */
typedef enum {
    KAFKA_SCHEMAS_OF_FOLDER,
    KAFKA_SCHEMAS_OF_CAPTURE,
    KAFKA_SCHEMA_SOURCES
} kafka_schema_source;

typedef struct kafka_schema kafka_schema;

/** Another schema that has types which this one refers to. */
typedef struct kafka_schema_need kafka_schema_need;
struct kafka_schema_need {
    kafka_schema_need *next;
    kafka_schema *schema;
};

/** What is made of a schema's text when it is first needed. */
typedef struct {
    const kafka_message_types *messages; /* of a Protobuf schema; NULL: not needed yet */
    const kafka_avro_type *avro;        /* see kafka_schema_avro() */
    /* The other members are for avro_links.c alone. */
    bool is_compiled;
    kafka_avro_schema own;
    kafka_schema_need *needs;
    kafka_schema *lacking;              /* with an error or an unknown type: this one, or one that it needs */
    unsigned known;                     /* schemas that were known then */
    const kafka_schema *compared;       /* the folder's, with this one; NULL: not yet */
    bool is_same;
    bool has_fingerprint;               /* as a key, or it is too long for one */
} kafka_schema_content;

struct kafka_schema {
    kafka_schema_source source;
    kafka_schema_kind kind;
    const char *text;
    const char *name;                   /* see kafka_schema_name(); NULL: not needed yet */
    const char *origin;                 /* where it was learned, for the user: "2.avsc", "frame 26" */
    const char **references;            /* keys of the schemas that it refers to; NULL behind the last one */
    kafka_schema_content content;
};

/*
 * Schemas are found by keys, which are texts: what kind of name, and the name. A schema can have many. Names of the
 * same kind are unique in a registry.
 */
#define KAFKA_KEY_ID          "id %" PRId64             /* Confluent's schema ID, Apicurio's global ID */
#define KAFKA_KEY_CONTENT     "content %" PRId64        /* Apicurio's content ID */
#define KAFKA_KEY_GUID        "guid %s"                 /* 32 hexadecimal digits in lower case */
#define KAFKA_KEY_TOPIC       "topic %s-%s"             /* topic, and key or value */
#define KAFKA_KEY_VERSION     "version %" PRId64 " %s"  /* version and subject */
#define KAFKA_KEY_NAME        "name %s"                 /* full name of the Avro type that it defines */
#define KAFKA_KEY_TEXT        "text %d %s"              /* kind, and GUID as the text has it */
#define KAFKA_KEY_FINGERPRINT "fingerprint %016" PRIx64 /* CRC-64-AVRO of its canonical form */

/**
 * Adds a schema; one that is there already with the same kind, text and references is returned as it is. `references`
 * is as in Confluent's API, an array of objects with name, subject and version; it may be NULL. NULL if the text is too
 * long, or the source has no room for it.
 */
kafka_schema *kafka_schema_add(kafka_schema_source source, kafka_schema_kind kind, const char *text,
                               kafka_json *references, const char *origin);

/**
 * Parses JSON with schemas of the source, or about them. NULL if it is none, or if a capture had so much that no
 * registry has: anybody can send more.
 */
kafka_json *kafka_schemas_parse(kafka_schema_source source, const char *text, size_t length);

/** Gives a schema, which may be NULL, a key: a format and its arguments. The last schema that gets a key has it. */
void kafka_schema_set_key(kafka_schema *schema, const char *format, ...) G_GNUC_PRINTF(2, 3);

/**
 * The 32 hexadecimal digits of a GUID as KAFKA_KEY_GUID has them, with a NUL, from a text with hyphens or without.
 * False if it is no GUID.
 */
bool kafka_read_guid(const char *text, char *digits);

/** Gives a schema, which may be NULL, the ID that the registry has for it. */
void kafka_schema_set_id(kafka_schema *schema, int64_t id);

/** The highest ID that a schema has; 0 if none has one. Registries number their schemas one after the other. */
int64_t kafka_schemas_highest_id(void);

/** The schema with that key; NULL if there is none. */
kafka_schema *kafka_schema_find(kafka_schema_source source, const char *key);

/** The same for what a schema of the source refers to: in that source, or else in those before it. */
kafka_schema *kafka_schema_find_for(kafka_schema_source source, const char *key);

/** The schema with an ID as Confluent's serializers write it, from any source; NULL if there is none. */
kafka_schema *kafka_schema_of_id(int64_t id);

/** The name of an Avro schema's type, or the title of a JSON Schema; "" if it has none. */
const char *kafka_schema_name(kafka_schema *schema);

/** The message types of a Protobuf schema; NULL if there is no room for them. */
const kafka_message_types *kafka_schema_messages(kafka_schema *schema);

/** Calls a function for each schema of a source. */
void kafka_schema_foreach(kafka_schema_source source, void (*function)(kafka_schema *schema, void *context),
                          void *context);

/** What is done once with each schema. */
typedef enum {
    KAFKA_NAME_SCHEMAS,
    KAFKA_FINGERPRINT_SCHEMAS,
    KAFKA_SCHEMA_TASKS
} kafka_schema_task;

/** Calls a function for each schema, of all sources, that the task did not have yet. False if there was none. */
bool kafka_schema_foreach_new(kafka_schema_task task, void (*function)(kafka_schema *schema));

/**
 * Counts looks at schemas that others may need. False if a source's schemas have cost too many: anybody can make them
 * refer to each other so that finding a type takes hours.
 */
bool kafka_schemas_look(kafka_schema_source source, unsigned looks);

/** How many schemas are known. */
unsigned kafka_schemas_count(void);

/** The memory for what is made of the texts of a source's schemas. */
kafka_pool *kafka_schema_pool(kafka_schema_source source);

/** Forgets all schemas of the source, and what those of others have from them. */
void kafka_schemas_clear(kafka_schema_source source);

/** The kind that a registry names ("PROTOBUF"); Avro if it is not said, which is NULL. */
kafka_schema_kind kafka_schema_kind_of(const char *name);

#endif
