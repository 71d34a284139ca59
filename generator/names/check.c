/* check.c
 * Whether what names.json and aliases.json refer to exists
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "check.h"
#include "error_meanings.h"
#include "special_values.h"

#include <string.h>

static void
check_role(const names *n, diag *d, place at, const char *role_name)
{
    if (role_name && !names_role(n, role_name))
        diag_error(d, at, NULL, "unknown role \"%s\"", role_name);
}

static void
check_format(const names *n, diag *d, place at, const char *format)
{
    if (names_format(n, format) == FORMAT_UNKNOWN)
        diag_error(d, at, NULL, "unknown format \"%s\"", format);
}

/* "group=%s;%u groups": up to two phrases, each with one place at the most. */
static void
check_info_part(diag *d, const info_part *part)
{
    static const char phrase[] = "[^%|;/]*(%[suldptk][^%|;/]*)?";
    g_autofree char *pattern = g_strdup_printf("^%s([|;/]%s)?$", phrase, phrase);

    if (!g_regex_match_simple(pattern, part->format, G_REGEX_DOLLAR_ENDONLY, 0))
        diag_error(d, part->at, NULL, "\"%s\" is no text for the Info column: see schemas/README.md", part->format);
}

static void
check_alias(const names *n, diag *d, const alias *a)
{
    static const char *const types[] = {
        "FT_NONE", "FT_BOOLEAN", "FT_INT8", "FT_INT16", "FT_INT32", "FT_INT64", "FT_UINT8", "FT_UINT16", "FT_UINT32",
        "FT_UINT64", "FT_FLOAT", "FT_DOUBLE", "FT_ABSOLUTE_TIME", "FT_STRING", "FT_BYTES", "FT_GUID", NULL
    };
    if (a->type && !g_strv_contains(types, a->type))
        diag_error(d, a->at, NULL, "unknown type \"%s\" of alias \"%s\"", a->type, a->filter);
    check_format(n, d, a->at, a->format);
    bool is_text = names_format(n, a->format) == FORMAT_TEXT && g_strcmp0(a->type, "FT_BYTES") == 0;
    if (a->format && a->type && !strstr(a->type, "INT") && !is_text)
        diag_error(d, a->at, NULL, "alias \"%s\" has type %s, which can't have a format", a->filter, a->type);
    for (unsigned i = 0; i < a->roles->len; i++)
        check_role(n, d, a->at, a->roles->pdata[i]);
}

/* Finds the number of a value in its enumeration. */
static void
check_choice(const names *n, diag *d, const value_set *values, choice *c)
{
    check_role(n, d, c->at, c->role);
    if (names_decision(n, c->role) || names_is_decided(n, c->role))
        diag_error(d, c->at, NULL, "role \"%s\" decides or is decided, and can't be given", c->role);
    const named_value *named = values ? value_set_find(values, c->value) : NULL;
    if (named)
        c->number = named->value;
    else if (values)
        diag_error(d, c->at, NULL, "enumeration \"%s\" has no value \"%s\"", values->name, c->value);
}

static void
check_decision(const names *n, diag *d, const decision *made)
{
    const value_set *values = made->enumeration ? names_enumeration(n, made->enumeration) : NULL;

    check_role(n, d, made->at, made->by);
    check_role(n, d, made->at, made->on);
    if (made->enumeration && !values)
        diag_error(d, made->at, NULL, "unknown enumeration \"%s\"", made->enumeration);
    for (unsigned i = 0; i < made->choices->len; i++)
        check_choice(n, d, values, made->choices->pdata[i]);
}

/* The first kind that lists an error. */
static const value_set *
first_kind(const names *n, const char *error)
{
    unsigned i = 0;

    while (!value_set_find(n->errors->pdata[i], error))
        i++;
    return n->errors->pdata[i];
}

/* Finds the codes of the errors of one kind, each of which may be listed once. */
static void
check_error_kind(const names *n, diag *d, const value_set *kind)
{
    const value_set *errors = names_enumeration(n, "error");

    for (unsigned i = 0; i < kind->values->len; i++) {
        named_value *error = &g_array_index(kind->values, named_value, i);
        const named_value *known = errors ? value_set_find(errors, error->name) : NULL;
        const value_set *first = first_kind(n, error->name);
        if (value_set_find(first, error->name) != error)
            diag_error(d, kind->at, NULL, "\"%s\": \"%s\" is already in \"%s\"", kind->name, error->name, first->name);
        else if (known)
            error->value = known->value;
        else
            diag_error(d, kind->at, NULL, "\"%s\": enumeration \"error\" has no value \"%s\"", kind->name, error->name);
    }
}

void
names_check_decisions(const names *n, diag *d)
{
    for (unsigned i = 0; i < n->decisions->len; i++)
        check_decision(n, d, n->decisions->pdata[i]);
}

void
names_check(const names *n, diag *d)
{
    GHashTableIter iter;
    void *value;

    g_hash_table_iter_init(&iter, n->fields);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const entry *e = value;
        check_role(n, d, e->at, e->attributes[ATTRIBUTE_ROLE].text);
        check_format(n, d, e->at, e->attributes[ATTRIBUTE_FORMAT].text);
    }
    for (unsigned i = 0; i < n->aliases->len; i++)
        check_alias(n, d, n->aliases->pdata[i]);
    special_sets_check(n, d);
    names_check_decisions(n, d);
    for (unsigned i = 0; i < n->errors->len; i++)
        check_error_kind(n, d, n->errors->pdata[i]);
    error_meanings_check(n, d);
    for (unsigned i = 0; i < n->info->len; i++) {
        const info_part *part = n->info->pdata[i];
        check_role(n, d, part->at, part->role);
        check_info_part(d, part);
    }
}

static void
check_used(diag *d, GHashTable *entries, const char *kind)
{
    GHashTableIter iter;
    void *key;
    void *value;

    g_hash_table_iter_init(&iter, entries);
    while (g_hash_table_iter_next(&iter, &key, &value)) {
        const entry *e = value;
        if (!e->used)
            diag_warning(d, e->at, NULL, "\"%s\" matches no %s", (const char *)key, kind);
    }
}

void
names_check_used(const names *n, diag *d)
{
    check_used(d, n->fields, "field");
    check_used(d, n->special_fields, "field");
    check_used(d, n->structs, "struct");
    check_used(d, n->messages, "message");
    check_used(d, n->glossary, "field or message");
}
