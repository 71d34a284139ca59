/* wildcards.h
 * Matches a name against a selector with asterisks
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_WILDCARDS_H
#define KAFKA_MESSAGE_WILDCARDS_H

#include <string.h>

/**
 * In `pattern`, * stands for any bytes, and every other byte for itself. A name that is NULL or empty never matches.
 * GLib's patterns do not fit: they need valid UTF-8, and give ? a meaning. kafkashark-log uses this function too.
 */
static inline bool
kafka_matches_pattern(const char *pattern, const char *name)
{
    const char *after_asterisk = NULL; /* the rest of the pattern after the latest asterisk */
    const char *tried_at = NULL;       /* where in the name that rest is being tried */

    if (!name || !*name)
        return false;
    while (*name) {
        if (*pattern == '*') {
            pattern++;
            after_asterisk = pattern;
            tried_at = name;
        } else if (*pattern == *name) {
            pattern++;
            name++;
        } else if (after_asterisk) {
            tried_at++;
            name = tried_at;
            pattern = after_asterisk;
        } else {
            return false;
        }
    }
    return pattern[strspn(pattern, "*")] == '\0';
}

/** A selector of the form KIND~=VALUE is a pattern. Removes the ~ from `kind`, which may be NULL, if it has one. */
static inline bool
kafka_take_pattern_mark(char *kind)
{
    if (!kind || (strcmp(kind, "client~") != 0 && strcmp(kind, "topic~") != 0))
        return false;
    kind[strlen(kind) - 1] = '\0';
    return true;
}

#endif
