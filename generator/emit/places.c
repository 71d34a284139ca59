/* places.c
 * The table of a message's fields, in which the plugin tries the mistakes of encoders
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "places.h"

#include "traits.h"

static place_row
row_of(const field *f)
{
    place_row row = { .name = f->name,
                      .kind = f->kind,
                      .size = type_size(f->kind),
                      .is_array = f->array,
                      .plain = field_plain(f),
                      .tagged = field_tagged(f),
                      .nullable = f->nullable,
                      .tag = MAX(f->tag, 0) };

    if (f->has_flexible)
        row.compact_from = versions_empty(f->flexible) ? VERSIONS_OPEN + 1 : f->flexible.first;
    return row;
}

static place_row
row_without_versions(const char *name)
{
    return (place_row){
        .name = name, .kind = TYPE_STRUCT, .plain = VERSIONS_NONE, .tagged = VERSIONS_NONE, .nullable = VERSIONS_NONE
    };
}

/* Adds a struct, its fields and its end. Returns false if the table cannot describe a field. */
static bool
add_struct(GArray *rows, place_row row, const GPtrArray *fields, versions present)
{
    unsigned first = rows->len;

    g_array_append_val(rows, row);
    for (unsigned i = 0; i < fields->len; i++) {
        const field *f = fields->pdata[i];
        versions here = versions_intersect(f->present, present);
        if (versions_empty(here))
            continue;
        if (f->length != LENGTH_BY_VERSION || f->kind == TYPE_VARINT || f->kind == TYPE_VARLONG)
            return false;

        place_row member = row_of(f);
        if (f->kind != TYPE_STRUCT)
            g_array_append_val(rows, member);
        else if (!add_struct(rows, member, f->structure->fields, here))
            return false;
    }

    place_row end = row_without_versions(nullptr);
    g_array_append_val(rows, end);
    g_array_index(rows, place_row, first).below = rows->len - first - 1;
    return true;
}

GArray *
message_places(const message *m)
{
    g_autoptr(GArray) rows = g_array_new(FALSE, FALSE, sizeof(place_row));

    if (m->kind == MESSAGE_DATA || message_is_legacy(m))
        return nullptr;
    if (!add_struct(rows, row_without_versions(m->name), m->fields, m->valid))
        return nullptr;
    return g_steal_pointer(&rows);
}

static const char *
type_of(const place_row *row)
{
    switch (row->kind) {
    case TYPE_BOOL:
        return "BOOL";
    case TYPE_FLOAT64:
    case TYPE_UUID:
        return "OPAQUE";
    case TYPE_STRING:
        return "STRING";
    case TYPE_BYTES:
        return "BYTES";
    case TYPE_RECORDS:
        return "RECORDS";
    case TYPE_STRUCT:
        return "STRUCT";
    default:
        return "INTEGER";
    }
}

static void
add_number(GPtrArray *members, const char *name, unsigned number)
{
    if (number > 0)
        g_ptr_array_add(members, g_strdup_printf(".%s = %u", name, number));
}

static void
add_versions(GPtrArray *members, const char *name, versions range)
{
    if (versions_empty(range))
        return;
    if (range.last == VERSIONS_OPEN)
        g_ptr_array_add(members, g_strdup_printf(".%s = { %d, KAFKA_NO_END }", name, range.first));
    else
        g_ptr_array_add(members, g_strdup_printf(".%s = { %d, %d }", name, range.first, range.last + 1));
}

static void
emit_row(writer *w, const place_row *row)
{
    g_autoptr(GPtrArray) members = g_ptr_array_new_with_free_func(g_free);

    g_ptr_array_add(members, g_strdup_printf(".name = \"%s\"", row->name));
    g_ptr_array_add(members, g_strdup_printf(".type = KAFKA_%s_PLACE", type_of(row)));
    add_number(members, "size", row->size);
    if (row->is_array)
        g_ptr_array_add(members, g_strdup(".is_array = true"));
    add_number(members, "compact_from", (unsigned)row->compact_from);
    add_number(members, "below", row->below);
    add_versions(members, "plain", row->plain);
    add_versions(members, "tagged", row->tagged);
    add_versions(members, "nullable", row->nullable);
    add_number(members, "tag", (unsigned)row->tag);
    g_ptr_array_add(members, nullptr);
    writer_list(w, "{ ", (const char *const *)members->pdata, " },");
}

bool
emit_places(writer *w, const message *m)
{
    g_autoptr(GArray) rows = message_places(m);

    if (!rows)
        return false;
    writer_line(w, "static const kafka_place %s_places[] = {", m->c_name);
    writer_indent(w);
    for (unsigned i = 0; i < rows->len; i++) {
        const place_row *row = &g_array_index(rows, place_row, i);
        if (row->name)
            emit_row(w, row);
        else
            writer_line(w, "{ .type = KAFKA_END_PLACE },");
        if (row->below > 0)
            writer_indent(w);
        else if (!row->name)
            writer_outdent(w);
    }
    writer_outdent(w);
    writer_line(w, "};");
    writer_blank(w);
    return true;
}
