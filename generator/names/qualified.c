/* qualified.c
 * Filter names that follow from the schema alone: kafka.MESSAGE.STRUCT.FIELD
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "qualified.h"

#include <string.h>

char *
default_struct_name(const message *m, const structure *s, const names *n)
{
    size_t length = strlen(m->name);
    bool repeats = g_str_has_prefix(s->name, m->name) && s->name[length] != '\0';

    return names_snake(n, repeats ? s->name + length : s->name);
}

static void
qualify_fields(GPtrArray *fields, const char *prefix, const names *n)
{
    for (unsigned i = 0; i < fields->len; i++) {
        field *f = fields->pdata[i];
        g_autofree char *snake = names_snake(n, f->name);
        g_autofree char *name = g_strconcat(prefix, ".", snake, NULL);
        g_autofree char *count_name = g_strconcat(name, ".count", NULL);
        bool has_value = f->array ? f->length != LENGTH_REST : f->kind != TYPE_STRUCT && f->kind != TYPE_RECORDS;

        if (has_value && !g_str_equal(name, f->filter))
            f->qualified_filter = g_steal_pointer(&name);
        if (f->count_filter && !g_str_equal(count_name, f->count_filter))
            f->qualified_count_filter = g_steal_pointer(&count_name);
    }
}

void
assign_qualified_names(message *m, const names *n)
{
    if (!message_has_header(m))
        return;
    qualify_fields(m->fields, m->filter, n);
    for (unsigned i = 0; i < m->structures->len; i++) {
        const structure *s = m->structures->pdata[i];
        g_autofree char *name = default_struct_name(m, s, n);
        g_autofree char *prefix = g_strdup_printf("%s.%s", m->filter, name);
        qualify_fields(s->fields, prefix, n);
    }
}
