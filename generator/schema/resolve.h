/* resolve.h
 * Ties the types of fields to the structs they name
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_RESOLVE_H
#define KAFKA_GEN_RESOLVE_H

#include "model/model.h"

/**
 * Fills what model.h lists under "resolve", also in the structs' fields, and adds the facts of facts.h.
 *
 * Errors are unknown types, "fields" of a type that is not a struct, different structs with the same name in a message,
 * and structs that contain themselves. After an error a field's `structure` may be NULL.
 */
void resolve(model *m, diag *d);

#endif
