/* document.h
 * A JSON file that knows the line of each of its members
 *
 * json-c has no line numbers, so this module finds where each value is, and json-c decodes numbers and escapes.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_DOCUMENT_H
#define KAFKA_GEN_DOCUMENT_H

#include "model/diag.h"

typedef enum { NODE_NULL, NODE_BOOLEAN, NODE_INTEGER, NODE_REAL, NODE_STRING, NODE_ARRAY, NODE_OBJECT } node_kind;

/** A JSON value. It belongs to its document. */
typedef struct node {
    node_kind kind;
    int line;                           /* of its key, if it is a member */
    const char *key;                    /* NULL unless it is a member */
    const char *text;                   /* a decoded string, or a number or literal as it is written */
    gint64 integer;                     /* of an integer or a Boolean */
    struct node *first;                 /* the first element or member */
    struct node *next;                  /* in the same array or object */
    GHashTable *index;                  /* key -> node*, in a large object; otherwise NULL */
} node;

typedef enum {
    TOLERATES_NOTHING,
    TOLERATES_EQUAL_KEYS,               /* a key repeated with its simple value, as in Kafka 3.9 */
    TOLERATES_AS_KAFKA                  /* any repeated key, of which the last counts, and text after the object */
} tolerance;

typedef struct document document;

/**
 * Reads strict JSON with comments; a byte order mark before it is ignored. Errors name the file as `file`, which must
 * live as long as `d` (diag_file). Bad UTF-8, bad JSON, nesting deeper than 64 levels and a root that is not an object
 * are errors and give NULL. A duplicate key is an error too, but the document is returned.
 */
document *document_read(diag *d, const char *file, const char *text, gsize length, tolerance allowed);
void document_free(document *doc);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(document, document_free)

const node *document_root(const document *doc);

/** The member of an object, or NULL. */
const node *document_member(const node *object, const char *key);

/** Where an object's first member is, or, with its name, one of its members. */
place document_place(const document *doc, const node *object, const char *member);

/** "a string", "a number", …: what a node is, for errors. */
const char *document_kind(const node *value);

#endif
