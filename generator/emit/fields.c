/* fields.c
 * The fields and trees of a message: variables, and how they are registered
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "emitters.h"

#include <string.h>

void
emit_variables(writer *w, const message *m)
{
    g_autoptr(GPtrArray) parts = message_parts(m);
    g_autoptr(GPtrArray) fields = message_items(m);

    writer_line(w, "static int hf_%s = -1;", m->c_name);
    for (unsigned i = 0; i < parts->len; i++)
        if (part_is_element(parts->pdata[i]))
            writer_line(w, "static int hf_%s = -1;", ((const part *)parts->pdata[i])->c_name);
    for (unsigned i = 0; i < fields->len; i++) {
        const field *f = fields->pdata[i];
        if (field_has_elements(f))
            writer_line(w, "static int hf_%s_count = -1;", f->c_name);
        writer_line(w, "static int hf_%s = -1;", f->c_name);
        for (unsigned j = 0; f->bits && j < f->bits->len; j++)
            writer_line(w, "static int hf_%s = -1;", ((const bit_field *)f->bits->pdata[j])->c_name);
    }
    writer_blank(w);
    for (unsigned i = 0; i < parts->len; i++)
        writer_line(w, "static int ett_%s = -1;", ((const part *)parts->pdata[i])->c_name);
    for (unsigned i = 0; i < fields->len; i++) {
        const field *f = fields->pdata[i];
        if (f->bits)
            writer_line(w, "static int ett_%s_bits = -1;", f->c_name);
    }
    writer_blank(w);
}

static void
emit_bits_of(writer *w, const field *f)
{
    writer_line(w, "static const kafka_bit %s_bit[] = {", f->c_name);
    for (unsigned i = 0; i < f->bits->len; i++) {
        const bit_field *b = f->bits->pdata[i];
        g_autofree char *constant = role_constant(b->role);
        g_autofree char *present = versions_initializer(b->present);
        writer_line(w, "    { &hf_%s, 0x%x, %s, %s },", b->c_name, b->mask, present, constant);
    }
    writer_line(w, "};");
    writer_line(w, "static const kafka_bits %s_bits = {", f->c_name);
    writer_line(w, "    .bits = %s_bit,", f->c_name);
    writer_line(w, "    .count = array_length(%s_bit),", f->c_name);
    writer_line(w, "    .ett = &ett_%s_bits,", f->c_name);
    writer_line(w, "};");
    writer_blank(w);
}

void
emit_bits(writer *w, const message *m)
{
    g_autoptr(GPtrArray) fields = message_items(m);

    for (unsigned i = 0; i < fields->len; i++) {
        const field *f = fields->pdata[i];
        if (f->bits)
            emit_bits_of(w, f);
    }
}

static void
emit_bit_item(writer *w, const field *f, const bit_field *b)
{
    const char *width = f->kind == TYPE_INT8 ? "8" : f->kind == TYPE_INT16 ? "16" : "32";
    g_autofree char *number = g_strconcat("FT_UINT", width, NULL);
    g_autofree char *strings = b->enumeration ? g_strdup_printf("&kafka_%s_values", b->enumeration) : NULL;
    bool flag = !strings && (b->mask & (b->mask - 1)) == 0;
    const char *base = strings ? "BASE_DEC|BASE_EXT_STRING" : flag ? width : "BASE_DEC";

    emit_item(w, b->c_name, b->name, b->filter, flag ? "FT_BOOLEAN" : number, base, strings, b->mask, b->blurb);
}

static void
emit_simple_item(writer *w, const field *f, const names *n)
{
    const char *type = type_of_item(f->kind);
    g_autofree char *strings = NULL;
    const char *base = strstr(type, "INT") || f->format ? format_base(n, f->format, &strings) : "BASE_NONE";

    emit_item(w, f->c_name, f->label, f->filter, type, base, strings, 0, f->blurb);
}

static void
add_role(GPtrArray *roles, const char *role_name)
{
    g_ptr_array_add(roles, role_constant(role_name));
}

/* Gives the item at `index` the special values of its field. */
static void
add_special_set(writer *special_sets, const field *f, unsigned index)
{
    g_autofree char *constant = f->special_set ? special_set_constant(f->special_set) : NULL;

    if (constant)
        writer_line(special_sets, "    [%u] = %s, /* %s */", index, constant, f->name);
}

