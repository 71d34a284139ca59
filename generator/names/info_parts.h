/* info_parts.h
 * "info" in names.json: how the Info column shows the fields with a role
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_INFO_PARTS_H
#define KAFKA_GEN_INFO_PARTS_H

#include "names.h"
#include "schema/members.h"

/** A role has one part for both directions, or one for each direction in which it is shown. */
typedef struct {
    place at;
    char *role;
    char *format;      /* group=%s;%u groups */
    GPtrArray *values; /* char*: in turn the name of a value, and the text that stands for it */
    bool is_in_requests, is_in_responses;
    bool is_of_partition;
} info_part;

/** An empty list of info_part*, which owns its elements. */
GPtrArray *info_parts_new(void);

/** Reads the entry of one role. */
void info_parts_read(names *n, cursor *c, const char *role_name);

/** Whether the format is for an array of structs. */
bool info_part_is_for_array(const info_part *part);

#endif
