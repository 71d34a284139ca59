/* held_names.c
 * Keeps the names in schemas/ when a release of Kafka changes them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "held_names.h"

#include <string.h>

#include "held_pairs.h"

typedef struct {
    diag *d;
    const renames *decided;
    const held_pairs *pairs;
    GHashTable *chosen; /* a merged field or scope -> our name for it, which is borrowed */
    GString *news;
} naming;

/* Names that differ only in case may give the same filter name. */
static bool
are_alike(const char *a, const char *b)
{
    return g_ascii_strcasecmp(a, b) == 0;
}

static void
report_renaming(GString *news, const char *path, const char *ours, const char *was, const char *is)
{
    if (g_str_equal(is, was ? was : ours))
        return;
    if (g_str_equal(is, ours))
        g_string_append_printf(news, "%s: Kafka calls it %s again\n", path, is);
    else
        g_string_append_printf(news, "%s: keeps its name, although Kafka now calls it %s\n", path, is);
}

/* ---------------------------------------------------------------------------------------------------------- structs */

static const char *
choose_struct_name(const naming *n, const name_scope *scope)
{
    const char *name = renames_use(n->decided, "struct", scope->path);

    if (scope->held->len == 0)
        return name ? name : scope->name;

    const name_scope *held = scope->held->pdata[0];
    if (!name && scope->held->len > 1)
        diag_error(n->d, scope->at, scope->path,
                   "\"%s\" replaces both \"%s\" and \"%s\", and only one of them can keep its filter names. Add a line "
                   "such as this to %s: struct %s %s",
                   scope->name, held->name, ((const name_scope *)scope->held->pdata[1])->name, n->decided->file,
                   scope->path, held->name);
    if (!name)
        name = held->name;
    for (unsigned i = 0; i < scope->held->len; i++) {
        held = scope->held->pdata[i];
        if (g_str_equal(held->name, name))
            report_renaming(n->news, held->path, name, held->kafka_name, scope->name);
        else
            g_string_append_printf(n->news, "%s: loses its name, and is now %s\n", held->path, name);
    }
    return name;
}

/* Of two structs with one name, the one that is new needs another. If Kafka has split one, it is the renamed part. */
static void
check_struct_name(const naming *n, const name_scope *scope, const name_scope *earlier)
{
    const char *name = g_hash_table_lookup(n->chosen, scope);
    bool is_earlier_lost = earlier->held->len == 0 || (scope->held->len > 0 && g_str_equal(scope->name, name));
    const name_scope *loser = is_earlier_lost ? earlier : scope, *winner = loser == scope ? earlier : scope;

    if (are_alike(name, g_hash_table_lookup(n->chosen, earlier)))
        diag_error(
            n->d, loser->at, loser->path,
            "the struct \"%s\" needs a name, because \"%s\" is our name for the one that Kafka calls \"%s\". Add "
            "this line to %s: struct %s NEW_NAME",
            loser->name, name, winner->name, n->decided->file, loser->path);
}

/* ----------------------------------------------------------------------------------------------------------- fields */

/* Returns another field in the struct that has continued a held one with this name, or NULL. */
static const field *
heir_of(const naming *n, const name_scope *scope, const field *f, const char *name)
{
    for (unsigned i = 0; i < scope->fields->len; i++) {
        const field *other = scope->fields->pdata[i];
        const GPtrArray *held = other == f ? NULL : g_hash_table_lookup(n->pairs->fields, other);
        for (unsigned j = 0; held && j < held->len; j++)
            if (are_alike(((const field *)held->pdata[j])->name, name) && !are_alike(other->name, name))
                return other;
    }
    return NULL;
}

/* Returns a held field with another name than the first one, or NULL. */
static const field *
second_name(const GPtrArray *held)
{
    for (unsigned i = 1; held && i < held->len; i++)
        if (!g_str_equal(((const field *)held->pdata[i])->name, ((const field *)held->pdata[0])->name))
            return held->pdata[i];
    return NULL;
}

/* For a field that is new or renamed, and about which renames.txt says nothing. */
static const char *
infer_field_name(const naming *n, const name_scope *scope, const field *f, const char *path)
{
    const GPtrArray *held = g_hash_table_lookup(n->pairs->fields, f);
    const field *old = held ? held->pdata[0] : NULL, *second = second_name(held);
    const field *heir = heir_of(n, scope, f, f->name);

    if (second)
        diag_error(n->d, f->at, scope->path,
                   "\"%s\" replaces both \"%s\" and \"%s\", and only one of them can keep its filter name. Add a line "
                   "such as this to %s: field %s %s",
                   f->name, old->name, second->name, n->decided->file, path, old->name);
    else if (heir && old)
        diag_error(n->d, f->at, scope->path,
                   "Kafka seems to have renamed \"%s\" to \"%s\", but \"%s\" is our name for another field, which it "
                   "now calls \"%s\". To keep our names, add this line to %s: field %s %s",
                   old->name, f->name, f->name, heir->name, n->decided->file, path, old->name);
    return old ? old->name : f->name;
}

