/* names.h
 * What names.json, aliases.json and glossary.json say
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_NAMES_H
#define KAFKA_GEN_NAMES_H

#include "model/diag.h"

/** What a field means beyond its message: a name ("topic_name") and a sentence. */
typedef struct {
    place at;
    char *name;
    char *text;
    unsigned number;                    /* in the generated code, from 1 */
    bool used;                          /* some field has it */
} role;

typedef struct {
    int value;
    char *name;
} named_value;

/** An enumeration's values or a bit set's bits, by value; or the errors of one kind, as in the file. */
typedef struct {
    place at;
    char *name;
    GArray *values;                     /* named_value */
} value_set;

/**
 * A filter name for all fields with one of its roles. It is the name of those with its type, in requests and responses;
 * beside others, and if it is "hidden", a hidden field with this name is added. The fields that it names by their paths
 * always get such a hidden field.
 */
typedef struct alias {
    place at;
    char *filter;                       /* kafka.topic_name */
    bool is_hidden;
    char *c_name;                       /* alias_topic_name */
    char *type;                         /* FT_STRING */
    char *label;
    char *blurb;
    char *format;                       /* as a field's, or NULL */
    GPtrArray *roles;                   /* char* */
    GPtrArray *paths;                   /* char*: FetchRequest.FetchPartition.HighWatermark */
} alias;

typedef struct {
    char *condition; /* the text that the first string of the struct must have; NULL: any */
    gint64 number;   /* of an integer, or of a UUID whose first half is 0 */
    bool is_null;    /* the value is null, and not a number */
    bool is_unset;   /* it only says "none", "unknown" or the like */
    char *name;
} special_value;

/** The special values that some fields share. */
typedef struct special_set {
    place at;
    char *name;
    GArray *values;  /* special_value, as in the file */
    bool is_address; /* the bytes are an IP address */
    char *exemption; /* why the default of its fields needs no name, or NULL */
} special_set;

/** A role has one part for both directions, or one for each direction in which it is shown. */
typedef struct {
    place at;
    char *role;
    char *format;      /* group=%s;%u groups */
    GPtrArray *values; /* char*: in turn the name of a value, and the text that stands for it */
    bool is_in_requests, is_in_responses;
    bool is_of_partition;
} info_part;

typedef struct {
    place at;
    char *enumeration; /* error, legacy_error */
    char *name;
    char *text;
    bool is_retriable; /* its exception extends Kafka's RetriableException */
    int code; /* set by error_meanings_check() */
} error_meaning;

/** A value of the field that decides, and the role that it gives to others. */
typedef struct {
    place at;
    char *value;                        /* GROUP, client-id */
    int number;                         /* of a value of an enumeration */
    char *role;
} choice;

/** The value of a field decides what others in its struct mean, beside the role that they always have. */
typedef struct {
    place at;
    char *by;                           /* the role of the field that decides */
    char *on;                           /* the role of the others */
    char *enumeration;                  /* of the values; NULL: they are strings */
    GPtrArray *choices;                 /* choice*, as in the file */
} decision;

typedef enum {
    ATTRIBUTE_ROLE, ATTRIBUTE_FORMAT, ATTRIBUTE_FILTER, ATTRIBUTE_LABEL, ATTRIBUTE_TEXT,
    ATTRIBUTE_EFFECT, ATTRIBUTE_ACTION,
    ATTRIBUTES
} attribute_kind;

/** What a file says about a key: a field, a struct or a message. */
typedef struct {
    place at;
    bool used;                          /* something has this key */
    struct {
        bool given;
        char *text;                     /* NULL: null, which overrides what less specific keys say */
    } attributes[ATTRIBUTES];
    const special_set *special_set;     /* only in `special_roles` and `special_fields` */
} entry;

