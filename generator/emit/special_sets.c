/* special_sets.c
 * The tables of special values, for plugin/types/special_values.h
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "emitters.h"

char *
special_set_constant(const special_set *set)
{
    g_autofree char *upper = g_ascii_strup(set->name, -1);

    return g_strconcat("KAFKA_SPECIAL_", upper, NULL);
}

void
emit_special_set_constants(writer *w, const names *n)
{
    if (n->special_sets->len == 0)
        return;
    writer_blank(w);
    writer_line(w, "/** The places in kafka_special_sets. */");
    writer_line(w, "enum {");
    for (unsigned i = 0; i < n->special_sets->len; i++) {
        g_autofree char *constant = special_set_constant(n->special_sets->pdata[i]);
        writer_line(w, "    %s%s,", constant, i == 0 ? " = 1" : "");
    }
    writer_line(w, "};");
}

static void
emit_number(writer *w, const special_value *value)
{
    g_autofree char *name = writer_quote(value->name);
    g_autofree char *condition = value->condition ? writer_quote(value->condition) : g_strdup("NULL");
    g_autofree char *number =
        value->number == G_MININT64 ? g_strdup("INT64_MIN") : g_strdup_printf("%" G_GINT64_FORMAT, value->number);

    writer_line(w, "    { %s, %s, %s, %s },", number, name, condition, value->is_unset ? "true" : "false");
}

/* Writes the numbers of a set, and its row to `table`. */
static void
emit_set(writer *w, writer *table, const special_set *set)
{
    g_autofree char *null_name = NULL;

    writer_line(w, "static const kafka_special_value %s_special_values[] = {", set->name);
    for (unsigned i = 0; i < set->values->len; i++) {
        const special_value *value = &g_array_index(set->values, special_value, i);
        if (value->is_null)
            null_name = writer_quote(value->name);
        else
            emit_number(w, value);
    }
    writer_line(w, "    { .name = NULL }");
    writer_line(w, "};");
    writer_line(table, "    { \"%s\", %s_special_values, %s, %s },", set->name, set->name,
                null_name ? null_name : "NULL", set->is_address ? "true" : "false");
}

void
emit_special_sets(writer *w, const names *n)
{
    g_autoptr(writer) table = writer_new();

    writer_line(table, "    { .name = NULL },");
    writer_blank(w);
    for (unsigned i = 0; i < n->special_sets->len; i++)
        emit_set(w, table, n->special_sets->pdata[i]);
    writer_line(w, "const kafka_special_set kafka_special_sets[] = {");
    writer_line(w, "%s    { .name = NULL }", writer_text(table));
    writer_line(w, "};");
}
