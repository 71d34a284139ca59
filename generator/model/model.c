/* model.c
 * What the schemas say: messages, structs, fields
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "model.h"

const char *
type_name(type_kind kind)
{
    static const char *const names[] = {
        [TYPE_BOOL] = "bool", [TYPE_INT8] = "int8", [TYPE_INT16] = "int16", [TYPE_UINT16] = "uint16",
        [TYPE_INT32] = "int32", [TYPE_UINT32] = "uint32", [TYPE_INT64] = "int64", [TYPE_FLOAT64] = "float64",
        [TYPE_UUID] = "uuid", [TYPE_VARINT] = "varint", [TYPE_VARLONG] = "varlong", [TYPE_STRING] = "string",
        [TYPE_BYTES] = "bytes", [TYPE_RECORDS] = "records",
    };
    return names[kind];
}

unsigned
type_size(type_kind kind)
{
    static const unsigned char sizes[TYPE_STRUCT + 1] = {
        [TYPE_BOOL] = 1, [TYPE_INT8] = 1, [TYPE_INT16] = 2, [TYPE_UINT16] = 2, [TYPE_INT32] = 4,
        [TYPE_UINT32] = 4, [TYPE_INT64] = 8, [TYPE_FLOAT64] = 8, [TYPE_UUID] = 16,
    };
    return sizes[kind];
}

const char *
type_of_item(type_kind kind)
{
    static const char *const types[] = {
        [TYPE_BOOL] = "FT_BOOLEAN", [TYPE_INT8] = "FT_INT8", [TYPE_INT16] = "FT_INT16", [TYPE_UINT16] = "FT_UINT16",
        [TYPE_INT32] = "FT_INT32", [TYPE_UINT32] = "FT_UINT32", [TYPE_INT64] = "FT_INT64", [TYPE_FLOAT64] = "FT_DOUBLE",
        [TYPE_UUID] = "FT_GUID", [TYPE_VARINT] = "FT_INT32", [TYPE_VARLONG] = "FT_INT64", [TYPE_STRING] = "FT_STRING",
        [TYPE_BYTES] = "FT_BYTES", [TYPE_RECORDS] = "FT_NONE", [TYPE_STRUCT] = "FT_NONE",
    };
    return types[kind];
}

const char *
length_name(length_form form)
{
    static const char *const names[] = {
        [LENGTH_AS_VARINT] = "varint", [LENGTH_AS_INT16] = "int16", [LENGTH_AS_INT32] = "int32", [LENGTH_REST] = "rest",
    };
    return names[form];
}

static void
free_bit_field(gpointer data)
{
    bit_field *b = data;

    g_free(b->name);
    g_free(b->enumeration);
    g_free(b->c_name);
    g_free(b->filter);
    g_free(b->blurb);
    g_free(b);
}

GPtrArray *
bit_array_new(void)
{
    return g_ptr_array_new_with_free_func(free_bit_field);
}

GPtrArray *
field_array_new(void)
{
    return g_ptr_array_new_with_free_func((GDestroyNotify)field_free);
}

field *
field_new(void)
{
    field *f = g_new0(field, 1);

    f->present = VERSIONS_NONE;
    f->nullable = VERSIONS_NONE;
    f->tagged = VERSIONS_NONE;
    f->flexible = VERSIONS_NONE;
    f->tag = -1;
    return f;
}

void
field_free(field *f)
{
    if (!f)
        return;
    g_free(f->name);
    g_free(f->type);
    g_free(f->default_value);
    g_free(f->entity_type);
    g_free(f->about);
    g_free(f->kafka_name);
    g_free(f->kafka_type);
    g_clear_pointer(&f->fields, g_ptr_array_unref);
    g_clear_pointer(&f->bits, g_ptr_array_unref);
    g_free(f->label);
    g_free(f->c_name);
    g_free(f->filter);
    g_free(f->qualified_filter);
    g_free(f->qualified_count_filter);
    g_free(f->count_filter);
    g_free(f->blurb);
    g_free(f);
}

structure *
structure_new(void)
{
    structure *s = g_new0(structure, 1);

    s->present = VERSIONS_NONE;
    return s;
}

void
structure_free(structure *s)
{
    if (!s)
        return;
    g_free(s->name);
    g_clear_pointer(&s->fields, g_ptr_array_unref);
    g_free(s->c_name);
    g_free(s->filter);
    g_free(s);
}

message *
message_new(void)
{
    message *m = g_new0(message, 1);

    m->api_key = -1;
    m->valid = VERSIONS_NONE;
    m->removed = VERSIONS_NONE;
    m->flexible = VERSIONS_NONE;
    m->headers = g_array_new(FALSE, FALSE, sizeof(header_rule));
    m->control_types = g_array_new(FALSE, FALSE, sizeof(int));
    m->fallback = -1;
    m->fields = field_array_new();
    m->common = g_ptr_array_new_with_free_func((GDestroyNotify)structure_free);
    m->structures = g_ptr_array_new();
    return m;
}

void
message_free(message *m)
{
    if (!m)
        return;
    for (unsigned i = 0; i < m->structures->len; i++) {
        structure *s = g_ptr_array_index(m->structures, i);

        if (!s->common)
            structure_free(s);
    }
    g_ptr_array_unref(m->structures);
    g_ptr_array_unref(m->common);
    g_ptr_array_unref(m->fields);
    g_array_unref(m->headers);
    g_array_unref(m->control_types);
    g_free(m->topic);
    g_free(m->folder);
    g_free(m->overlay_file);
    g_free(m->name);
    g_free(m->c_name);
    g_free(m->filter);
    g_free(m->label);
    g_free(m->blurb);
    g_free(m->kafka_name);
    g_free(m);
}

model *
model_new(void)
{
    model *m = g_new0(model, 1);

    m->messages = g_ptr_array_new_with_free_func((GDestroyNotify)message_free);
    return m;
}

void
model_free(model *m)
{
    if (!m)
        return;
    g_ptr_array_unref(m->messages);
    g_free(m);
}

bool
message_has_header(const message *m)
{
    return m->kind == MESSAGE_REQUEST || m->kind == MESSAGE_RESPONSE;
}

int
message_header(const message *m, int version)
{
    for (unsigned i = 0; i < m->headers->len; i++) {
        const header_rule *rule = &g_array_index(m->headers, header_rule, i);
        if (versions_has(rule->of, version))
            return rule->header;
    }
    return -1;
}

void
message_add_header(message *m, int version, int header)
{
    header_rule *last = m->headers->len > 0 ? &g_array_index(m->headers, header_rule, m->headers->len - 1) : NULL;

    if (last && last->header == header)
        last->of.last = version;
    else
        g_array_append_val(m->headers, ((header_rule){ { version, version }, header }));
}

const char *
field_element_type(const field *f)
{
    return g_str_has_prefix(f->type, "[]") ? f->type + 2 : f->type;
}

versions
field_plain(const field *f)
{
    versions plain = f->present;
    if (!versions_empty(f->tagged))
        plain.last = f->tagged.first - 1;
    return plain;
}

versions
field_tagged(const field *f)
{
    return versions_intersect(f->tagged, f->present);
}
