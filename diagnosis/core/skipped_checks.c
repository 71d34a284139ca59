/* skipped_checks.c
 * Checks that had something to examine, but could not decide because the capture lacks a fact
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "skipped_checks.h"

#include "findings.h"

#define MAX_NAMED 3 /* groups and clients for one check */

typedef struct {
    const char *cause;
    kafka_subject subject;
    kafka_lack lack;
} skipped_check;

static kafka_table checks = KAFKA_TABLE_OF(skipped_check, "skipped checks", .lifetime = KAFKA_LASTING);

void
kafka_skip_check(const char *cause, kafka_subject subject, kafka_lack lack)
{
    kafka_key key = { subject.group ? (const void *)subject.group : subject.client, cause, lack };

    if (key.first)
        *(skipped_check *)kafka_table_get(&checks, key) = (skipped_check){ cause, subject, lack };
}

static bool
was_found(const skipped_check *check)
{
    for (const kafka_finding *at = kafka_first_finding(); at; at = kafka_table_next(at))
        if ((at->subject.group == kafka_key_of(check)->first || at->subject.client == kafka_key_of(check)->first) &&
            kafka_is_cause(at->cause, check->cause))
            return true;
    return false;
}

/* Appends "CAUSE for A, B" for the first of the checks, and returns the list without those of that cause. */
static GSList *
append_cause(GString *line, GSList *left)
{
    const char *cause = ((const skipped_check *)left->data)->cause;
    unsigned count = 0;

    g_string_append_printf(line, "%s for ", cause);
    for (GSList **at = &left; *at;) {
        const skipped_check *check = (*at)->data;
        if (strcmp(check->cause, cause) != 0) {
            at = &(*at)->next;
            continue;
        }
        if (++count <= MAX_NAMED)
            g_string_append_printf(line, "%s%s%s", count > 1 ? ", " : "", check->subject.group ? "the group " : "",
                                   check->subject.group ? check->subject.group : check->subject.client->label);
        *at = g_slist_delete_link(*at, *at);
    }
    if (count > MAX_NAMED)
        g_string_append_printf(line, " and %u more", count - MAX_NAMED);
    return left;
}

void
kafka_describe_skipped_checks(GPtrArray *lines, bool (*is_selected)(const kafka_client *client))
{
    static const char *const lacking[KAFKA_LACKS_KINDS] = {
        [KAFKA_LACKS_TOPIC_NAMES] = "the names of topics",
        [KAFKA_LACKS_METADATA] = "the Metadata response",
        [KAFKA_LACKS_JOIN] = "the assignments of members",
        [KAFKA_LACKS_COMMITS] = "committed offsets",
    };

    for (kafka_lack lack = 0; lack < KAFKA_LACKS_KINDS; lack++) {
        GSList *left = NULL;
        for (skipped_check *check = kafka_table_first(&checks); check; check = kafka_table_next(check))
            if (check->lack == lack && is_selected(check->subject.client) && !was_found(check))
                left = g_slist_prepend(left, check);
        if (!left)
            continue;

        GString *line = g_string_new(NULL);
        g_string_printf(line, "Not checked, because the capture lacks %s: ", lacking[lack]);
        for (left = g_slist_reverse(left); left; g_string_append(line, left ? "; " : "."))
            left = append_cause(line, left);
        g_ptr_array_add(lines, g_string_free(line, false));
    }
}
