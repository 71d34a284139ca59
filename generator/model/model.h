/* model.h
 * What the schemas say: messages, structs, fields
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_MODEL_H
#define KAFKA_GEN_MODEL_H

#include "diag.h"
#include "versions.h"

/*
 * parse_schemas() makes a model from the schema files, resolve() finds the structs of fields, and assign_names() adds
 * the names in C and in display filters. Each node has its place in the schema. The model owns all of it.
 */

typedef enum {
    TYPE_BOOL, TYPE_INT8, TYPE_INT16, TYPE_UINT16, TYPE_INT32, TYPE_UINT32, TYPE_INT64, TYPE_FLOAT64,
    TYPE_UUID, TYPE_VARINT, TYPE_VARLONG, TYPE_STRING, TYPE_BYTES, TYPE_RECORDS,
    TYPE_STRUCT
} type_kind;

/** "int8": as in a schema. Not for TYPE_STRUCT. */
const char *type_name(type_kind kind);

/** How many bytes a value has on the wire; 0 if that depends on the value. */
unsigned type_size(type_kind kind);

/** "FT_INT8": the type of the item that shows a value. */
const char *type_of_item(type_kind kind);

/** The length before a field: "length". */
typedef enum {
    LENGTH_BY_VERSION,                  /* compact in flexible versions; else int16 for a string, int32 for the rest */
    LENGTH_AS_VARINT, LENGTH_AS_INT16, LENGTH_AS_INT32,
    LENGTH_REST                         /* none: the field extends to the end of the message */
} length_form;

/** "varint": as in a schema; NULL for LENGTH_BY_VERSION. */
const char *length_name(length_form form);

/** Some bits of a number: a member of "bits". */
typedef struct {
    place at;
    char *name;                         /* as in the schema: isTransactional */
    guint32 mask;
    char *enumeration;                  /* "enum", or NULL */
    versions present;                   /* "versions", VERSIONS_ALL by default */

    /* names */
    char *c_name;
    char *filter;
    char *blurb;
    const char *role;                   /* or NULL; borrowed from the names */
} bit_field;

/* Common structs that contain each other several times can multiply without bounds. Kafka has under 100 fields. */
#define MAX_EXPANDED_FIELDS 10000
#define MAX_OVERLAY_VERSION 1000

typedef struct structure structure;

typedef struct {
    place at;
    char *name;                         /* as in the schema: TopicId */
    char *type;                         /* as in the schema: []FetchTopic */
    char *kafka_name;                   /* "kafkaName": Kafka's name for it, if that is not ours; or NULL */
    char *kafka_type;                   /* "kafkaType": the same for its struct */
    versions present;                   /* "versions" */
    versions nullable;                  /* "nullableVersions", none by default */
    versions tagged;                    /* "taggedVersions", none by default */
    int tag;                            /* -1: no "tag" */
    bool has_flexible;                  /* has "flexibleVersions" of its own (only a string or bytes) */
    versions flexible;
    length_form length;
    GPtrArray *bits;                    /* bit_field*, as in the schema, or NULL */
    char *default_value;                /* the text of "default", or NULL */
    bool default_is_string;             /* it was a JSON string */
    bool map_key;
    bool ignorable;
    bool zero_copy;
    char *entity_type;                  /* or NULL */
    char *about;                        /* or NULL */
    GPtrArray *fields;                  /* field*: of an inline struct, or NULL */

    /* resolve */
    bool array;                         /* one level of [] */
    type_kind kind;                     /* of the field or of the array's elements */
    structure *structure;               /* TYPE_STRUCT: borrowed from the message */

    /* names */
    char *label;                        /* in the tree: TopicId */
    char *c_name;                       /* hf_<c_name> */
    char *filter;                       /* kafka.fetch_request.session_id, or kafka.topic_id: see aliases.json */
    char *count_filter;                 /* of the number of elements, if these have items; or NULL */
    char *qualified_filter;             /* kafka.fetch_request.fetch_topic.topic_id, if `filter` differs; or NULL */
    char *qualified_count_filter;       /* the same for `count_filter` */
    char *blurb;                        /* from the glossary, or of the alias */
    const char *role;                   /* a role's name ("topic_name"), or NULL; borrowed from the names */
    const char *format;                 /* how a number is shown: an enumeration's or bit set's name, a unit, or NULL */
    const struct alias *alias;          /* that names the field by its path, or NULL; borrowed from the names */
    const struct special_set *special_set;      /* or NULL; borrowed from the names */
} field;

