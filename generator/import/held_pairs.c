/* held_pairs.c
 * Finds the fields and structs in schemas/ that those of the releases continue
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "held_pairs.h"

#include <string.h>

#define MAX_DEPTH 32 /* of structs within each other; the held schema may have one that contains itself */

static void
free_scope(void *data)
{
    name_scope *scope = data;

    g_free(scope->path);
    g_ptr_array_unref(scope->held);
    g_free(scope);
}

name_scope *
scope_of_type(const GPtrArray *scopes, const field *f)
{
    for (unsigned i = 1; i < scopes->len; i++) {
        name_scope *scope = scopes->pdata[i];
        if (g_str_equal(scope->name, field_element_type(f)))
            return scope;
    }
    return NULL;
}

static void
add_scope(GPtrArray *scopes, const message *m, const char *name, place at, GPtrArray *fields)
{
    name_scope *scope = g_new(name_scope, 1);

    *scope = (name_scope){ g_strjoin(".", m->name, name, NULL), NULL, NULL, at, fields, g_ptr_array_new() };
    scope->name = name ? scope->path + strlen(m->name) + 1 : NULL;
    g_ptr_array_add(scopes, scope);
    for (unsigned i = 0; i < fields->len; i++) {
        const field *f = fields->pdata[i];
        if (f->fields && !scope_of_type(scopes, f))
            add_scope(scopes, m, field_element_type(f), f->at, f->fields);
    }
}

static GPtrArray *
scopes_of(const message *m)
{
    GPtrArray *scopes = g_ptr_array_new_with_free_func(free_scope);

    add_scope(scopes, m, NULL, m->at, m->fields);
    for (unsigned i = 0; i < m->common->len; i++) {
        const structure *s = m->common->pdata[i];
        add_scope(scopes, m, s->name, s->at, s->fields);
    }
    for (unsigned i = 0; i < scopes->len; i++) {
        const GPtrArray *fields = ((const name_scope *)scopes->pdata[i])->fields;
        for (unsigned j = 0; j < fields->len; j++) {
            name_scope *inner = scope_of_type(scopes, fields->pdata[j]);
            if (inner)
                inner->kafka_name = ((const field *)fields->pdata[j])->kafka_type;
        }
    }
    return scopes;
}

/* Returns false if the array has the element already. */
static bool
add_once(GPtrArray *array, const void *element)
{
    if (g_ptr_array_find(array, element, NULL))
        return false;
    g_ptr_array_add(array, (void *)element);
    return true;
}

static void
add_pair(held_pairs *pairs, const field *merged, const field *held)
{
    name_scope *inner = scope_of_type(pairs->merged, merged), *held_inner = scope_of_type(pairs->held, held);

    if (!g_hash_table_contains(pairs->fields, merged))
        g_hash_table_insert(pairs->fields, (void *)merged, g_ptr_array_new());
    add_once(g_hash_table_lookup(pairs->fields, merged), held);
    g_hash_table_add(pairs->continued, (void *)held);
    if (inner && held_inner)
        add_once(inner->held, held_inner);
}

/* ------------------------------------------------------------------------------------------------------ by position */

/* The untagged field at a position, or for -1 the field with a tag. NULL if the version has none. */
static const field *
field_at(const name_scope *scope, int version, int position, int tag)
{
    for (unsigned i = 0; i < scope->fields->len; i++) {
        const field *f = scope->fields->pdata[i];
        if (position < 0 ? f->tag == tag && versions_has(field_tagged(f), version)
                         : versions_has(field_plain(f), version) && position-- == 0)
            return f;
    }
    return NULL;
}

/* The type of records was bytes until Kafka 2.7. */
bool
have_same_type(const held_pairs *pairs, const field *merged, const field *held)
{
    if (scope_of_type(pairs->merged, merged) && scope_of_type(pairs->held, held))
        return (*merged->type == '[') == (*held->type == '[');
    return g_str_equal(merged->type, held->type) ||
           (g_str_equal(merged->type, "records") && g_str_equal(held->type, "bytes"));
}

static bool
have_same_layout(const held_pairs *pairs, const name_scope *merged, const name_scope *held, int version)
{
    for (int position = 0;; position++) {
        const field *one = field_at(merged, version, position, -1), *other = field_at(held, version, position, -1);
        if (!one || !other)
            return one == other;
        if (!have_same_type(pairs, one, other))
            return false;
    }
}

static void
pair_by_position(held_pairs *pairs, const name_scope *merged, const name_scope *held, int version, unsigned depth)
{
    int position = 0;

    if (!merged || !held || depth > MAX_DEPTH || !have_same_layout(pairs, merged, held, version))
        return;
    for (unsigned i = 0; i < held->fields->len; i++) {
        const field *old = held->fields->pdata[i];
        if (!versions_has(old->present, version))
            continue;

        const field *now = field_at(merged, version, versions_has(old->tagged, version) ? -1 : position++, old->tag);
        if (now && have_same_type(pairs, now, old)) {
            add_pair(pairs, now, old);
            pair_by_position(pairs, scope_of_type(pairs->merged, now), scope_of_type(pairs->held, old), version,
                             depth + 1);
        }
    }
}

/* ---------------------------------------------------------------------------------------------------------- by name */

/* Pairs the held fields that have no pair yet, and returns whether there was any. */
static bool
pair_by_name(held_pairs *pairs, const name_scope *merged, const name_scope *held, const renames *decided)
{
    bool has_paired = false;

    for (unsigned i = 0; i < held->fields->len; i++) {
        const field *old = held->fields->pdata[i];
        for (unsigned j = 0; j < merged->fields->len && !g_hash_table_contains(pairs->continued, old); j++) {
            const field *now = merged->fields->pdata[j];
            g_autofree char *path = g_strjoin(".", merged->path, now->name, NULL);
            const char *name = renames_find(decided, "field", path);
            bool is_named = name ? g_str_equal(name, old->name) : g_str_equal(now->name, last_kafka_name(old));
            if (is_named && have_same_type(pairs, now, old)) {
                add_pair(pairs, now, old);
                has_paired = true;
            }
        }
    }
    return has_paired;
}

held_pairs *
held_pairs_new(const message *merged, const message *held, const renames *decided)
{
    held_pairs *pairs = g_new(held_pairs, 1);

    *pairs = (held_pairs){ scopes_of(merged), scopes_of(held),
                           g_hash_table_new_full(NULL, NULL, NULL, (GDestroyNotify)g_ptr_array_unref),
                           g_hash_table_new(NULL, NULL) };

    name_scope *root = pairs->merged->pdata[0];
    g_ptr_array_add(root->held, pairs->held->pdata[0]);
    for (int version = held->valid.first; version <= MIN(held->valid.last, merged->valid.last); version++)
        if (!held->unstable || version < held->valid.last)
            pair_by_position(pairs, root, pairs->held->pdata[0], version, 0);
    for (bool has_paired = true; has_paired;) {
        has_paired = false;
        for (unsigned i = 0; i < pairs->merged->len; i++) {
            const name_scope *scope = pairs->merged->pdata[i];
            for (unsigned j = 0; j < scope->held->len; j++)
                has_paired |= pair_by_name(pairs, scope, scope->held->pdata[j], decided);
        }
    }
    return pairs;
}

void
held_pairs_free(held_pairs *pairs)
{
    g_ptr_array_unref(pairs->merged);
    g_ptr_array_unref(pairs->held);
    g_hash_table_unref(pairs->fields);
    g_hash_table_unref(pairs->continued);
    g_free(pairs);
}