/* Adds the role of each item to `roles`, and its special values to `special_sets`. */
static void
emit_field_items(writer *w, const field *f, const names *n, GPtrArray *roles, writer *special_sets)
{
    if (f->array) {
        bool elements = field_has_elements(f);
        bool counted = f->length != LENGTH_REST;
        g_autofree char *c_name = g_strconcat(f->c_name, elements ? "_count" : NULL, NULL);
        const char *filter = elements ? f->count_filter : f->filter;
        emit_item(w, c_name, f->label, filter, counted ? "FT_INT32" : "FT_NONE",
                  counted ? "BASE_DEC|BASE_UNIT_STRING" : "BASE_NONE", counted ? "UNS(&kafka_units_elements)" : NULL, 0,
                  f->blurb);
        add_special_set(special_sets, f, roles->len);
        add_role(roles, elements ? NULL : f->role);
    }
    if (!f->array || field_has_elements(f)) {
        emit_simple_item(w, f, n);
        add_special_set(special_sets, f, roles->len);
        add_role(roles, f->role);
    }
    for (unsigned i = 0; f->bits && i < f->bits->len; i++) {
        const bit_field *b = f->bits->pdata[i];
        emit_bit_item(w, f, b);
        add_role(roles, b->role);
    }
}

/* The item of an element in an array of structs. */
static void
emit_element_item(writer *w, const structure *s, GPtrArray *roles)
{
    const char *kafka_type = s->array->kafka_type;
    g_autofree char *blurb = kafka_type ? g_strdup_printf("Element of %s (in Kafka: %s)", s->array->label, kafka_type)
                                        : g_strdup_printf("Element of %s", s->array->label);

    emit_item(w, s->c_name, s->name, s->filter, type_of_item(TYPE_STRUCT), "BASE_NONE", NULL, 0, blurb);
    add_role(roles, NULL);
}

static void
emit_roles_of(writer *w, const message *m, GPtrArray *roles)
{
    g_ptr_array_add(roles, NULL);
    writer_line(w, "/* The roles of these fields. */");
    writer_line(w, "static const kafka_stored_role %s_roles[] = {", m->c_name);
    writer_indent(w);
    writer_list(w, "", (const char *const *)roles->pdata, "");
    writer_outdent(w);
    writer_line(w, "};");
    writer_blank(w);
}

bool
emit_registration(writer *w, const message *m, const names *n)
{
    g_autoptr(GPtrArray) parts = message_parts(m);
    g_autoptr(GPtrArray) fields = message_items(m);
    g_autoptr(GPtrArray) roles = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(writer) special_sets = writer_new();

    writer_line(w, "static hf_register_info %s_fields[] = {", m->c_name);
    writer_indent(w);
    emit_item(w, m->c_name, m->label, m->filter, "FT_NONE", "BASE_NONE", NULL, 0, m->blurb);
    add_role(roles, NULL);
    for (unsigned i = 0; i < parts->len; i++) {
        g_autoptr(GPtrArray) items = part_items(parts->pdata[i]);
        if (part_is_element(parts->pdata[i]))
            emit_element_item(w, ((const part *)parts->pdata[i])->structure, roles);
        for (unsigned j = 0; j < items->len; j++)
            emit_field_items(w, items->pdata[j], n, roles, special_sets);
    }
    writer_outdent(w);
    writer_line(w, "};");
    writer_blank(w);

    emit_roles_of(w, m, roles);
    bool has_special_values = *writer_text(special_sets) != '\0';
    if (has_special_values) {
        writer_line(w, "static const uint8_t %s_special_sets[array_length(%s_fields)] = {", m->c_name, m->c_name);
        writer_line(w, "%s};", writer_text(special_sets));
        writer_blank(w);
    }
    writer_line(w, "static int *const %s_trees[] = {", m->c_name);
    for (unsigned i = 0; i < parts->len; i++)
        writer_line(w, "    &ett_%s,", ((const part *)parts->pdata[i])->c_name);
    for (unsigned i = 0; i < fields->len; i++) {
        const field *f = fields->pdata[i];
        if (f->bits)
            writer_line(w, "    &ett_%s_bits,", f->c_name);
    }
    writer_line(w, "};");
    writer_blank(w);
    return has_special_values;
}
