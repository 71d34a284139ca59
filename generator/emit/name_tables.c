/* name_tables.c
 * The tables of the filter names that the fields of a message have besides their own
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "emitters.h"

typedef struct {
    const char *type; /* of a row, in C */
    const char *name; /* after the message's name */
    unsigned rows;
} name_table;

/* A row of a table of further names: the field's item, its struct, and `name`. The first row opens the table. */
static void
emit_name_row(writer *w, const part *p, const field *f, const char *suffix, const char *name, name_table *table)
{
    if (table->rows++ == 0)
        writer_line(w, "static const %s %s_%s[] = {", table->type, p->message->c_name, table->name);

    g_autofree char *hf = g_strconcat("&hf_", f->c_name, suffix, NULL);
    g_autofree char *owner = p->structure ? g_strconcat("&", p->c_name, NULL) : g_strdup("NULL");

    writer_indent(w);
    writer_list(w, "{ ", (const char *const[]){ hf, owner, name, NULL }, " },");
    writer_outdent(w);
}

static void
emit_qualified_rows(writer *w, const part *p, const field *f, name_table *table)
{
    g_autofree char *count_name = f->qualified_count_filter ? writer_quote(f->qualified_count_filter) : NULL;
    g_autofree char *name = f->qualified_filter ? writer_quote(f->qualified_filter) : NULL;

    if (count_name)
        emit_name_row(w, p, f, "_count", count_name, table);
    if (name)
        emit_name_row(w, p, f, "", name, table);
}

static void
emit_alias_row(writer *w, const part *p, const field *f, name_table *table)
{
    g_autofree char *hf = f->alias ? g_strconcat("&hf_", f->alias->c_name, NULL) : NULL;

    if (hf)
        emit_name_row(w, p, f, "", hf, table);
}

/* Returns whether the table has rows. */
static bool
emit_name_table(writer *w, const message *m, name_table table,
                void (*emit_rows)(writer *w, const part *p, const field *f, name_table *table))
{
    g_autoptr(GPtrArray) parts = message_parts(m);

    for (unsigned i = 0; i < parts->len; i++) {
        g_autoptr(GPtrArray) items = part_items(parts->pdata[i]);
        for (unsigned j = 0; j < items->len; j++)
            emit_rows(w, parts->pdata[i], items->pdata[j], &table);
    }
    if (table.rows > 0) {
        writer_line(w, "};");
        writer_blank(w);
    }
    return table.rows > 0;
}

bool
emit_qualified_names(writer *w, const message *m)
{
    return emit_name_table(w, m, (name_table){ "kafka_qualified_name", "qualified_names", 0 }, emit_qualified_rows);
}

bool
emit_field_aliases(writer *w, const message *m)
{
    return emit_name_table(w, m, (name_table){ "kafka_field_alias", "field_aliases", 0 }, emit_alias_row);
}