struct structure {
    place at;
    char *name;
    GPtrArray *fields;                  /* field* */
    versions present;                   /* those of the fields with this type */
    const field *array;                 /* the first array of such structs, or NULL */
    bool common;                        /* from "commonStructs" */

    char *c_name;                       /* dissect_<c_name>, ett_<c_name>, hf_<c_name>: fetch_request_fetch_topic */
    char *filter;                       /* kafka.fetch_request.fetch_topic */
};

typedef enum { MESSAGE_REQUEST, MESSAGE_RESPONSE, MESSAGE_HEADER, MESSAGE_DATA } message_kind;

/** How a message occurs in one of Kafka's internal topics. */
typedef enum {
    CONTENT_NONE,
    CONTENT_RECORD,                     /* "metadata": a value that begins with its type */
    CONTENT_KEY, CONTENT_VALUE          /* "coordinator-key", "coordinator-value" */
} content_kind;

/** The version of the header for some versions of a message: "headerVersions". */
typedef struct {
    versions of;
    int header;
} header_rule;

typedef struct {
    place at;
    char *folder;                       /* rpc, records, …: in schemas/ and in generated/ */
    char *overlay_file;                 /* of a message in an overlay, relative to its source; otherwise NULL */
    message_kind kind;
    content_kind content;
    char *name;                         /* FetchRequest */
    char *kafka_name;                   /* "kafkaName": Kafka's name for it, if that is not ours; or NULL */
    int api_key;                        /* -1: none; for records in topics their type */
    char *topic;                        /* "topic", or NULL */
    GArray *control_types;              /* int: "controlTypes" */
    versions valid;
    versions removed;                   /* "removedVersions": the valid ones that the newest release rejects */
    versions flexible;
    bool unstable;                      /* "latestVersionUnstable" */
    GArray *headers;                    /* header_rule, by version */
    bool declares_headers;              /* has "headerVersions"; otherwise resolve() derives them */
    int fallback;                       /* "fallbackVersion", or -1 */
    bool no_response;                   /* "noResponse": a request that is never answered */
    bool unversioned;                   /* "unversioned": data that does not begin with its version */
    GPtrArray *fields;                  /* field*, of the message itself */
    GPtrArray *common;                  /* structure*: "commonStructs" */

    /* resolve */
    GPtrArray *structures;              /* structure*, each after those that it contains; not the message itself */

    /* names */
    char *c_name;                       /* fetch_request */
    char *filter;                       /* kafka.fetch_request */
    char *label;
    char *blurb;
    bool is_private;                    /* in an overlay: it is none of Apache's messages */
} message;

typedef struct {
    GPtrArray *messages;                /* message*, by folder and name */
} model;

/* Empty nodes: no versions, no tag, no key, no fallback, empty lists. */
model *model_new(void);
message *message_new(void);
structure *structure_new(void);         /* but without a list of fields */
field *field_new(void);
GPtrArray *field_array_new(void);       /* of field*, which it frees */
GPtrArray *bit_array_new(void);         /* of bit_field*, which it frees */

/*
 * A structure holds a reference to its list of fields: that of an inline struct
 * is the list of the field that defines it. A message frees the structures in
 * `common`, and those in `structures` that are not common.
 */
void model_free(model *m);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(model, model_free)
void message_free(message *m);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(message, message_free)
void structure_free(structure *s);
void field_free(field *f);

/** Whether it is a request or a response. */
bool message_has_header(const message *m);

/** The version of the header before a version of a resolved message; -1 if it has none. */
int message_header(const message *m, int version);

/** Gives the next version of a message its header version. Equal neighbors share a rule. */
void message_add_header(message *m, int version, int header);

/** The type of a field, or of its elements if it is an array. */
const char *field_element_type(const field *f);

/** The versions in which a field is not tagged, and those in which it is. */
versions field_plain(const field *f);
versions field_tagged(const field *f);

#endif
