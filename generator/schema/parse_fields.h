/* parse_fields.h
 * The fields of a message or struct
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_PARSE_FIELDS_H
#define KAFKA_GEN_PARSE_FIELDS_H

#include "members.h"
#include "model/model.h"

/**
 * Adds to `fields` (field*) what `array` says, the member "fields" of the object that `outer` stands at. `where` is
 * the message or struct that has them: "FetchRequest", "FetchRequest.FetchTopic".
 */
void parse_fields(cursor *outer, const node *array, GPtrArray *fields, const char *where);

#endif
