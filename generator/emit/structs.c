/* structs.c
 * The function of a message or struct
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "emitters.h"

#include <stdio.h>
#include <string.h>

/* A field in the versions in which it is a tagged field, or in those in which it is not. */
typedef struct {
    const field *field;
    versions range;                     /* as in the schema */
    bool is_tagged;
    bool is_fixed;                      /* the field's own "flexibleVersions" rule out a compact length */
} piece;

static int
compare_tags(gconstpointer a, gconstpointer b)
{
    const piece *x = a;
    const piece *y = b;
    int order = x->field->tag - y->field->tag;
    return order ? order : x->range.first - y->range.first;
}

/* The fields with a version in common with `p`: those that are not tagged in their order, or the tagged ones by tag. */
static GArray *
pieces_of(const part *p, bool tagged)
{
    GArray *pieces = g_array_new(FALSE, FALSE, sizeof(piece));
    for (unsigned i = 0; i < p->fields->len; i++) {
        const field *f = p->fields->pdata[i];
        piece one = { f, tagged ? field_tagged(f) : field_plain(f), tagged, false };
        if (!versions_empty(versions_intersect(one.range, p->present)))
            g_array_append_val(pieces, one);
    }
    if (tagged)
        g_array_sort(pieces, compare_tags);
    return pieces;
}

/* The comment above a function: the fields in the schema, in columns. */

static char *
nullable_text(const piece *one)
{
    const field *f = one->field;
    versions nullable = versions_intersect(f->nullable, one->range);
    if (versions_empty(nullable))
        return g_strdup("");
    if (versions_equal(nullable, one->range))
        return g_strdup("nullable");
    g_autofree char *range = versions_text(f->nullable);
    return g_strdup_printf("nullable %s", range);
}

static void
comment_rows(GString *comment, const GArray *pieces, bool tagged)
{
    int tag_width = 0;
    int name_width = 0;
    int type_width = 0;
    int range_width = 0;

    for (unsigned i = 0; i < pieces->len; i++) {
        const piece *one = &g_array_index(pieces, piece, i);
        g_autofree char *range = versions_text(one->range);
        tag_width = MAX(tag_width, snprintf(NULL, 0, "%d", one->field->tag));
        name_width = MAX(name_width, (int)strlen(one->field->name));
        type_width = MAX(type_width, (int)strlen(one->field->type));
        range_width = MAX(range_width, (int)strlen(range));
    }
    for (unsigned i = 0; i < pieces->len; i++) {
        const piece *one = &g_array_index(pieces, piece, i);
        g_autofree char *range = versions_text(one->range);
        g_autofree char *nullable = nullable_text(one);
        g_string_append(comment, "\n *   ");
        if (tagged)
            g_string_append_printf(comment, "%*d  ", tag_width, one->field->tag);
        g_string_append_printf(comment, "%-*s  %-*s  ", name_width, one->field->name, type_width, one->field->type);
        if (*nullable)
            g_string_append_printf(comment, "%-*s  %s", range_width, range, nullable);
        else
            g_string_append(comment, range);
    }
}

static void
emit_comment(writer *w, const char *title, const GArray *pieces, bool tagged)
{
    g_autoptr(GString) comment = g_string_new(NULL);
    g_string_printf(comment, "/* %s", title);
    if (pieces->len == 0)
        g_string_append(comment, ": no fields");
    comment_rows(comment, pieces, tagged);
    writer_line(w, "%s */", comment->str);
}

/* The calls of reader functions. */

/* "kafka_nullable_string_int16(", for the caller to free. */
static char *
reader_of(const piece *one, bool nullable)
{
    const field *f = one->field;
    const char *fixed = f->kind == TYPE_STRING ? "int16" : "int32";
    const char *length = one->is_fixed ? fixed : f->length == LENGTH_BY_VERSION ? "" : length_name(f->length);

    if (f->kind == TYPE_STRUCT && !f->array)
        return g_strdup(!nullable        ? "kafka_one_struct("
                        : one->is_tagged ? "kafka_nullable_struct_tagged("
                                         : "kafka_nullable_struct(");
    return g_strconcat(nullable ? "kafka_nullable_" : "kafka_",
                       f->kind == TYPE_STRUCT ? "structs"
                       : f->array             ? "array"
                       : f->bits              ? "bits"
                                              : type_name(f->kind),
                       f->bits ? type_name(f->kind) + strlen("int") : "", *length ? "_" : "", length, "(", NULL);
}

/* The variable with the field's id, for the caller to free. */
static char *
hf_of(const field *f)
{
    return g_strdup_printf("hf_%s%s", f->c_name, field_has_elements(f) ? "_count" : "");
}

