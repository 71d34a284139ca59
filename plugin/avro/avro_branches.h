/* avro_branches.h
 * Names the branches of unions that the JSON of a value does not reveal
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_AVRO_BRANCHES_H
#define KAFKA_AVRO_BRANCHES_H

#include "avro_line.h"
#include "avro_schema.h"

/** Returns whether two branches of a union can give the same type of JSON value. */
bool kafka_avro_is_ambiguous(const kafka_avro_type *union_type);

/**
 * Adds a member such as "items[0].amount":"long" to an open JSON object. In the path, a field's name or a map's key is
 * quoted unless it has only letters, digits, `_` and `-`: prices.EUR, but prices["a.b"]. Nothing is cut.
 */
void kafka_avro_add_branch(wmem_strbuf_t *json, const kafka_avro_place *place, const char *branch);

#endif
