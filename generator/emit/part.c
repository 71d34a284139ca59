/* part.c
 * What the emitters share
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "part.h"

#include <string.h>

static void
add_part(GPtrArray *parts, part p)
{
    g_ptr_array_add(parts, g_memdup2(&p, sizeof p));
}

GPtrArray *
message_parts(const message *m)
{
    GPtrArray *parts = g_ptr_array_new_with_free_func(g_free);

    for (unsigned i = 0; i < m->structures->len; i++) {
        const structure *s = m->structures->pdata[i];
        if (!versions_empty(s->present))
            add_part(parts, (part){ m, s, s->name, s->c_name, s->fields, s->present });
    }
    add_part(parts, (part){ m, NULL, m->name, m->c_name, m->fields, m->valid });
    return parts;
}

static gboolean
has_c_name(gconstpointer f, gconstpointer c_name)
{
    return g_str_equal(((const field *)f)->c_name, c_name);
}

GPtrArray *
message_items(const message *m)
{
    g_autoptr(GPtrArray) parts = message_parts(m);
    GPtrArray *items = g_ptr_array_new();

    for (unsigned i = 0; i < parts->len; i++) {
        const part *p = parts->pdata[i];
        for (unsigned j = 0; j < p->fields->len; j++) {
            field *f = p->fields->pdata[j];
            if (!versions_empty(versions_intersect(f->present, p->present)) &&
                !g_ptr_array_find_with_equal_func(items, f->c_name, has_c_name, NULL))
                g_ptr_array_add(items, f);
        }
    }
    return items;
}

GPtrArray *
part_items(const part *p)
{
    g_autoptr(GPtrArray) all = message_items(p->message);
    GPtrArray *items = g_ptr_array_new();

    for (unsigned i = 0; i < p->fields->len; i++)
        if (g_ptr_array_find(all, p->fields->pdata[i], NULL))
            g_ptr_array_add(items, p->fields->pdata[i]);
    return items;
}

/* How many items are registered for a field: an array's length and elements, a number and its bits. */
static unsigned
item_count(const field *f)
{
    return 1 + field_has_elements(f) + (f->bits ? f->bits->len : 0);
}

static void
widen(span *s, span other)
{
    s->first = MIN(s->first, other.first);
    s->end = MAX(s->end, other.end);
}

/*
 * The items that are registered for a field, or for the one of the same name before it; with `f` NULL, the item of the
 * elements of a struct.
 */
static span
item_span(const message *m, const structure *s, const field *f)
{
    g_autoptr(GPtrArray) parts = message_parts(m);
    unsigned at = 1;                    /* behind the message itself */

    for (unsigned i = 0; i < parts->len; i++) {
        g_autoptr(GPtrArray) items = part_items(parts->pdata[i]);
        if (part_is_element(parts->pdata[i])) {
            if (!f && ((const part *)parts->pdata[i])->structure == s)
                return (span){ at, at + 1 };
            at++;
        }
        for (unsigned j = 0; j < items->len; at += item_count(items->pdata[j++]))
            if (f && has_c_name(items->pdata[j], f->c_name))
                return (span){ at, at + item_count(items->pdata[j]) };
    }
    return (span){ at, at };
}

span
part_span(const part *p)
{
    g_autoptr(GPtrArray) parts = message_parts(p->message);
    span all = { G_MAXUINT, 0 };

    if (part_is_element(p))
        widen(&all, item_span(p->message, p->structure, NULL));
    for (unsigned i = 0; i < p->fields->len; i++) {
        const field *f = p->fields->pdata[i];
        if (versions_empty(versions_intersect(f->present, p->present)))
            continue;
        widen(&all, item_span(p->message, p->structure, f));
        for (unsigned j = 0; j < parts->len; j++) {
            const part *below = parts->pdata[j];
            if (f->kind == TYPE_STRUCT && below->structure == f->structure)
                widen(&all, part_span(below));
        }
    }
    return all.first > all.end ? (span){ 0, 0 } : all;          /* it may have no fields */
}

bool
part_is_element(const part *p)
{
    return p->structure && p->structure->array;
}

bool
field_has_elements(const field *f)
{
    return f->array && f->kind != TYPE_STRUCT;
}

