/* schema.h
 * What the generated code says of messages and structs
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_SCHEMA_H
#define KAFKA_TYPES_SCHEMA_H

#include <epan/packet.h>

#include "places.h"
#include "roles.h"

/** Reads the fields: see reader.h. */
typedef struct kafka_reader kafka_reader;

/** The fields of a struct or of a message, in the order of the wire. */
typedef void (*kafka_dissect)(kafka_reader *r, proto_tree *tree);

/** Shows the content of a tagged field, and returns its hf; 0 if the version does not have the tag, with nothing read. */
typedef int (*kafka_dissect_tagged)(kafka_reader *r, proto_tree *tree, uint32_t tag);

/** A field of a simple type, as the element of an array. */
typedef void (*kafka_element)(kafka_reader *r, proto_tree *tree, int hf, kafka_role role);

/** A struct: its name as in the schema and what shows it. Generated, constant. */
typedef struct {
    const char *name;
    kafka_dissect dissect;
    uint16_t size;                      /* of an element without tagged fields, in bytes; 0: it depends */
    int *hf;                            /* of an element, an FT_NONE; NULL: there are no arrays of this struct */
    kafka_role role;                    /* of the array: the callback is told of it before the elements are read */
    int *ett;
    struct {
        unsigned first, end;            /* exclusive */
    } items;                            /* of the struct and of all below it: in kafka_message.fields */
} kafka_struct;

/** From this version of a message on, its header has that version. */
typedef struct {
    int16_t from;
    int16_t header;
} kafka_header_version;

#define KAFKA_NEWEST INT16_MAX          /* the end of a version range that is open */

typedef struct {
    int16_t first;
    int16_t last;                       /* less than first: no version */
} kafka_versions;

/** Some bits of a number, and the item that shows them. Generated, constant. */
typedef struct {
    int *hf;                            /* of a field with this mask */
    uint32_t mask;                      /* bits in a row */
    kafka_versions versions;            /* of the message, in which they mean this */
    kafka_role role;
} kafka_bit;

typedef struct {
    const kafka_bit *bits;
    unsigned count;
    int *ett;
} kafka_bits;

/** The second filter name of a field that is registered under a shared one: see qualified_names.h. Generated. */
typedef struct {
    const int *hf;
    const kafka_struct *structure;      /* that has the field; NULL: the message itself */
    const char *filter;
} kafka_qualified_name;

/** A field that an alias names by its path: see schemas/README.md. Generated. */
typedef struct {
    const int *hf;
    const kafka_struct *structure;      /* that has the field; NULL: the message itself */
    const int *alias;
} kafka_field_alias;

/** A message: a request, a response, a header or a record's part. Generated or loaded, constant. */
typedef struct kafka_message {
    const char *name;                   /* as in the schema: FetchRequest */
    const char *file;                   /* of its schema, in an overlay; otherwise NULL */
    kafka_dissect dissect;
    int *hf;                            /* the item that covers the whole */
    int *ett;
    kafka_versions versions;            /* all that a release ever spoke */
    kafka_versions flexible;            /* KIP-482 */
    const kafka_header_version *headers;
    unsigned header_count;
    bool is_stored;                     /* lies in records, if not elsewhere too */
    bool has_records;                   /* has a field of that type */
    bool tells_topics;                  /* later messages need the names of its topics */
    bool lacks_info;                    /* no field of it has a role that the Info column shows */
    int16_t fallback;                   /* the version used to say that a version is not supported (KIP-511), or -1 */
    hf_register_info *fields;
    unsigned field_count;
    const kafka_stored_role *roles;     /* of each field */
    const uint8_t *special_sets;        /* of each field, its place in kafka_special_sets; NULL: all are 0 */
    const kafka_qualified_name *qualified_names;
    unsigned qualified_count;
    const kafka_field_alias *aliases;
    unsigned alias_count;
    int *const *trees;
    unsigned tree_count;
    const kafka_place *places;          /* NULL unless it is a request, a response or a header in the usual types */
    const struct kafka_program *program; /* if it was loaded at run time: see loading/program.h */
    const struct kafka_message *const *by_version; /* what reads each version, or NULL in a gap; NULL: this reads all */
} kafka_message;

/** The message that reads a version. It differs from `message` only where an overlay continues one of Apache's. */
static inline const kafka_message *
kafka_in_version(const kafka_message *message, int16_t version)
{
    if (G_LIKELY(!message->by_version) || version < 0 || version > message->versions.last)
        return message;
    return message->by_version[version] ? message->by_version[version] : message;
}

/** Has this version compact types and tagged fields? `message` is the result of kafka_in_version(). */
static inline bool
kafka_is_flexible(const kafka_message *message, int16_t version)
{
    return version >= message->flexible.first && version <= message->flexible.last;
}

/** An API: the two messages of a key. */
typedef struct {
    const char *name;                   /* Fetch */
    const kafka_message *request;
    const kafka_message *response;
    int16_t key;                        /* on the wire */
    bool is_private;                    /* of an overlay, and not Apache's API with that key: its purpose is unknown */
} kafka_api;

/** `api` may be NULL. */
static inline bool
kafka_is_private(const kafka_api *api)
{
    return api && api->is_private;
}

#endif
