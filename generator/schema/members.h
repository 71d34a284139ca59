/* members.h
 * The members of a JSON object, one kind each, with errors for all else
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_MEMBERS_H
#define KAFKA_GEN_MEMBERS_H

#include "document.h"
#include "model/versions.h"

/** A position in a document. All is borrowed. */
typedef struct {
    diag *d;
    document *doc;
    const node *object;                 /* whose members are read */
    const char *where;                  /* for errors: "FetchRequest.FetchTopic", or NULL */
    bool is_lenient;                    /* ignores unknown keys, and accepts the notations of Kafka's generator */
} cursor;

/*
 * A member that is not there gives NULL, false or -1 or leaves *v as it is, and is an error only if `required`.
 * One of another kind is an error and gives the same. With `is_lenient`, null and a blank range count as missing, and
 * a number or a Boolean also counts as a string.
 */
const node *member_node(cursor *c, const char *name, bool required);
const char *member_string(cursor *c, const char *name, bool required);
const node *member_array(cursor *c, const char *name, bool required);
bool member_bool(cursor *c, const char *name);
/** Sets `inside` to the member, an object; else returns false. */
bool member_object(cursor *c, const char *name, cursor *inside);
/** From 0 to `largest`, as a number or as a string of digits. */
int member_number(cursor *c, const char *name, int largest);
/** Returns whether it has set *v. */
bool member_versions(cursor *c, const char *name, bool required, versions *v);
/** The member "name", which must be there and fit member_is_name. */
const char *member_name(cursor *c);
/** Another member that must fit member_is_name if it is there. */
const char *member_optional_name(cursor *c, const char *member);

/** An element of a member that is an array, if it is an object. Anything else is an error and gives NULL. */
const node *member_element(cursor *c, const node *array, const node *element);

/** Every key that is not in `known`, which ends with NULL, is an error. */
void member_check_keys(cursor *c, const char *const *known);

/** Whether a text is a letter, then letters, digits and underscores, and at most 200 of them. */
bool member_is_name(const char *text);
/** Whether `name` is that; if not, notes an error in the line of `member`. */
bool member_check_name(cursor *c, const char *member, const char *name);

void member_wrong_kind(cursor *c, const char *wanted, const node *member);

/** The line of a member, or with NULL of the object. */
place member_place(const cursor *c, const char *name);

/** Notes an error in that line. */
void member_error(const cursor *c, const char *name, const char *format, ...) G_GNUC_PRINTF(3, 4);

#endif