/* `nullable` may be false for a piece that is null in other versions. */
static void
emit_call(writer *w, const piece *one, bool nullable)
{
    const field *f = one->field;
    g_autofree char *reader = reader_of(one, nullable);
    g_autofree char *hf = hf_of(f);
    g_autofree char *constant = role_constant(f->role);

    if (f->kind == TYPE_STRUCT) {
        g_autofree char *contained = g_strdup_printf("&%s", f->structure->c_name);
        writer_list(w, reader, (const char *const[]){ "r", "tree", hf, contained, NULL }, ");");
    } else if (f->array) {
        g_autofree char *element = g_strdup_printf("kafka_%s", type_name(f->kind));
        g_autofree char *element_hf = g_strdup_printf("hf_%s", f->c_name);
        writer_list(w, reader, (const char *const[]){ "r", "tree", hf, element, element_hf, constant, NULL }, ");");
    } else {
        g_autofree char *bits = f->bits ? g_strdup_printf("&%s_bits", f->c_name) : NULL;
        writer_list(w, reader, (const char *const[]){ "r", "tree", hf, constant, bits, NULL }, ");");
    }
}

/* The condition for a piece's versions that are in `range`. NULL if all or none are, as *is_ever tells. */
static char *
condition_within(const piece *one, versions range, versions known, bool *is_ever)
{
    versions here = versions_intersect(one->range, known);
    *is_ever = !versions_empty(versions_intersect(range, here));
    return *is_ever ? versions_condition(range, here, "r->version") : NULL;
}

static void
emit_by_nullability(writer *w, const piece *one, versions known)
{
    bool nullable;
    g_autofree char *condition = condition_within(one, one->field->nullable, known, &nullable);
    if (condition) {
        writer_line(w, "if (%s)", condition);
        writer_indent(w);
        emit_call(w, one, true);
        writer_outdent(w);
        writer_line(w, "else");
        writer_indent(w);
        emit_call(w, one, false);
        writer_outdent(w);
    } else {
        emit_call(w, one, nullable);
    }
}

static void
emit_read(writer *w, const piece *one, versions known)
{
    bool is_ever_flexible;
    g_autofree char *condition = condition_within(one, one->field->flexible, known, &is_ever_flexible);
    piece otherwise = *one;

    otherwise.is_fixed = one->field->has_flexible;
    if (!condition) {
        emit_by_nullability(w, is_ever_flexible ? one : &otherwise, known);
        return;
    }
    writer_line(w, "if (%s) {", condition);
    writer_indent(w);
    emit_by_nullability(w, one, versions_intersect(known, one->field->flexible));
    writer_outdent(w);
    writer_line(w, "} else {");
    writer_indent(w);
    emit_by_nullability(w, &otherwise, known);
    writer_outdent(w);
    writer_line(w, "}");
}

static bool
needs_braces(const piece *one, versions known)
{
    bool is_ever;
    g_autofree char *nullable = condition_within(one, one->field->nullable, known, &is_ever);
    g_autofree char *flexible = condition_within(one, one->field->flexible, known, &is_ever);
    return nullable || flexible;
}

/* The pieces from `first` that are in the same versions share one "if"; returns the one after them. */
static unsigned
emit_run(writer *w, const part *p, const GArray *pieces, unsigned first)
{
    versions range = g_array_index(pieces, piece, first).range;
    g_autofree char *condition = versions_condition(range, p->present, "r->version");
    unsigned end = first + 1;

    while (end < pieces->len && versions_equal(versions_intersect(g_array_index(pieces, piece, end).range, p->present),
                                               versions_intersect(range, p->present)))
        end++;
    bool braces = end > first + 1 || needs_braces(&g_array_index(pieces, piece, first), p->present);
    if (condition) {
        writer_line(w, "if (%s)%s", condition, braces ? " {" : "");
        writer_indent(w);
    }
    for (unsigned i = first; i < end; i++)
        emit_read(w, &g_array_index(pieces, piece, i), p->present);
    if (condition) {
        writer_outdent(w);
        if (braces)
            writer_line(w, "}");
    }
    return end;
}

/* Tagged fields. */

/* The opposite of versions_condition. */
static char *
absent_condition(versions v, versions known)
{
    bool before = v.first > known.first;
    bool after = v.last < known.last;
    if (before && after)
        return g_strdup_printf("r->version < %d || r->version > %d", v.first, v.last);
    if (before)
        return g_strdup_printf("r->version < %d", v.first);
    return after ? g_strdup_printf("r->version > %d", v.last) : NULL;
}

static void
emit_tagged_read(writer *w, const piece *one, versions known)
{
    g_autofree char *hf = hf_of(one->field);

    emit_read(w, one, known);
    writer_line(w, "return %s;", hf);
}

static void
emit_case(writer *w, const piece *one, versions known, const char *otherwise)
{
    g_autofree char *absent = absent_condition(one->range, known);
    if (absent) {
        writer_line(w, "if (%s)", absent);
        writer_line(w, "    return %s;", otherwise);
    }
    emit_tagged_read(w, one, known);
}

