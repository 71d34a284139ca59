/* qualified.h
 * Filter names that follow from the schema alone: kafka.MESSAGE.STRUCT.FIELD
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_QUALIFIED_H
#define KAFKA_GEN_QUALIFIED_H

#include "model/model.h"
#include "names.h"

/** A struct's part of a filter name: "topic" for FetchRequestTopic in FetchRequest. The caller frees it. */
char *default_struct_name(const message *m, const structure *s, const names *n);

/**
 * Sets the qualified names of those fields of a request or response that aliases.json or names.json has renamed.
 * Called after the message and its fields have their filter names.
 */
void assign_qualified_names(message *m, const names *n);

#endif