static void
report_new_field(const naming *n, const char *owner, const field *f, const char *name)
{
    g_autofree char *present = versions_text(f->present);
    const name_scope *inner = scope_of_type(n->pairs->merged, f);
    const char *element = inner ? g_hash_table_lookup(n->chosen, inner) : field_element_type(f);

    g_string_append_printf(n->news, "%s.%s: new field, %s%s, versions %s", owner, name, *f->type == '[' ? "[]" : "",
                           element, present);
    if (f->tag >= 0)
        g_string_append_printf(n->news, ", tag %d", f->tag);
    if (!g_str_equal(name, f->name))
        g_string_append_printf(n->news, "; Kafka calls it %s", f->name);
    g_string_append_c(n->news, '\n');
}

/* `owner` is the path of the struct with our names. */
static const char *
choose_field_name(const naming *n, const name_scope *scope, const char *owner, const field *f)
{
    g_autofree char *path = g_strjoin(".", scope->path, f->name, NULL);
    const GPtrArray *held = g_hash_table_lookup(n->pairs->fields, f);
    bool is_settled = held && !second_name(held) && g_str_equal(last_kafka_name(held->pdata[0]), f->name);
    const char *name = is_settled ? ((const field *)held->pdata[0])->name : renames_use(n->decided, "field", path);

    if (!name)
        name = infer_field_name(n, scope, f, path);
    if (!held)
        report_new_field(n, owner, f, name);
    for (unsigned i = 0; held && i < held->len; i++) {
        const field *old = held->pdata[i];
        g_autofree char *old_path = g_strjoin(".", owner, old->name, NULL);
        if (!g_str_equal(old->name, name))
            g_string_append_printf(n->news, "%s: loses its name, and is now %s\n", old_path, name);
        else if (i == 0 || second_name(held))
            report_renaming(n->news, old_path, name, old->kafka_name, f->name);
    }
    return name;
}

/* Returns Kafka's name of another field that has this name of ours, or NULL. */
static const char *
field_with_name(const naming *n, const name_scope *scope, const field *f, const char *name)
{
    for (unsigned i = 0; i < scope->fields->len; i++) {
        const field *other = scope->fields->pdata[i];
        if (other != f && are_alike(g_hash_table_lookup(n->chosen, other), name))
            return other->name;
    }
    return NULL;
}

/* The structs of a message share their filter names with its own fields. names.json settles Kafka's own conflicts. */
static void
check_new_field(const naming *n, const name_scope *scope, const field *f)
{
    const char *name = g_hash_table_lookup(n->chosen, f), *rival = field_with_name(n, scope, f, name);

    for (unsigned i = 1; !rival && !scope->name && i < n->pairs->merged->len; i++) {
        const name_scope *other = n->pairs->merged->pdata[i];
        if (are_alike(g_hash_table_lookup(n->chosen, other), name) && !are_alike(other->name, f->name))
            rival = other->name;
    }
    if (rival)
        diag_error(n->d, f->at, scope->path,
                   "the new field \"%s\" of type %s needs another name, because \"%s\" is already ours for another "
                   "field or struct, which is \"%s\" in Kafka. Add this line to %s: field %s.%s NEW_NAME",
                   f->name, f->type, name, rival, n->decided->file, scope->path, f->name);
}

static void
check_new_struct(const naming *n, const name_scope *scope)
{
    const char *name = g_hash_table_lookup(n->chosen, scope);
    const char *rival = field_with_name(n, n->pairs->merged->pdata[0], NULL, name);

    if (rival && !are_alike(rival, scope->name))
        diag_error(n->d, scope->at, scope->path,
                   "the new struct \"%s\" needs another name than \"%s\", which is our name for the field that Kafka "
                   "now calls \"%s\". Add this line to %s: struct %s NEW_NAME",
                   scope->name, name, rival, n->decided->file, scope->path);
}

/* Matches the lost and the new fields of one type in their order. Returns NULL if `old` is left over. */
static const field *
successor_in(const naming *n, const name_scope *scope, const name_scope *held, const field *old)
{
    unsigned earlier = 0;

    for (unsigned i = 0; held->fields->pdata[i] != old; i++)
        earlier += g_str_equal(((const field *)held->fields->pdata[i])->type, old->type) &&
                   !g_hash_table_contains(n->pairs->continued, held->fields->pdata[i]);
    for (unsigned i = 0; i < scope->fields->len; i++) {
        const field *f = scope->fields->pdata[i];
        if (have_same_type(n->pairs, f, old) && !g_hash_table_contains(n->pairs->fields, f) && earlier-- == 0)
            return f;
    }
    return NULL;
}