typedef struct {
    GHashTable *words;                  /* KRaft -> kraft */
    GPtrArray *roles;                   /* role*, as in the file */
    GHashTable *roles_by_name;
    GPtrArray *enums;                   /* value_set*, as in the file */
    GPtrArray *bits;                    /* value_set*, as in the file */
    GPtrArray *aliases;                 /* alias*, as in the file */
    GPtrArray *info;                    /* info_part*, as in the file */
    GPtrArray *decisions;               /* decision*, as in the file */
    GPtrArray *errors;                  /* value_set*, as in the file: the kinds of errors */
    GPtrArray *error_meanings;          /* error_meaning*, as in the file */
    GPtrArray *special_sets;            /* special_set*, as in the file */
    /* key -> entry* */
    GHashTable *special_roles;          /* the roles and the fields that have special values */
    GHashTable *special_fields;
    GHashTable *fields;                 /* role, format, filter */
    GHashTable *structs;                /* Message.Struct: the last part of its filter */
    GHashTable *messages;               /* filter, label, effect, action */
    GHashTable *glossary;               /* text */
} names;

/** How a number is shown. */
typedef enum {
    FORMAT_UNKNOWN, FORMAT_PLAIN,
    FORMAT_ENUM, FORMAT_BITS,
    FORMAT_API_KEY, FORMAT_TIMESTAMP, FORMAT_OFFSET_TIME, FORMAT_MS, FORMAT_SECONDS, FORMAT_BYTES, FORMAT_HEX,
    FORMAT_TEXT
} format_kind;

names *names_new(void);
void names_free(names *n);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(names, names_free)

/** A set without values. */
value_set *value_set_new(const char *name);
void value_set_free(void *set);

/** The value with that name, or NULL. */
const named_value *value_set_find(const value_set *set, const char *name);

/** A decision without choices. */
decision *decision_new(const char *by);

/** Adds an empty entry to one of the tables, in place of an older one with that key. The table owns it. */
entry *names_add(GHashTable *table, const char *key, place at);

/** The entry with that key, now marked as used, or NULL. */
const entry *names_find(GHashTable *table, const char *key);

/** The text of one of its attributes, or NULL. */
const char *names_text(GHashTable *table, const char *key, attribute_kind kind);

/** Takes a role, and gives it the next number. */
void names_add_role(names *n, role *r);

/** The role with that name, or NULL. */
role *names_role(const names *n, const char *name);

/** Whether the format is for an array of structs. */
bool info_part_is_for_array(const info_part *part);

/** Whether the role is that of an array of structs: its format is for a number of elements, or for none. */
bool names_is_count(const names *n, const char *role_name);

/** Whether the Info column shows fields with this role. */
bool names_has_info(const names *n, const char *role_name);

/** Notes that a field has a role, and so may have those that another field can give it. */
void names_use_role(const names *n, role *r);

/** What a field with this role decides, or NULL. */
const decision *names_decision(const names *n, const char *role_name);

/** Whether another field decides what a field with this role means. */
bool names_is_decided(const names *n, const char *role_name);

/** The role that a value gives to other fields: a number or a string, as "default" in a schema. NULL if none. */
const char *names_decided_role(const decision *d, const char *value);

/** The enumeration with that name, or NULL. */
const value_set *names_enumeration(const names *n, const char *name);

/** What a "format" means; FORMAT_PLAIN for NULL. */
format_kind names_format(const names *n, const char *format);

/**
 * Whether all values of an enumeration are special ones, such as -1 for "unlimited". Other numbers are then shown
 * as numbers, not as unknown values.
 */
bool names_are_exceptions(const names *n, const char *enumeration);

/** The aliases with this role, in the order of the file. Of alias*, for the caller to unref. */
GPtrArray *names_aliases(const names *n, const char *role_name);

/** What is said of its fields: its own description, or that of its first role or field. */
const char *alias_blurb(const names *n, const alias *a);

/**
 * Snake case, for the caller to free: FetchSnapshotRequest is fetch_snapshot_request, IsKRaftController is
 * is_kraft_controller.
 */
char *names_snake(const names *n, const char *text);

#endif
