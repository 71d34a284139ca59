/* names_read.c
 * Reads names.json, aliases.json and glossary.json
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "names_read.h"
#include "check.h"
#include "error_meanings.h"
#include "info_parts.h"
#include "schema/members.h"
#include "schema/source.h"
#include "special_values.h"

#include <string.h>

/** Reads the member `name` of the object that `c` is at. */
typedef void (*read_member)(names *n, cursor *c, const char *name);

static void
read_members(names *n, cursor *c, read_member read)
{
    for (const node *m = c->object->first; m; m = m->next)
        read(n, c, m->key);
}

/* The member's string, borrowed; NULL, with an error, if it is no string or empty. */
static const char *
read_string(cursor *c, const char *name)
{
    const char *text = member_string(c, name, true);

    if (!text || *text)
        return text;
    member_error(c, name, "\"%s\" is empty", name);
    return NULL;
}

static bool
is_snake(const char *text, const char *more)
{
    if (!g_ascii_islower(*text))
        return false;
    for (; *text; text++) {
        if (!g_ascii_islower(*text) && !g_ascii_isdigit(*text) && *text != '_' && !strchr(more, *text))
            return false;
    }
    return true;
}

/* Names that become part of names in C. */
static bool
check_snake(const cursor *c, const char *member, const char *text)
{
    bool good = is_snake(text, "");

    if (!good)
        member_error(c, member, "\"%s\" must be in snake case (lower-case letters, digits and underscores)", text);
    return good;
}

static bool
check_filter(const cursor *c, const char *member, const char *text)
{
    bool good =
        g_str_has_prefix(text, "kafka.") && is_snake(text, ".") && !g_str_has_suffix(text, ".") && !strstr(text, "..");

    if (!good)
        member_error(c, member, "\"%s\" is not a filter name that starts with \"kafka.\"", text);
    return good;
}

static void
read_word(names *n, cursor *c, const char *word)
{
    const char *snake = read_string(c, word);

    if (snake && check_snake(c, word, snake))
        g_hash_table_insert(n->words, g_strdup(word), g_strdup(snake));
}

static void
read_role(names *n, cursor *c, const char *name)
{
    const char *text = read_string(c, name);

    if (g_str_equal(name, "no_role") || g_str_equal(name, "role_count")) {
        member_error(c, name, "a role can't be called \"%s\"", name);
    } else if (text && strstr(text, "*/")) {
        member_error(c, name, "the description of \"%s\" becomes a comment in C and can't contain \"*/\"", name);
    } else if (check_snake(c, name, name) && text) {
        role *r = g_new0(role, 1);
        r->at = member_place(c, name);
        r->name = g_strdup(name);
        r->text = g_strdup(text);
        names_add_role(n, r);
    }
}

static gint
compare_values(gconstpointer a, gconstpointer b)
{
    const named_value *x = a;
    const named_value *y = b;
    return (x->value > y->value) - (x->value < y->value);
}

static void
read_value(GArray *values, cursor *c, const char *number, int least, int most)
{
    const char *text = read_string(c, number);
    gint64 value = g_ascii_strtoll(number, NULL, 10);
    g_autofree char *canonical = g_strdup_printf("%" G_GINT64_FORMAT, value);

    if (!g_str_equal(canonical, number) || value < least || value > most) {
        member_error(c, number, "\"%s\" is not a number from %d to %d", number, least, most);
    } else if (text) {
        named_value named = { (int)value, g_strdup(text) };
        g_array_append_val(values, named);
    }
}

static void
read_value_set(names *n, cursor *c, const char *name, GPtrArray *sets, int least, int most)
{
    cursor in;

    if (!check_snake(c, name, name) || !member_object(c, name, &in))
        return;
    if (names_format(n, name) != FORMAT_UNKNOWN)
        member_error(c, name, "there is another format \"%s\"", name);

    value_set *set = value_set_new(name);
    for (const node *number = in.object->first; number; number = number->next)
        read_value(set->values, &in, number->key, least, most);
    g_array_sort(set->values, compare_values);
    g_ptr_array_add(sets, set);
}

static void
read_enum(names *n, cursor *c, const char *name)
{
    if (g_str_equal(name, "api"))
        member_error(c, name, "an enumeration can't be called \"api\": the names of API keys are");
    else
        read_value_set(n, c, name, n->enums, G_MININT, G_MAXINT);
}

/* The name of an error, or NULL with an error about that. */
static char *
read_error(cursor *c, const char *kind, const node *error)
{
    if (error->kind != NODE_STRING)
        member_error(c, kind, "an error must be a string, not %s", document_kind(error));
    else if (strstr(error->text, "*/"))
        member_error(c, kind, "\"%s\" becomes a comment in C and can't contain \"*/\"", error->text);
    else
        return g_strdup(error->text);
    return NULL;
}

