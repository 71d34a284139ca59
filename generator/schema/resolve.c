/* resolve.c
 * Ties the types of fields to the structs they name
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "resolve.h"
#include "facts.h"

typedef struct {
    message *message;
    diag *diag;
    GHashTable *by_name;                /* name -> structure */
    GHashTable *state;                  /* structure -> VISITING or DONE */
} context;

enum { VISITING = 1, DONE };

static bool
simple_type(const char *name, type_kind *kind)
{
    for (type_kind i = TYPE_BOOL; i < TYPE_STRUCT; i++) {
        if (g_str_equal(name, type_name(i))) {
            *kind = i;
            return true;
        }
    }
    return false;
}

static bool
same_text(const char *a, const char *b)
{
    return g_strcmp0(a, b) == 0;
}

static bool same_fields(const GPtrArray *a, const GPtrArray *b);

static bool
same_field(const field *a, const field *b)
{
    return same_text(a->name, b->name) && same_text(a->type, b->type) && versions_equal(a->present, b->present) &&
           versions_equal(a->nullable, b->nullable) && versions_equal(a->tagged, b->tagged) && a->tag == b->tag &&
           a->has_flexible == b->has_flexible && versions_equal(a->flexible, b->flexible) && a->length == b->length &&
           same_fields(a->fields, b->fields);
}

static bool
same_fields(const GPtrArray *a, const GPtrArray *b)
{
    if (!a || !b)
        return a == b;
    if (a->len != b->len)
        return false;
    for (unsigned i = 0; i < a->len; i++) {
        if (!same_field(a->pdata[i], b->pdata[i]))
            return false;
    }
    return true;
}

static void G_GNUC_PRINTF(4, 5)
error_at(const context *c, place at, const structure *owner, const char *format, ...)
{
    g_autofree char *where = g_strjoin(".", c->message->name, owner ? owner->name : NULL, NULL);
    va_list arguments;

    va_start(arguments, format);
    diag_verror(c->diag, at, where, format, arguments);
    va_end(arguments);
}

static void find_inline(context *c, const structure *owner, GPtrArray *fields);

static void
add_inline(context *c, const structure *owner, const field *f, const char *type_name)
{
    structure *known = g_hash_table_lookup(c->by_name, type_name);
    if (known) {
        if (!same_fields(known->fields, f->fields))
            error_at(c, f->at, owner, "struct \"%s\" differs from the one with the same name in line %d", type_name,
                     known->at.line);
        return;
    }

    structure *s = structure_new();
    s->at = f->at;
    s->name = g_strdup(type_name);
    s->fields = g_ptr_array_ref(f->fields);
    g_hash_table_insert(c->by_name, s->name, s);
    find_inline(c, s, s->fields);
}

/* Finds the kind of each field, and the structs that are defined in fields. */
static void
find_inline(context *c, const structure *owner, GPtrArray *fields)
{
    for (unsigned i = 0; i < fields->len; i++) {
        field *f = fields->pdata[i];
        f->array = g_str_has_prefix(f->type, "[]");
        const char *type_name = f->array ? f->type + 2 : f->type;
        bool is_simple = simple_type(type_name, &f->kind);
        /* Kafka's generator ignores an empty list, and any list in an array of a simple type. */
        if (c->message->overlay_file && f->fields && (f->fields->len == 0 || (is_simple && f->array)))
            g_clear_pointer(&f->fields, g_ptr_array_unref);
        if (!is_simple) {
            f->kind = TYPE_STRUCT;
            if (f->fields)
                add_inline(c, owner, f, type_name);
        } else if (f->fields) {
            error_at(c, f->at, owner, "field \"%s\" has \"fields\", but %s is not a struct", f->name, type_name);
        }
    }
}

static void tie(context *c, const structure *owner, GPtrArray *fields);

/* Depth first, so that each struct is listed after those that it contains. */
static void
visit(context *c, structure *s)
{
    if (g_hash_table_lookup(c->state, s))
        return;
    g_hash_table_insert(c->state, s, GINT_TO_POINTER(VISITING));
    tie(c, s, s->fields);
    g_hash_table_insert(c->state, s, GINT_TO_POINTER(DONE));
    g_ptr_array_add(c->message->structures, s);
}

static void
tie(context *c, const structure *owner, GPtrArray *fields)
{
    for (unsigned i = 0; i < fields->len; i++) {
        field *f = fields->pdata[i];
        if (f->kind != TYPE_STRUCT)
            continue;
        const char *name = f->array ? f->type + 2 : f->type;
        /* For Kafka's generator, an unknown name with a capital first letter defines a struct without fields. */
        if (c->message->overlay_file && g_ascii_isupper(*name) && !g_hash_table_contains(c->by_name, name)) {
            f->fields = field_array_new();
            add_inline(c, owner, f, name);
        }
        structure *s = g_hash_table_lookup(c->by_name, name);
        if (!s) {
            error_at(c, f->at, owner, "unknown type \"%s\" of field \"%s\"", f->type, f->name);
        } else if (g_hash_table_lookup(c->state, s) == GINT_TO_POINTER(VISITING)) {
            error_at(c, f->at, owner, "field \"%s\" makes struct \"%s\" contain itself", f->name, s->name);
        } else {
            visit(c, s);
            f->structure = s;
            if (f->array && !s->array)
                s->array = f;
        }
    }
}

static versions
hull(versions a, versions b)
{
    if (versions_empty(a))
        return b;
    if (versions_empty(b))
        return a;
    return (versions){ MIN(a.first, b.first), MAX(a.last, b.last) };
}

static void
spread_versions(GPtrArray *fields, versions owner)
{
    for (unsigned i = 0; i < fields->len; i++) {
        field *f = fields->pdata[i];
        if (f->structure)
            f->structure->present = hull(f->structure->present, versions_intersect(f->present, owner));
    }
}

static void
resolve_message(message *m, diag *d)
{
    g_autoptr(GHashTable) by_name = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) state = g_hash_table_new(NULL, NULL);
    context c = { m, d, by_name, state };

    for (unsigned i = 0; i < m->common->len; i++) {
        structure *s = m->common->pdata[i];
        if (g_hash_table_contains(c.by_name, s->name))
            error_at(&c, s->at, NULL, "duplicate common struct \"%s\"", s->name);
        else
            g_hash_table_insert(c.by_name, s->name, s);
        s->present = VERSIONS_NONE;
    }
    for (unsigned i = 0; i < m->common->len; i++) {
        structure *s = m->common->pdata[i];
        find_inline(&c, s, s->fields);
    }
    find_inline(&c, NULL, m->fields);

    tie(&c, NULL, m->fields);
    for (unsigned i = 0; i < m->common->len; i++)
        visit(&c, m->common->pdata[i]);
    spread_versions(m->fields, m->valid);
    for (unsigned i = m->structures->len; i-- > 0;) {
        structure *s = m->structures->pdata[i];
        spread_versions(s->fields, s->present);
    }

    facts_add(m);
}

void
resolve(model *m, diag *d)
{
    for (unsigned i = 0; i < m->messages->len; i++)
        resolve_message(m->messages->pdata[i], d);
}
