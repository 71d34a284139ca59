/* field_aliases.c
 * Aliases that name fields by their paths, and so need no role
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "field_aliases.h"

void
assign_field_alias(field *f, const char *path, const names *n)
{
    for (unsigned i = 0; i < n->aliases->len; i++) {
        alias *a = n->aliases->pdata[i];

        if (!g_ptr_array_find_with_equal_func(a->paths, path, g_str_equal, NULL) ||
            !g_str_equal(a->type, type_of_item(f->kind)))
            continue;
        f->alias = a;
        if (!a->blurb && a->roles->len == 0)
            a->blurb = g_strdup(f->blurb);
        return;
    }
}

void
check_field_aliases(const alias *a, diag *d, GHashTable *assigned)
{
    for (unsigned i = 0; i < a->paths->len; i++) {
        const char *path = a->paths->pdata[i];
        const alias *given = g_hash_table_lookup(assigned, path);

        if (!given)
            diag_warning(d, a->at, NULL, "no request or response has a field %s of type %s for alias \"%s\"", path,
                         a->type, a->filter);
        else if (given != a)
            diag_error(d, a->at, NULL, "field %s already has the alias \"%s\"", path, given->filter);
    }
}