void
emit_head(writer *w, const char *source)
{
    writer_line(w, "/* " EMIT_MARK " from %s. Do not edit.", source);
    writer_line(w, " * To make it again: kafka-gen generate schemas generated");
    writer_line(w, " *");
    writer_line(w, " * SPDX-License-Identifier: GPL-2.0-or-later");
    writer_line(w, " */");
    writer_blank(w);
}

void
emit_item(writer *w, const char *c_name, const char *label, const char *filter, const char *type, const char *base,
          const char *strings, guint32 mask, const char *blurb)
{
    g_autofree char *quoted_label = writer_quote(label);
    g_autofree char *quoted_blurb = writer_quote(blurb);
    g_autofree char *label_line = g_strdup_printf("{ %s,", quoted_label);
    g_autofree char *filter_line = g_strdup_printf("\"%s\",", filter);
    g_autofree char *type_line =
        g_strdup_printf(mask ? "%s, %s, %s, 0x%x," : "%s, %s, %s, %u,", type, base, strings ? strings : "NULL", mask);
    g_autofree char *blurb_line = g_strdup_printf("%s, HFILL } },", quoted_blurb);
    gsize names_length = strlen("      ") + strlen(label_line) + 1 + strlen(filter_line);

    writer_line(w, "{ &hf_%s,", c_name);
    if (names_length + 1 + strlen(type_line) + 1 + strlen(blurb_line) <= WRITER_WIDTH)
        writer_line(w, "  %s %s %s %s", label_line, filter_line, type_line, blurb_line);
    else if (names_length <= WRITER_WIDTH)
        writer_line(w, "  %s %s\n    %s\n    %s", label_line, filter_line, type_line, blurb_line);
    else
        writer_line(w, "  %s\n    %s\n    %s\n    %s", label_line, filter_line, type_line, blurb_line);
}

const char *
format_base(const names *n, const char *format, char **strings)
{
    *strings = NULL;
    switch (names_format(n, format)) {
    case FORMAT_ENUM:
        *strings = g_strdup_printf("&kafka_%s_values", format);
        return names_are_exceptions(n, format) ? "BASE_DEC|BASE_EXT_STRING|BASE_SPECIAL_VALS"
                                               : "BASE_DEC|BASE_EXT_STRING";
    case FORMAT_BITS:
        *strings = g_strdup_printf("CF_FUNC(kafka_format_%s)", format);
        return "BASE_CUSTOM";
    case FORMAT_API_KEY:
        *strings = g_strdup("&kafka_api_values");
        return "BASE_DEC|BASE_EXT_STRING";
    case FORMAT_TIMESTAMP:
        *strings = g_strdup("CF_FUNC(kafka_format_timestamp)");
        return "BASE_CUSTOM";
    case FORMAT_OFFSET_TIME:
        *strings = g_strdup("CF_FUNC(kafka_format_offset_time)");
        return "BASE_CUSTOM";
    case FORMAT_MS:
        *strings = g_strdup("UNS(&kafka_units_milliseconds)");
        return "BASE_DEC|BASE_UNIT_STRING";
    case FORMAT_SECONDS:
        *strings = g_strdup("UNS(&kafka_units_seconds)");
        return "BASE_DEC|BASE_UNIT_STRING";
    case FORMAT_BYTES:
        *strings = g_strdup("UNS(&kafka_units_bytes)");
        return "BASE_DEC|BASE_UNIT_STRING";
    case FORMAT_TEXT:
        return "BASE_NONE|BASE_SHOW_UTF_8_PRINTABLE";
    case FORMAT_HEX:
        return "BASE_HEX";
    default:
        return "BASE_DEC";
    }
}

char *
role_constant(const char *role_name)
{
    g_autofree char *upper = g_ascii_strup(role_name ? role_name : "no_role", -1);
    return g_strconcat("KAFKA_", upper, NULL);
}

char *
versions_initializer(versions v)
{
    if (versions_empty(v))
        return g_strdup("{ 1, 0 }");
    if (v.last == VERSIONS_OPEN)
        return g_strdup_printf("{ %d, KAFKA_NEWEST }", v.first);
    return g_strdup_printf("{ %d, %d }", v.first, v.last);
}
