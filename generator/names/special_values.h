/* special_values.h
 * The section "special_values" of names.json: values that mean something other than their number
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_SPECIAL_VALUES_H
#define KAFKA_GEN_SPECIAL_VALUES_H

#include "model/model.h"
#include "names.h"
#include "schema/members.h"

/** Reads the set `name`, a member of the object that `c` is at, and the roles and fields that it is for. */
void special_set_read(names *n, cursor *c, const char *name);

/** Notes an error for each unknown role that a set is for. */
void special_sets_check(const names *n, diag *d);

/**
 * The set of a field whose role and format are assigned, or NULL. The most specific of these decides: `path`, which is
 * "Message.Struct.Field", the name, the end of the name, and the role. With a NULL path, only the role counts.
 */
const special_set *special_set_of(const names *n, const field *f, const char *path);

#endif
