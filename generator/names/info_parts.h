/* info_parts.h
 * "info" in names.json: how the Info column shows the fields with a role
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_INFO_PARTS_H
#define KAFKA_GEN_INFO_PARTS_H

#include "names.h"
#include "schema/members.h"

/** Reads the entry of one role. */
void info_parts_read(names *n, cursor *c, const char *role_name);

#endif
