/* aliases.h
 * Values under other names than their own
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_ALIASES_H
#define KAFKA_TYPES_ALIASES_H

#include "schema.h"
#include "value.h"

/** Shows a value again under another name, `hf`, as a hidden item, if a filter or column refers to that name. */
void kafka_alias(proto_tree *tree, int hf, tvbuff_t *tvb, const kafka_value *value);

/** The same under each name that a role has across messages and the field itself has not; `tree` may be NULL. */
void kafka_role_alias(proto_tree *tree, kafka_role role, tvbuff_t *tvb, const kafka_value *value);

/** Adds the alias that names this field of `structure` (NULL: of the message itself) by its path, if there is one. */
void kafka_path_alias(proto_tree *tree, const kafka_message *message, const kafka_struct *structure, tvbuff_t *tvb,
                      const kafka_value *value);

/** Counts the names of a role as fields of a protocol, too: see kafka_share_field(). */
void kafka_share_role(int proto, kafka_role role);

#endif