/* The fields within a lost struct go with it. */
static void
check_lost_field(const naming *n, const name_scope *held, const field *old)
{
    g_autofree char *path = g_strjoin(".", held->path, old->name, NULL);
    const name_scope *scope = NULL;

    g_string_append_printf(n->news, "%s: the field of type %s is gone\n", path, old->type);
    for (unsigned i = 0; !scope && i < n->pairs->merged->len; i++)
        if (g_ptr_array_find(((const name_scope *)n->pairs->merged->pdata[i])->held, held, NULL))
            scope = n->pairs->merged->pdata[i];
    if (!scope || renames_use(n->decided, "gone", path))
        return;

    const field *successor = successor_in(n, scope, held, old);
    if (successor)
        diag_error(n->d, old->at, held->path,
                   "the releases no longer have \"%s\". Unless Kafka has removed it (gone %s), it is now \"%s\". Add "
                   "this line to %s: field %s.%s %s",
                   old->name, path, successor->name, n->decided->file, scope->path, successor->name, old->name);
    else
        diag_error(n->d, old->at, held->path,
                   "the releases no longer have \"%s\" with its type, so filters on it would break. If no jar is "
                   "missing, add this line to %s: gone %s",
                   old->name, n->decided->file, path);
}

/* ------------------------------------------------------------------------------------------------------------------ */

static void
choose_names(const naming *n, const char *message_name)
{
    const GPtrArray *scopes = n->pairs->merged;

    for (unsigned i = 1; i < scopes->len; i++)
        g_hash_table_insert(n->chosen, scopes->pdata[i], (void *)choose_struct_name(n, scopes->pdata[i]));
    for (unsigned i = 0; i < scopes->len; i++) {
        const name_scope *scope = scopes->pdata[i];
        g_autofree char *owner = g_strjoin(".", message_name, g_hash_table_lookup(n->chosen, scope), NULL);
        for (unsigned j = 0; j < scope->fields->len; j++) {
            field *f = scope->fields->pdata[j];
            g_hash_table_insert(n->chosen, f, (void *)choose_field_name(n, scope, owner, f));
        }
    }
}

static void
check_names(const naming *n)
{
    const GPtrArray *scopes = n->pairs->merged;

    for (unsigned i = 0; i < scopes->len; i++) {
        const name_scope *scope = scopes->pdata[i];
        for (unsigned j = 1; j < i; j++)
            check_struct_name(n, scope, scopes->pdata[j]);
        if (scope->held->len == 0)
            check_new_struct(n, scope);
        for (unsigned j = 0; j < scope->fields->len; j++)
            if (!g_hash_table_contains(n->pairs->fields, scope->fields->pdata[j]))
                check_new_field(n, scope, scope->fields->pdata[j]);
    }
    for (unsigned i = 0; i < n->pairs->held->len; i++) {
        const name_scope *held = n->pairs->held->pdata[i];
        for (unsigned j = 0; j < held->fields->len; j++)
            if (!g_hash_table_contains(n->pairs->continued, held->fields->pdata[j]))
                check_lost_field(n, held, held->fields->pdata[j]);
    }
}

static void
replace_name(char **name, char **kafka_name, const char *ours)
{
    if (g_str_equal(*name, ours))
        return;
    *kafka_name = *name;
    *name = g_strdup(ours);
}

static void
rename_field(const naming *n, field *f)
{
    const name_scope *inner = scope_of_type(n->pairs->merged, f);
    const char *type = inner ? g_hash_table_lookup(n->chosen, inner) : NULL;

    replace_name(&f->name, &f->kafka_name, g_hash_table_lookup(n->chosen, f));
    if (type && !g_str_equal(type, inner->name)) {
        g_autofree char *old = f->type;
        f->kafka_type = g_strdup(inner->name);
        f->type = g_strconcat(*old == '[' ? "[]" : "", type, NULL);
    }
}

static void
apply_names(const naming *n, message *merged)
{
    for (unsigned i = 0; i < n->pairs->merged->len; i++) {
        const name_scope *scope = n->pairs->merged->pdata[i];
        for (unsigned j = 0; j < scope->fields->len; j++)
            rename_field(n, scope->fields->pdata[j]);
        for (unsigned j = 0; j < merged->common->len; j++) {
            structure *s = merged->common->pdata[j];
            if (s->fields == scope->fields) {
                g_free(s->name);
                s->name = g_strdup(g_hash_table_lookup(n->chosen, scope));
            }
        }
    }
}

void
keep_held_names(diag *d, message *merged, const message *held, const renames *decided, GString *news)
{
    if (!held) {
        const char *name = renames_use(decided, "message", merged->name);
        const char *ending = merged->kind == MESSAGE_REQUEST ? "Request" : "Response";
        if (name && message_has_header(merged) && !g_str_has_suffix(name, ending))
            diag_error(d, merged->at, merged->name, "its name in %s must end in \"%s\"", decided->file, ending);
        replace_name(&merged->name, &merged->kafka_name, name ? name : merged->name);
        return;
    }

    g_autoptr(held_pairs) pairs = held_pairs_new(merged, held, decided);
    g_autoptr(GHashTable) chosen = g_hash_table_new(NULL, NULL);
    naming n = { d, decided, pairs, chosen, news };

    report_renaming(news, held->name, held->name, held->kafka_name, merged->name);
    choose_names(&n, held->name);
    check_names(&n);
    apply_names(&n, merged);
    replace_name(&merged->name, &merged->kafka_name, held->name);
}
