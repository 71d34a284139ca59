/* info_parts.c
 * "info" in names.json: how the Info column shows the fields with a role
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "info_parts.h"

/* Adds a part with the format in the member `key`, and returns it; NULL if there is no such string. */
static info_part *
add_part(names *n, cursor *c, const char *key, const char *role_name)
{
    const char *format = member_string(c, key, false);

    if (!format)
        return NULL;

    info_part *part = g_new0(info_part, 1);
    part->at = member_place(c, key);
    part->role = g_strdup(role_name);
    part->format = g_strdup(format);
    part->values = g_ptr_array_new_with_free_func(g_free);
    part->is_in_requests = !g_str_equal(key, "responses");
    part->is_in_responses = !g_str_equal(key, "requests");
    g_ptr_array_add(n->info, part);
    return part;
}

static void
read_values(info_part *part, cursor *c)
{
    cursor in;

    if (!member_node(c, "values", false) || !member_object(c, "values", &in))
        return;
    for (const node *value = in.object->first; value; value = value->next) {
        const char *text = member_string(&in, value->key, true);
        if (text) {
            g_ptr_array_add(part->values, g_strdup(value->key));
            g_ptr_array_add(part->values, g_strdup(text));
        }
    }
}

void
info_parts_read(names *n, cursor *c, const char *role_name)
{
    static const char *const formats[] = { "format", "requests", "responses" };
    static const char *const known[] = { "format", "requests", "responses", "values", "of_partition", NULL };
    unsigned before = n->info->len;
    cursor in;

    if (member_node(c, role_name, true)->kind != NODE_OBJECT) {
        add_part(n, c, role_name, role_name);
        return;
    }
    member_object(c, role_name, &in);
    member_check_keys(&in, known);
    for (unsigned i = 0; i < G_N_ELEMENTS(formats); i++) {
        info_part *part = add_part(n, &in, formats[i], role_name);
        if (part) {
            part->is_of_partition = member_bool(&in, "of_partition");
            read_values(part, &in);
        }
    }

    unsigned added = n->info->len - before;
    if (added == 0 || (added > 1 && member_node(&in, "format", false)))
        member_error(c, role_name, "\"%s\" needs either \"format\", or one or both of \"requests\" and \"responses\"",
                     role_name);
}
