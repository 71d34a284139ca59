/* emitters.h
 * The emitters, each in a file of its own; emit.c calls them, and they each other
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_EMITTERS_H
#define KAFKA_GEN_EMITTERS_H

#include "model/output.h"
#include "overlay/overlay.h"
#include "part.h"
#include "places.h"
#include "traits.h"

/* fields.c */
/** Declarations of a message's hf_ and ett_ variables. */
void emit_variables(writer *w, const message *m);
/** The constants that tell the reader about the bit fields of a message. */
void emit_bits(writer *w, const message *m);
/** The arrays with which a message's fields and trees are registered. True if some fields have special values. */
bool emit_registration(writer *w, const message *m, const names *n);
/** The qualified names of the fields that are registered under another name. False if there are none. */
bool emit_qualified_names(writer *w, const message *m);

/** The fields that an alias names by their paths. False if there are none. */
bool emit_field_aliases(writer *w, const message *m);

/* structs.c */
/** The function that reads a message or struct, that for its tagged fields, and a struct's constant. */
void emit_part(writer *w, const part *p, const names *n);

/* decisions.c */
/** What a struct's function begins with if a field stands before the one that decides its role, or may lack it. */
void emit_undecided_roles(writer *w, const part *p, const names *n);
/** The tables of what decides, and of what is decided: kafka_decisions, kafka_decided_roles. */
void emit_decisions(writer *w, const names *n);

/* index.c */
/** messages.h, index.c, values.c */
void emit_index(const model *m, const names *n, output *o);

/* error_meanings.c */
/** error_meanings.c, if names.json has any. */
void emit_error_meanings(const names *n, output *o);
/** The declarations of its functions, for messages.h. */
void emit_error_meaning_declarations(writer *w, const names *n);
/* special_sets.c */
/** KAFKA_SPECIAL_LEADER, for the caller to free. */
char *special_set_constant(const struct special_set *set);
/** The enumeration of these constants. */
void emit_special_set_constants(writer *w, const names *n);
/** The table kafka_special_sets. */
void emit_special_sets(writer *w, const names *n);

/* contents.c */
/** contents.c */
void emit_contents(const model *m, output *o);

/* roles.c */
/** roles.h, roles.c */
void emit_roles(const names *n, output *o);

/* catalog.c */
/** catalog.c */
void emit_catalog(const baseline *b, const overlay *over, const names *n, output *o);

#endif
