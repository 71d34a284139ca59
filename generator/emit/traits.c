/* traits.c
 * What the plugin is told about a message, whether it is generated or loaded at run time
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "traits.h"

#include <string.h>

typedef bool (*field_test)(const field *f, const names *n);

static bool
has_field(const message *m, field_test test, const names *n)
{
    g_autoptr(GPtrArray) parts = message_parts(m);

    for (unsigned i = 0; i < parts->len; i++) {
        const part *p = parts->pdata[i];
        for (unsigned j = 0; j < p->fields->len; j++)
            if (test(p->fields->pdata[j], n))
                return true;
    }
    return false;
}

/* Requests and responses are in rpc/, and those of Kafka 0.7 in legacy/. */
bool
message_is_stored(const message *m)
{
    return m->overlay_file ? m->kind == MESSAGE_DATA
                           : strcmp(m->folder, "rpc") != 0 && strcmp(m->folder, "legacy") != 0;
}

static bool
is_records(const field *f, const names *n G_GNUC_UNUSED)
{
    return f->kind == TYPE_RECORDS;
}

bool
message_is_legacy(const message *m)
{
    return g_strcmp0(m->folder, "legacy") == 0;
}

bool
message_has_records(const message *m)
{
    return has_field(m, is_records, NULL);
}

static bool
needs_topic(const field *f, const names *n)
{
    return is_records(f, n) || g_strcmp0(f->role, "topic_id") == 0 || g_strcmp0(f->role, "snapshot_records") == 0;
}

bool
message_tells_topics(const message *m)
{
    return has_field(m, needs_topic, NULL);
}

/* Any response may have a throttle time and an error message. */
static bool
has_info(const field *f, const names *n)
{
    return f->role && !g_str_equal(f->role, "throttle_time") && !g_str_equal(f->role, "error_message") &&
           (names_has_info(n, f->role) || names_is_decided(n, f->role));
}

bool
message_shows_fields(const message *m, const names *n)
{
    return !m->is_private && !has_field(m, has_info, n);
}

/* The versions in which a part has a field with that role; none if the field is another. */
static versions
versions_with_role(const part *p, const field *f, const char *role_name)
{
    return g_strcmp0(f->role, role_name) == 0 ? versions_intersect(f->present, p->present) : VERSIONS_NONE;
}

/* Does a field that is decided about stand before the one that decides, its number `at`, or in versions without it? */
static bool
is_early(const part *p, const decision *d, unsigned at)
{
    const field *by = p->fields->pdata[at];

    for (unsigned i = 0; i < p->fields->len; i++) {
        versions needed = versions_with_role(p, p->fields->pdata[i], d->on);
        if (!versions_empty(needed) && (i < at || !versions_within(needed, by->present)))
            return true;
    }
    return false;
}

/* In versions without the field that decides, its default counts. */
bool
part_decides_late(const part *p, unsigned at, const names *n, const char **default_role)
{
    const field *by = p->fields->pdata[at];
    const decision *d = names_decision(n, by->role);

    if (!d || versions_empty(versions_with_role(p, by, d->by)) || !is_early(p, d, at))
        return false;
    *default_role = names_decided_role(d, by->default_value ? by->default_value : d->enumeration ? "0" : "");
    return true;
}
