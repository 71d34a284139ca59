/* references.h
 * Which parts of a message hold fields that a filter, a column or a script refers to
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_REFERENCES_H
#define KAFKA_TYPES_REFERENCES_H

#include "schema.h"

/*
 * Where the tree is not visible, Wireshark wants only the fields that something refers to, and marks them before each
 * packet. The fields of a struct and of all below it are side by side in the generated table of the message, so that a
 * look at their marks, and at those of the names that they have across messages, tells whether the struct is shown.
 */

/** Where the marks of a message's fields are: see references.c. */
typedef struct kafka_marks kafka_marks;

/** What has to be shown of a message. */
typedef struct {
    bool shows_records;                 /* the fields for records, as something refers to what is in them */
    const kafka_message *message;       /* whose marks were needed last */
    const kafka_marks *marks;
} kafka_references;

/** Fields that any part of a message may have: if something refers to them, all is shown. The array is kept. */
void kafka_add_common_fields(const hf_register_info *fields, unsigned count);

/** Fields with these roles contain others that are in no table: they are always shown. */
extern bool kafka_is_container[KAFKA_ROLE_COUNT];

/** What is shown for fields with a role has the names of another role, too. */
void kafka_add_companion(kafka_role role, kafka_role companion);

/**
 * Prepares `references` for a message. False if all of it has to be shown: the tree is visible, or something refers to
 * expert infos or common fields.
 */
bool kafka_find_references(kafka_references *references, const proto_tree *tree);

/** Has a field of the message's table to be shown, from number `first` up to `end`? */
bool kafka_are_referenced(kafka_references *references, const kafka_message *message, unsigned first, unsigned end);

/** `tree` if one of them has to be shown, else NULL. `references` may be NULL: then everything is. */
static inline proto_tree *
kafka_tree_for(kafka_references *references, proto_tree *tree, const kafka_message *message, unsigned first,
               unsigned end)
{
    return !tree || !references || kafka_are_referenced(references, message, first, end) ? tree : NULL;
}

#endif
