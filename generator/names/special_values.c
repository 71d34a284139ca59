/* special_values.c
 * The section "special_values" of names.json: values that mean something other than their number
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "special_values.h"

#include <string.h>

#define MAX_SETS        255 /* the plugin numbers them in a byte, from 1 */
#define MAX_NAME_LENGTH 60

static void
clear_value(void *data)
{
    special_value *value = data;

    g_free(value->condition);
    g_free(value->name);
}

/* Programs find the parts of a label by its colon and its parentheses, and the plugin does not escape a name. */
static bool
fits_into_label(const char *name)
{
    for (const char *c = name; *c; c++)
        if (!g_ascii_isprint(*c) || strchr(":()\\", *c))
            return false;
    return *name && strlen(name) <= MAX_NAME_LENGTH;
}

static bool
has_value(const special_set *set, const special_value *value)
{
    for (unsigned i = 0; i < set->values->len; i++) {
        const special_value *other = &g_array_index(set->values, special_value, i);
        if (other->is_null == value->is_null && other->number == value->number &&
            g_strcmp0(other->condition, value->condition) == 0)
            return true;
    }
    return false;
}

static void
read_value(special_set *set, cursor *c, const char *key, const char *condition, bool is_unset)
{
    const char *name = member_string(c, key, true);
    special_value value = {
        .condition = g_strdup(condition),
        .number = g_ascii_strtoll(key, NULL, 10),
        .is_null = !condition && g_str_equal(key, "null"),
        .is_unset = is_unset,
        .name = g_strdup(name),
    };
    g_autofree char *canonical = g_strdup_printf("%" G_GINT64_FORMAT, value.number);

    if (!value.is_null && !g_str_equal(canonical, key)) {
        member_error(c, key, "\"%s\" is not a number of 64 bits", key);
    } else if (has_value(set, &value)) {
        member_error(c, key, "%s already has a name in \"%s\"", key, set->name);
    } else if (name && !fits_into_label(name)) {
        member_error(c, key, "a name has 1 to %d characters of ASCII, and no colon, parenthesis or backslash",
                     MAX_NAME_LENGTH);
    } else if (name) {
        g_array_append_val(set->values, value);
        return;
    }
    clear_value(&value);
}

static void
read_values(special_set *set, cursor *c, const char *member, const char *condition, bool is_unset)
{
    cursor in;

    if (member_object(c, member, &in))
        for (const node *value = in.object->first; value; value = value->next)
            read_value(set, &in, value->key, condition, is_unset);
}

/* Enters the set into `table`, under each string of the array `member`. */
static void
read_users(const special_set *set, cursor *c, const char *member, GHashTable *table)
{
    const node *users = member_array(c, member, false);

    for (const node *user = users ? users->first : NULL; user; user = user->next) {
        place at = { set->at.file, user->line };
        if (user->kind != NODE_STRING)
            diag_error(c->d, at, NULL, "\"%s\" must have strings, not %s", member, document_kind(user));
        else if (g_hash_table_contains(table, user->text))
            diag_error(c->d, at, NULL, "\"%s\" already has special values", user->text);
        else
            names_add(table, user->text, at)->special_set = set;
    }
}

void
special_set_read(names *n, cursor *c, const char *name)
{
    static const char *const known[] = { "unset", "facts", "by_name", "address", "exempt", "roles", "fields", NULL };
    cursor in, conditions;

    if (!member_object(c, name, &in))
        return;
    member_check_keys(&in, known);
    if (n->special_sets->len == MAX_SETS)
        member_error(c, name, "there are more than %d sets of special values", MAX_SETS);

    special_set *set = g_new0(special_set, 1);
    set->at = member_place(c, name);
    set->name = g_strdup(name);
    set->values = g_array_new(FALSE, FALSE, sizeof(special_value));
    g_array_set_clear_func(set->values, clear_value);
    set->is_address = member_bool(&in, "address");
    set->exemption = g_strdup(member_string(&in, "exempt", false));
    g_ptr_array_add(n->special_sets, set);

    if (member_object(&in, "by_name", &conditions))
        for (const node *condition = conditions.object->first; condition; condition = condition->next)
            read_values(set, &conditions, condition->key, condition->key, false);
    read_values(set, &in, "unset", NULL, true);
    read_values(set, &in, "facts", NULL, false);
    if (set->values->len == 0 && !set->is_address && !(set->exemption && *set->exemption))
        member_error(c, name, "\"%s\" has neither values nor a reason in \"exempt\"", name);
    read_users(set, &in, "roles", n->special_roles);
    read_users(set, &in, "fields", n->special_fields);
}

void
special_sets_check(const names *n, diag *d)
{
    GHashTableIter iter;
    void *role_name, *user;

    g_hash_table_iter_init(&iter, n->special_roles);
    while (g_hash_table_iter_next(&iter, &role_name, &user))
        if (!names_role(n, role_name))
            diag_error(d, ((const entry *)user)->at, NULL, "unknown role \"%s\"", (const char *)role_name);
}

/* These formats have names of their own, so that their fields can only have an exemption. */
static bool
names_its_values(format_kind format)
{
    return format == FORMAT_ENUM || format == FORMAT_BITS || format == FORMAT_API_KEY || format == FORMAT_OFFSET_TIME;
}

static const entry *
find_by_field(const names *n, const field *f, const char *path)
{
    const entry *found = names_find(n->special_fields, path);
    g_autofree char *pattern = g_strconcat("*", f->name, NULL);

    if (!found)
        found = names_find(n->special_fields, f->name);
    for (char *end = pattern; !found && end[1]; end++) {
        *end = '*';
        found = names_find(n->special_fields, end);
    }
    return found;
}

const special_set *
special_set_of(const names *n, const field *f, const char *path)
{
    const entry *found = path ? find_by_field(n, f, path) : NULL;

    if (names_its_values(names_format(n, f->format)))
        return found && found->special_set->values->len == 0 ? found->special_set : NULL;
    if (!found && f->role)
        found = names_find(n->special_roles, f->role);
    return found ? found->special_set : NULL;
}