/* The errors of a kind: a list of their names. */
static void
read_error_kind(names *n, cursor *c, const char *kind)
{
    /* KAFKA_ROUTINE_ERROR and so on in plugin/wireshark/expert.h */
    static const char *const known[] = {
        "routine_error", "retriable_error", "access_denied", "fenced", "data_loss", NULL
    };
    const node *list = member_array(c, kind, true);
    value_set *set = value_set_new(kind);

    set->at = member_place(c, kind);
    if (!g_strv_contains(known, kind))
        member_error(c, kind, "unknown kind of errors \"%s\"", kind);
    if (list && !list->first)
        member_error(c, kind, "\"%s\" is empty", kind);
    for (const node *element = list ? list->first : NULL; element; element = element->next) {
        char *error = read_error(c, kind, element);
        if (error)
            g_array_append_val(set->values, ((named_value){ 0, error }));
    }
    g_ptr_array_add(n->errors, set);
}

static void
read_bits(names *n, cursor *c, const char *name)
{
    read_value_set(n, c, name, n->bits, 0, 31);
}

static void
read_special_set(names *n, cursor *c, const char *name)
{
    if (check_snake(c, name, name))
        special_set_read(n, c, name);
}

static void
read_choice(decision *d, cursor *c, const char *value)
{
    const char *role_name = read_string(c, value);

    if (role_name) {
        choice *made = g_new0(choice, 1);
        made->at = member_place(c, value);
        made->value = g_strdup(value);
        made->role = g_strdup(role_name);
        g_ptr_array_add(d->choices, made);
    }
}

static void
read_decision(names *n, cursor *c, const char *by)
{
    static const char *const known[] = { "on", "enum", "roles", NULL };
    cursor in, roles;

    if (!member_object(c, by, &in))
        return;
    member_check_keys(&in, known);
    decision *d = decision_new(by);
    d->at = member_place(c, by);
    d->on = g_strdup(read_string(&in, "on"));
    d->enumeration = g_strdup(member_string(&in, "enum", false));
    g_ptr_array_add(n->decisions, d);
    if (!member_node(&in, "roles", true) || !member_object(&in, "roles", &roles))
        return;
    for (const node *value = roles.object->first; value; value = value->next)
        read_choice(d, &roles, value->key);
}

/* An entry with the attributes in `known`. */
static const entry *
read_entry(GHashTable *table, cursor *c, const char *key, const char *const known[ATTRIBUTES])
{
    cursor in;

    if (!member_object(c, key, &in))
        return NULL;
    entry *e = names_add(table, key, member_place(c, key));
    for (const node *m = in.object->first; m; m = m->next) {
        unsigned a = 0;
        while (a < ATTRIBUTES && g_strcmp0(m->key, known[a]) != 0)
            a++;
        if (a == ATTRIBUTES) {
            member_error(&in, m->key, "unknown key \"%s\"", m->key);
            continue;
        }
        e->attributes[a].given = true;
        if (m->kind != NODE_NULL)
            e->attributes[a].text = g_strdup(read_string(&in, m->key));
    }
    return e;
}

static void
read_field(names *n, cursor *c, const char *key)
{
    static const char *const known[ATTRIBUTES] = {
        [ATTRIBUTE_ROLE] = "role", [ATTRIBUTE_FORMAT] = "format", [ATTRIBUTE_FILTER] = "filter",
    };
    const entry *e = read_entry(n->fields, c, key, known);

    if (e && e->attributes[ATTRIBUTE_FILTER].text)
        check_filter(c, key, e->attributes[ATTRIBUTE_FILTER].text);
}

static void
read_struct(names *n, cursor *c, const char *key)
{
    static const char *const known[ATTRIBUTES] = { [ATTRIBUTE_FILTER] = "filter" };
    const entry *e = read_entry(n->structs, c, key, known);

    if (e && e->attributes[ATTRIBUTE_FILTER].text)
        check_snake(c, key, e->attributes[ATTRIBUTE_FILTER].text);
}

static void
read_message(names *n, cursor *c, const char *key)
{
    static const char *const known[ATTRIBUTES] = {
        [ATTRIBUTE_FILTER] = "filter", [ATTRIBUTE_LABEL] = "label", [ATTRIBUTE_EFFECT] = "effect",
        [ATTRIBUTE_ACTION] = "action",
    };
    const entry *e = read_entry(n->messages, c, key, known);

    if (e && e->attributes[ATTRIBUTE_FILTER].text)
        check_filter(c, key, e->attributes[ATTRIBUTE_FILTER].text);
}

