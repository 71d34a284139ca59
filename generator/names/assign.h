/* assign.h
 * Gives fields, structs and messages their labels, C names, filter names, descriptions, roles and formats
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_ASSIGN_H
#define KAFKA_GEN_ASSIGN_H

#include "names.h"
#include "model/baseline.h"

/**
 * Fills what model.h lists under "names" in a resolved model.
 *
 * A name that two things would have is an error. What a new release of Kafka brings about is a warning: a field
 * without a description, which then gets its name in words; a role or format that does not fit a field's type, which is
 * then ignored; and a key of `n` that matches nothing.
 */
void assign_names(model *m, names *n, diag *d);

/**
 * The same for a message of an overlay, which cannot fail: names that would collide are made to differ, and "about"
 * takes the place of the glossary. Unless it `is_apaches`, its fields get only general roles: see private_fields.h.
 */
void assign_overlay_names(message *m, names *n, const baseline *b, bool is_apaches);

#endif
