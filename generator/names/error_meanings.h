/* error_meanings.h
 * "error_meanings" in names.json: what each error code means, and whether Kafka classes it as retriable
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_ERROR_MEANINGS_H
#define KAFKA_GEN_ERROR_MEANINGS_H

#include "names.h"
#include "schema/members.h"

/** Reads the meanings for one enumeration of error codes. */
void error_meanings_read(names *n, cursor *c, const char *enumeration);

/** Finds the code of each meaning. Warns of a code other than 0 that has none, if its enumeration has any. */
void error_meanings_check(const names *n, diag *d);

/** The sentence that says whether an error is retriable. It is empty for Kafka 0.7, which has no such class. */
const char *error_meaning_classification(const error_meaning *meaning);

#endif
