/* check.h
 * Whether what names.json and aliases.json refer to exists
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_CHECK_H
#define KAFKA_GEN_CHECK_H

#include "names.h"

/** Notes roles, formats, values and types of aliases that do not exist as errors. */
void names_check(const names *n, diag *d);

/** The part of that which also finds the numbers of the values in decisions. */
void names_check_decisions(const names *n, diag *d);

/** Notes what no field, struct or message was found by as warnings. Called when all have their names. */
void names_check_used(const names *n, diag *d);

#endif
