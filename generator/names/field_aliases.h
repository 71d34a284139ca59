/* field_aliases.h
 * Aliases that name fields by their paths, and so need no role
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_FIELD_ALIASES_H
#define KAFKA_GEN_FIELD_ALIASES_H

#include "model/model.h"
#include "names.h"

/**
 * Gives a field of a request or response the first alias that has its path and its type, if there is one. An alias
 * without a description or a role then takes the field's description.
 */
void assign_field_alias(field *f, const char *path, const names *n);

/** Warns of each path that has given its alias to no field. `assigned` maps the paths of fields to their aliases. */
void check_field_aliases(const alias *a, diag *d, GHashTable *assigned);

#endif
