/* names.c
 * What names.json, aliases.json and glossary.json say
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "names.h"

#include <stdlib.h>
#include <string.h>

static void
free_role(void *data)
{
    role *r = data;
    g_free(r->name);
    g_free(r->text);
    g_free(r);
}

static void
free_named_value(void *data)
{
    g_free(((named_value *)data)->name);
}

void
value_set_free(void *data)
{
    value_set *set = data;
    g_array_unref(set->values);
    g_free(set->name);
    g_free(set);
}

static void
free_info_part(void *data)
{
    info_part *part = data;

    g_ptr_array_unref(part->values);
    g_free(part->role);
    g_free(part->format);
    g_free(part);
}

static void
free_meaning(void *data)
{
    error_meaning *meaning = data;

    g_free(meaning->enumeration);
    g_free(meaning->name);
    g_free(meaning->text);
    g_free(meaning);
}

static void
free_special_set(void *data)
{
    special_set *set = data;

    g_array_unref(set->values);
    g_free(set->name);
    g_free(set->exemption);
    g_free(set);
}

static void
free_alias(void *data)
{
    alias *a = data;
    g_free(a->filter);
    g_free(a->c_name);
    g_free(a->type);
    g_free(a->label);
    g_free(a->blurb);
    g_free(a->format);
    g_ptr_array_unref(a->roles);
    g_ptr_array_unref(a->paths);
    g_free(a);
}

static void
free_choice(void *data)
{
    choice *c = data;
    g_free(c->value);
    g_free(c->role);
    g_free(c);
}

static void
free_decision(void *data)
{
    decision *d = data;
    g_free(d->by);
    g_free(d->on);
    g_free(d->enumeration);
    g_ptr_array_unref(d->choices);
    g_free(d);
}

static void
free_entry(void *data)
{
    entry *e = data;
    for (unsigned i = 0; i < ATTRIBUTES; i++)
        g_free(e->attributes[i].text);
    g_free(e);
}

static GHashTable *
new_table(GDestroyNotify free_value)
{
    return g_hash_table_new_full(g_str_hash, g_str_equal, g_free, free_value);
}

names *
names_new(void)
{
    names *n = g_new0(names, 1);
    n->words = new_table(g_free);
    n->roles = g_ptr_array_new_with_free_func(free_role);
    n->roles_by_name = g_hash_table_new(g_str_hash, g_str_equal);
    n->enums = g_ptr_array_new_with_free_func(value_set_free);
    n->bits = g_ptr_array_new_with_free_func(value_set_free);
    n->aliases = g_ptr_array_new_with_free_func(free_alias);
    n->info = g_ptr_array_new_with_free_func(free_info_part);
    n->decisions = g_ptr_array_new_with_free_func(free_decision);
    n->errors = g_ptr_array_new_with_free_func(value_set_free);
    n->error_meanings = g_ptr_array_new_with_free_func(free_meaning);
    n->special_sets = g_ptr_array_new_with_free_func(free_special_set);
    n->special_roles = new_table(free_entry);
    n->special_fields = new_table(free_entry);
    n->fields = new_table(free_entry);
    n->structs = new_table(free_entry);
    n->messages = new_table(free_entry);
    n->glossary = new_table(free_entry);
    return n;
}

void
names_free(names *n)
{
    if (!n)
        return;
    g_hash_table_unref(n->words);
    g_hash_table_unref(n->roles_by_name);
    g_ptr_array_unref(n->roles);
    g_ptr_array_unref(n->enums);
    g_ptr_array_unref(n->bits);
    g_ptr_array_unref(n->aliases);
    g_ptr_array_unref(n->info);
    g_ptr_array_unref(n->decisions);
    g_ptr_array_unref(n->errors);
    g_ptr_array_unref(n->error_meanings);
    g_ptr_array_unref(n->special_sets);
    g_hash_table_unref(n->special_roles);
    g_hash_table_unref(n->special_fields);
    g_hash_table_unref(n->fields);
    g_hash_table_unref(n->structs);
    g_hash_table_unref(n->messages);
    g_hash_table_unref(n->glossary);
    g_free(n);
}

const named_value *
value_set_find(const value_set *set, const char *name)
{
    for (unsigned i = 0; i < set->values->len; i++) {
        const named_value *named = &g_array_index(set->values, named_value, i);
        if (g_str_equal(named->name, name))
            return named;
    }
    return NULL;
}

value_set *
value_set_new(const char *name)
{
    value_set *set = g_new0(value_set, 1);
    set->name = g_strdup(name);
    set->values = g_array_new(FALSE, TRUE, sizeof(named_value));
    g_array_set_clear_func(set->values, free_named_value);
    return set;
}

decision *
decision_new(const char *by)
{
    decision *d = g_new0(decision, 1);
    d->by = g_strdup(by);
    d->choices = g_ptr_array_new_with_free_func(free_choice);
    return d;
}

entry *
names_add(GHashTable *table, const char *key, place at)
{
    entry *e = g_new0(entry, 1);
    e->at = at;
    g_hash_table_replace(table, g_strdup(key), e);
    return e;
}

const entry *
names_find(GHashTable *table, const char *key)
{
    entry *e = g_hash_table_lookup(table, key);
    if (e)
        e->used = true;
    return e;
}

const char *
names_text(GHashTable *table, const char *key, attribute_kind kind)
{
    const entry *e = names_find(table, key);
    return e ? e->attributes[kind].text : NULL;
}

void
names_add_role(names *n, role *r)
{
    g_ptr_array_add(n->roles, r);
    r->number = n->roles->len;
    g_hash_table_insert(n->roles_by_name, r->name, r);
}

role *
names_role(const names *n, const char *name)
{
    return g_hash_table_lookup(n->roles_by_name, name);
}

bool
info_part_is_for_array(const info_part *part)
{
    const char *percent = strchr(part->format, '%');

    return strchr(part->format, '/') || (percent && percent[1] != '\0' && strchr("dptk", percent[1]));
}

bool
names_is_count(const names *n, const char *role_name)
{
    for (unsigned i = 0; i < n->info->len; i++) {
        const info_part *part = n->info->pdata[i];
        if (g_str_equal(part->role, role_name) && info_part_is_for_array(part))
            return true;
    }
    return false;
}

bool
names_has_info(const names *n, const char *role_name)
{
    for (unsigned i = 0; i < n->info->len; i++)
        if (g_str_equal(((const info_part *)n->info->pdata[i])->role, role_name))
            return true;
    return false;
}

void
names_use_role(const names *n, role *r)
{
    r->used = true;
    for (unsigned i = 0; i < n->decisions->len; i++) {
        const decision *d = n->decisions->pdata[i];
        for (unsigned j = 0; g_strcmp0(d->on, r->name) == 0 && j < d->choices->len; j++)
            names_role(n, ((const choice *)d->choices->pdata[j])->role)->used = true;
    }
}

const decision *
names_decision(const names *n, const char *role_name)
{
    for (unsigned i = 0; role_name && i < n->decisions->len; i++) {
        const decision *d = n->decisions->pdata[i];
        if (g_str_equal(d->by, role_name))
            return d;
    }
    return NULL;
}

bool
names_is_decided(const names *n, const char *role_name)
{
    for (unsigned i = 0; i < n->decisions->len; i++) {
        const decision *d = n->decisions->pdata[i];
        if (g_strcmp0(d->on, role_name) == 0)
            return true;
    }
    return false;
}

const char *
names_decided_role(const decision *d, const char *value)
{
    for (unsigned i = 0; i < d->choices->len; i++) {
        const choice *c = d->choices->pdata[i];
        if (d->enumeration ? c->number == atoi(value) : g_str_equal(c->value, value))
            return c->role;
    }
    return NULL;
}

static const value_set *
find_set(const GPtrArray *sets, const char *name)
{
    for (unsigned i = 0; i < sets->len; i++) {
        const value_set *set = sets->pdata[i];
        if (g_str_equal(set->name, name))
            return set;
    }
    return NULL;
}

const value_set *
names_enumeration(const names *n, const char *name)
{
    return find_set(n->enums, name);
}

format_kind
names_format(const names *n, const char *format)
{
    static const struct {
        const char *name;
        format_kind kind;
    } built_in[] = {
        { "api_key", FORMAT_API_KEY }, { "timestamp", FORMAT_TIMESTAMP }, { "offset_time", FORMAT_OFFSET_TIME },
        { "ms", FORMAT_MS },           { "seconds", FORMAT_SECONDS },     { "bytes", FORMAT_BYTES },
        { "hex", FORMAT_HEX },               { "text", FORMAT_TEXT },
    };
    if (!format)
        return FORMAT_PLAIN;
    for (unsigned i = 0; i < G_N_ELEMENTS(built_in); i++) {
        if (g_str_equal(format, built_in[i].name))
            return built_in[i].kind;
    }
    return find_set(n->enums, format) ? FORMAT_ENUM : find_set(n->bits, format) ? FORMAT_BITS : FORMAT_UNKNOWN;
}

bool
names_are_exceptions(const names *n, const char *enumeration)
{
    const value_set *set = names_enumeration(n, enumeration);
    /* The last value is the greatest. */
    return set && set->values->len > 0 && g_array_index(set->values, named_value, set->values->len - 1).value <= 0;
}

