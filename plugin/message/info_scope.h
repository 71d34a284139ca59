/* info_scope.h
 * The part of a message that the Info column is describing
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_INFO_SCOPE_H
#define KAFKA_MESSAGE_INFO_SCOPE_H

#include "info_marks.h"
#include "summary/message_summary.h"
#include "types/line.h"

#define KAFKA_INFO_VALUE_LENGTH 100 /* bytes that are shown of a name or another text */
#define KAFKA_MAX_NAMED         3   /* things of one kind that are named; the others are counted */
#define KAFKA_ALL_ENTRIES       UINT32_MAX

/**
 * A message with several groups, ACLs or the like is described entry by entry, so that the values of two entries never
 * end up in one phrase. See `entry` in message_summary.h.
 */
typedef struct {
    const kafka_message_summary *message;
    const kafka_reader *r; /* NULL: only places are written, without notes */
    wmem_allocator_t *pool;
    kafka_line *line;
    wmem_array_t *marks; /* see kafka_mark_info_part() */
    uint32_t entry;      /* 0: only what is outside all entries */
    bool has_failed;     /* An error code applies to all of it. */

    /* Tells which topics to name first if not all places can be named. May be NULL. */
    bool (*prefers)(wmem_allocator_t *pool, const kafka_topic_row *topic);
} kafka_info_scope;

static inline bool
kafka_is_in_scope(const kafka_info_scope *scope, uint32_t entry)
{
    return scope->entry == KAFKA_ALL_ENTRIES || scope->entry == entry;
}

/** The part of a role in the direction of the message; NULL if the role is not shown there. */
static inline const kafka_info_part *
kafka_info_part_for(const kafka_message_summary *message, unsigned role)
{
    unsigned number = kafka_info_part_of_role[role][message->is_request];

    return number > 0 ? &kafka_info_parts[number - 1] : NULL;
}

/** The text that names.json has in place of the phrase for a named value; NULL if it has none. */
static inline const char *
kafka_text_for_value(const kafka_info_part *part, const char *name)
{
    for (const char *const *pair = part->values; pair && *pair; pair += 2)
        if (strcmp(pair[0], name) == 0)
            return pair[1];
    return NULL;
}

/** Appends a space and a text, unless the text is empty. */
static inline void
kafka_append_word(kafka_line *line, const char *text)
{
    if (*text) {
        kafka_append(line, " ");
        kafka_append(line, text);
    }
}

/** Begins a part that has no number. */
static inline void
kafka_begin_info_part(const kafka_info_scope *scope, const char *kind)
{
    kafka_mark_info_part(scope->marks, scope->line, kind, 0);
}

/** Appends a text that begins with a semicolon, as a part of its own. */
static inline void
kafka_append_separator(const kafka_info_scope *scope, const char *text)
{
    kafka_begin_info_part(scope, KAFKA_MARK_SEPARATOR);
    kafka_append(scope->line, text);
}

/** Appends the separator between the errors and what has succeeded. */
static inline void
kafka_begin_successes(const kafka_info_scope *scope)
{
    kafka_begin_info_part(scope, KAFKA_MARK_SUCCESSES);
    kafka_append(scope->line, "; no error:");
}

/** Appends the beginning of a text such as "; 2 more errors", up to its number. */
static inline void
kafka_append_omitted_count(const kafka_info_scope *scope, unsigned count)
{
    kafka_append_separator(scope, ";");
    kafka_begin_info_part(scope, KAFKA_MARK_COUNT);
    kafka_append_number(scope->line, " ", count);
}

#endif
