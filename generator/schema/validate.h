/* validate.h
 * Do the messages make sense?
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_VALIDATE_H
#define KAFKA_GEN_VALIDATE_H

#include "model/model.h"

/**
 * Checks a resolved model against all rules (see the tables at the end of validate.c). Rules about a request and its
 * response are skipped after an error in any file, because the other one may be missing for that reason.
 */
void validate(const model *m, diag *d);

/** Checks the rules that concern the bytes, for messages of an overlay that have one identity, requests first. */
void validate_overlay(const model *unit, diag *d);

#endif
