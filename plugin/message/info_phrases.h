/* info_phrases.h
 * The phrases of the Info column for the roles that are listed under "info" in schemas/names.json
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_INFO_PHRASES_H
#define KAFKA_MESSAGE_INFO_PHRASES_H

#include "info_scope.h"

#define KAFKA_INFO_PARTS 16 /* roles that are shown of one message */

/** The fields with one role. */
typedef struct {
    const kafka_info_part *part;
    const kafka_field *first; /* that says something; NULL: none does */
    unsigned count;           /* of those that say something */
    bool is_text;
    bool differs;    /* They do not all have the same value. */
    bool has_silent; /* Another one is null or unset. */
} kafka_info_value;

/** The fields in a scope that are shown. */
typedef struct {
    unsigned count;
    unsigned entries;                          /* that name a group, an ACL or something else that the column counts */
    uint32_t last_entry;                       /* of these */
    bool names_subject;                        /* A field names a group or a transaction. */
    kafka_info_value values[KAFKA_INFO_PARTS]; /* in the order of the column */
} kafka_info_values;

/** Collects the fields in the scope. */
void kafka_collect_info_values(kafka_info_values *values, const kafka_info_scope *scope, bool omits_client);

/** The fields with a role; NULL if none of them says something. */
const kafka_info_value *kafka_find_info_value(const kafka_info_values *values, kafka_role role);

/** Does the part count things that are described one by one if they are in different entries, as in "3 groups"? */
static inline bool
kafka_counts_entries(const kafka_info_part *part)
{
    return part->phrases[1].value == 'u' && !*part->phrases[1].before;
}

/** Do equal values name the same thing? Two ACLs that both allow something are still two. */
bool kafka_is_identity(const kafka_field *field);

/** Is the field in an entry, and shown with such a part? */
bool kafka_names_entry(const kafka_message_summary *message, const kafka_field *field);

/** Appends the phrase for the fields with one role. Topics and partitions are left to places.h. */
void kafka_append_info_value(const kafka_info_scope *scope, const kafka_info_value *value);

#endif