const char *
alias_blurb(const names *n, const alias *a)
{
    if (a->blurb)
        return a->blurb;
    return a->roles->len > 0 ? names_role(n, a->roles->pdata[0])->text : a->label;
}

GPtrArray *
names_aliases(const names *n, const char *role_name)
{
    GPtrArray *found = g_ptr_array_new();

    for (unsigned i = 0; i < n->aliases->len; i++) {
        alias *a = n->aliases->pdata[i];
        if (g_ptr_array_find_with_equal_func(a->roles, role_name, g_str_equal, NULL))
            g_ptr_array_add(found, a);
    }
    return found;
}

/* The length of the longest known word at the start of `text` that is not followed by a lower-case letter or digit. */
static size_t
word_at(const names *n, const char *text, const char **snake)
{
    GHashTableIter iter;
    void *word;
    void *value;
    size_t longest = 0;

    g_hash_table_iter_init(&iter, n->words);
    while (g_hash_table_iter_next(&iter, &word, &value)) {
        size_t length = strlen(word);
        if (length <= longest || !g_str_has_prefix(text, word))
            continue;
        if (!g_ascii_islower(text[length]) && !g_ascii_isdigit(text[length])) {
            *snake = value;
            longest = length;
        }
    }
    return longest;
}

char *
names_snake(const names *n, const char *text)
{
    GString *snake = g_string_new(NULL);
    bool after_word = false;

    for (const char *c = text; *c; c++) {
        bool lower_before = c > text && (g_ascii_islower(c[-1]) || g_ascii_isdigit(c[-1]));
        bool upper_before = c > text && g_ascii_isupper(c[-1]);
        bool starts = g_ascii_isupper(*c) && (lower_before || (upper_before && g_ascii_islower(c[1])));
        const char *word;
        size_t length = g_ascii_isupper(*c) ? word_at(n, c, &word) : 0;

        if (snake->len > 0 && (starts || after_word || length > 0))
            g_string_append_c(snake, '_');
        after_word = length > 0;
        if (after_word) {
            g_string_append(snake, word);
            c += length - 1;
        } else {
            g_string_append_c(snake, g_ascii_tolower(*c));
        }
    }
    return g_string_free(snake, FALSE);
}
