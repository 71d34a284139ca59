/* error_codes.h
 * Reads the error codes in Kafka's Errors.java, because they are in no schema
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_ERROR_CODES_H
#define KAFKA_GEN_ERROR_CODES_H

#include "model/baseline.h"
#include "names/names.h"
#include "schema/source.h"

/** Adds to `errors` the codes that the baseline lacks, or has under another name. */
void error_codes_read(diag *d, place at, const source_file *file, const baseline *b, value_set *errors);

#endif