static void
read_names_member(names *n, cursor *c, const char *name)
{
    static const struct {
        const char *name;
        read_member read;
    } parts[] = {
        { "error_meanings", error_meanings_read },
        { "words", read_word },         { "roles", read_role },   { "decisions", read_decision },
        { "enums", read_enum },         { "bits", read_bits },    { "fields", read_field },
        { "special_values", read_special_set },
        { "structs", read_struct },     { "messages", read_message },
        { "info", info_parts_read },      { "errors", read_error_kind },
    };
    cursor in;

    for (unsigned i = 0; i < G_N_ELEMENTS(parts); i++) {
        if (!g_str_equal(name, parts[i].name))
            continue;
        if (member_object(c, name, &in))
            read_members(n, &in, parts[i].read);
        return;
    }
    member_error(c, name, "unknown key \"%s\"", name);
}

static void
read_description(names *n, cursor *c, const char *key)
{
    names_add(n->glossary, key, member_place(c, key))->attributes[ATTRIBUTE_TEXT].text = g_strdup(read_string(c, key));
}

/* Returns the strings of an optional array. `noun` is what one of them is. */
static GPtrArray *
read_alias_list(cursor *c, const char *key, const char *noun)
{
    const node *list = member_array(c, key, false);
    GPtrArray *texts = g_ptr_array_new_with_free_func(g_free);

    for (const node *element = list ? list->first : NULL; element; element = element->next) {
        if (element->kind == NODE_STRING)
            g_ptr_array_add(texts, g_strdup(element->text));
        else
            member_error(c, key, "a %s must be a string, not %s", noun, document_kind(element));
    }
    return texts;
}

static void
read_alias(names *n, cursor *c, const char *filter)
{
    static const char *const known[] = { "type", "label", "blurb", "format", "roles", "fields", "hidden", NULL };
    cursor in;

    if (!check_filter(c, filter, filter) || !member_object(c, filter, &in))
        return;
    member_check_keys(&in, known);
    alias *a = g_new0(alias, 1);
    a->at = member_place(c, filter);
    a->filter = g_strdup(filter);
    a->c_name = g_strdelimit(g_strconcat("alias_", filter + strlen("kafka."), NULL), ".", '_');
    a->type = g_strdup(read_string(&in, "type"));
    a->label = g_strdup(read_string(&in, "label"));
    a->blurb = g_strdup(member_string(&in, "blurb", false));
    a->format = g_strdup(member_string(&in, "format", false));
    a->is_hidden = member_bool(&in, "hidden");
    a->roles = read_alias_list(&in, "roles", "role");
    a->paths = read_alias_list(&in, "fields", "field");
    if (a->roles->len + a->paths->len == 0)
        member_error(c, filter, "alias \"%s\" has neither roles nor fields", filter);
    g_ptr_array_add(n->aliases, a);
}

/* Returns whether the text is JSON. */
static bool
read_text(names *n, diag *d, const char *path, const char *text, gsize length, read_member read)
{
    g_autoptr(document) doc = document_read(d, diag_file(d, path), text, length, TOLERATES_NOTHING);

    if (doc)
        read_members(n, &(cursor){ d, doc, document_root(doc), NULL, false }, read);
    return doc != NULL;
}

/* Reads one of the files, if it exists. False with `error` set if it can't be read. Clears *valid if it is not JSON. */
static bool
read_file(names *n, diag *d, const char *path, read_member read, bool *valid, GError **error)
{
    g_autofree char *text = NULL;
    gsize length;

    if (!g_file_test(path, G_FILE_TEST_EXISTS))
        return true;
    if (!source_read_file(path, &text, &length, error))
        return false;
    *valid &= read_text(n, d, path, text, length, read);
    return true;
}

names *
names_read(const char *schemas, diag *d, GError **error)
{
    g_autoptr(names) n = names_new();
    g_autofree char *names_path = g_build_filename(schemas, "names.json", NULL);
    g_autofree char *aliases_path = g_build_filename(schemas, "aliases.json", NULL);
    g_autofree char *glossary_path = g_build_filename(schemas, "glossary.json", NULL);
    bool valid = true;

    if (!read_file(n, d, names_path, read_names_member, &valid, error) ||
        !read_file(n, d, aliases_path, read_alias, &valid, error) ||
        !read_file(n, d, glossary_path, read_description, &valid, error))
        return NULL;
    if (n->aliases->len > 0 && !g_file_test(names_path, G_FILE_TEST_EXISTS))
        diag_error(d, (place){ diag_file(d, names_path), 0 }, NULL, "no such file, but aliases.json has roles from it");
    else if (valid)             /* else each role would be unknown */
        names_check(n, d);
    return g_steal_pointer(&n);
}

names *
names_of_texts(diag *d, const char *text, const char *aliases_text)
{
    names *n = names_new();

    read_text(n, d, "names.json", text, strlen(text), read_names_member);
    read_text(n, d, "aliases.json", aliases_text, strlen(aliases_text), read_alias);
    names_check_decisions(n, d);
    return n;
}