/* Several fields have this tag, in different versions. */
static void
emit_shared_case(writer *w, const piece *pieces, unsigned count, versions known, const char *otherwise)
{
    versions left = known;
    for (unsigned i = 0; i < count; i++) {
        g_autofree char *condition = versions_condition(pieces[i].range, left, "r->version");
        if (!condition) {
            emit_case(w, &pieces[i], left, otherwise);
            return;
        }
        writer_line(w, "if (%s) {", condition);
        writer_indent(w);
        emit_tagged_read(w, &pieces[i], left);
        writer_outdent(w);
        writer_line(w, "}");
        if (pieces[i].range.first <= left.first)
            left.first = pieces[i].range.last + 1;
    }
    writer_line(w, "return %s;", otherwise);
}

static void
emit_tagged(writer *w, const part *p, const GArray *pieces)
{
    versions known = versions_intersect(p->present, p->message->flexible);
    g_autofree char *title = g_strdup_printf("Tagged fields of %s", p->name);
    g_autofree char *head = g_strdup_printf("dissect_%s_tagged(", p->c_name);
    /* The brokers that precede a version of a header accept its tags as unknown ones, and forks may use them. */
    const char *otherwise = p->message->kind == MESSAGE_HEADER ? "0" : "kafka_misplaced_tag(r, tag)";
    unsigned end;

    emit_comment(w, title, pieces, true);
    writer_line(w, "static int");
    writer_list(w, head, (const char *const[]){ "kafka_reader *r", "proto_tree *tree", "uint32_t tag", NULL }, ")");
    writer_line(w, "{");
    writer_indent(w);
    writer_line(w, "switch (tag) {");
    for (unsigned i = 0; i < pieces->len; i = end) {
        const piece *first = &g_array_index(pieces, piece, i);
        for (end = i + 1; end < pieces->len; end++) {
            if (g_array_index(pieces, piece, end).field->tag != first->field->tag)
                break;
        }
        writer_line(w, "case %d:", first->field->tag);
        writer_indent(w);
        if (end == i + 1)
            emit_case(w, first, known, otherwise);
        else
            emit_shared_case(w, first, end - i, known, otherwise);
        writer_outdent(w);
    }
    writer_line(w, "default:");
    writer_line(w, "    return 0;");
    writer_line(w, "}");
    writer_outdent(w);
    writer_line(w, "}");
    writer_blank(w);
}

static void
emit_dissect(writer *w, const part *p, const names *n, const GArray *plain, bool has_tagged)
{
    bool flexible = !versions_empty(versions_intersect(p->present, p->message->flexible));
    const char *unused = plain->len == 0 && !flexible ? " _U_" : "";
    g_autofree char *head = g_strdup_printf("dissect_%s(", p->c_name);
    g_autofree char *reader = g_strdup_printf("kafka_reader *r%s", unused);
    g_autofree char *tree = g_strdup_printf("proto_tree *tree%s", unused);

    emit_comment(w, p->name, plain, false);
    writer_line(w, "static void");
    writer_list(w, head, (const char *const[]){ reader, tree, NULL }, ")");
    writer_line(w, "{");
    writer_indent(w);
    emit_undecided_roles(w, p, n);
    for (unsigned i = 0; i < plain->len;)
        i = emit_run(w, p, plain, i);
    if (flexible) {
        g_autofree char *tagged = has_tagged ? g_strdup_printf("dissect_%s_tagged", p->c_name) : g_strdup("NULL");
        writer_list(w, "kafka_tagged_fields(", (const char *const[]){ "r", "tree", tagged, NULL }, ");");
    }
    writer_outdent(w);
    writer_line(w, "}");
    writer_blank(w);
}

/* The bytes of a struct without its tagged fields, if they are as many in all versions; else 0. */
static unsigned
fixed_size(const part *p, const GArray *plain)
{
    unsigned size = 0;

    for (unsigned i = 0; i < plain->len; i++) {
        const piece *one = &g_array_index(plain, piece, i);
        const field *f = one->field;
        if (f->array || f->bits || type_size(f->kind) == 0 || !versions_within(p->present, one->range))
            return 0;
        size += type_size(f->kind);
    }
    return size;
}

void
emit_part(writer *w, const part *p, const names *n)
{
    g_autoptr(GArray) plain = pieces_of(p, false);
    g_autoptr(GArray) tagged = pieces_of(p, true);

    if (tagged->len > 0)
        emit_tagged(w, p, tagged);
    emit_dissect(w, p, n, plain, tagged->len > 0);
    if (p->structure) {
        span items = part_span(p);
        writer_line(w, "static const kafka_struct %s = {", p->c_name);
        writer_line(w, "    .name = \"%s\",", p->name);
        writer_line(w, "    .dissect = dissect_%s,", p->c_name);
        if (part_is_element(p)) {
            g_autofree char *role_of_array = role_constant(p->structure->array->role);
            unsigned size = fixed_size(p, plain);
            if (size > 0)
                writer_line(w, "    .size = %u,", size);
            writer_line(w, "    .hf = &hf_%s,", p->c_name);
            if (p->structure->array->role)
                writer_line(w, "    .role = %s,", role_of_array);
        }
        writer_line(w, "    .ett = &ett_%s,", p->c_name);
        writer_line(w, "    .items = { %u, %u },", items.first, items.end);
        writer_line(w, "};");
        writer_blank(w);
    }
}
