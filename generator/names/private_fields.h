/* private_fields.h
 * What a field's name means in a message that is not Apache's
 *
 * Names mislead: in a fork, Operation is not that of an ACL, and SessionId is not that of a fetch session.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_PRIVATE_FIELDS_H
#define KAFKA_GEN_PRIVATE_FIELDS_H

#include "model/model.h"
#include "names.h"

/** Whether a field may have the role that names.json or its "entityType" gives it. */
bool private_field_may_have_role(const field *f, const char *role_name);

/** Whether a field without a role may have the format that names.json gives it: its name must state the unit. */
bool private_field_may_have_format(const field *f, format_kind format);

#endif
