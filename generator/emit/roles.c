/* roles.c
 * roles.h and roles.c: what fields mean beyond their message, and the aliases for that
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "emitters.h"

#include <string.h>

static writer *
roles_header(const names *n)
{
    writer *w = writer_new();

    emit_head(w, "schemas/");
    writer_line(w, "#ifndef KAFKA_ROLES_H");
    writer_line(w, "#define KAFKA_ROLES_H");
    writer_blank(w);
    writer_line(w, "#include <epan/packet.h>");
    writer_blank(w);
    writer_line(w, "/** What a field means beyond its message. */");
    writer_line(w, "typedef enum {");
    writer_indent(w);
    writer_line(w, "KAFKA_NO_ROLE = 0,");
    for (unsigned i = 0; i < n->roles->len; i++) {
        const role *r = n->roles->pdata[i];
        g_autofree char *constant = role_constant(r->name);
        writer_line(w, "/** %s */", r->text);
        writer_line(w, "%s,", constant);
    }
    writer_line(w, "KAFKA_ROLE_COUNT,");
    writer_line(w, "/** One that a field behind will decide. */");
    writer_line(w, "KAFKA_UNDECIDED");
    writer_outdent(w);
    writer_line(w, "} kafka_role;");
    writer_blank(w);
    writer_line(w, "/** A role in a table that has an entry for each field. */");
    writer_line(w, "typedef uint16_t kafka_stored_role;");
    writer_line(w, "G_STATIC_ASSERT((kafka_stored_role)KAFKA_UNDECIDED == KAFKA_UNDECIDED);");
    writer_blank(w);
    writer_line(w, "/** A value of a field, and the role that it gives to others in its struct. */");
    writer_line(w, "typedef struct {");
    writer_line(w, "    int64_t number;");
    writer_line(w, "    const char *text;                   /* of a string; NULL: the value is a number */");
    writer_line(w, "    kafka_role role;                    /* KAFKA_NO_ROLE: the list ends */");
    writer_line(w, "} kafka_decision;");
    writer_blank(w);
    writer_line(w, "/** What fields with a role decide, a list; NULL for most roles. */");
    writer_line(w, "extern const kafka_decision *const kafka_decisions[KAFKA_ROLE_COUNT];");
    writer_line(w, "/** Have fields with this role a second one, which another field decides? */");
    writer_line(w, "extern const bool kafka_decided_roles[KAFKA_ROLE_COUNT];");
    writer_blank(w);
    writer_line(w, "/** The aliases for each role, a list that ends with NULL; NULL if it has none. */");
    writer_line(w, "extern int *const *const kafka_role_aliases[KAFKA_ROLE_COUNT];");
    writer_blank(w);
    writer_line(w, "/** The alias that is the filter name of fields with this role and its type; NULL: none. */");
    writer_line(w, "extern int *const kafka_role_names[KAFKA_ROLE_COUNT];");
    writer_blank(w);
    writer_line(w, "/** \"group=%%s\": `value` is the letter after the percent sign, or 0. See schemas/README.md. */");
    writer_line(w, "typedef struct {");
    writer_line(w, "    const char *before;");
    writer_line(w, "    char value;");
    writer_line(w, "    const char *after;");
    writer_line(w, "} kafka_phrase;");
    writer_blank(w);
    writer_line(w, "/**");
    writer_line(w, " * What the Info column says of a field. The second phrase is for true ('|'), for several values (';') or for an");
    writer_line(w, " * empty array ('/'), the first one of which is for null.");
    writer_line(w, " */");
    writer_line(w, "typedef struct {");
    writer_line(w, "    const char *role;                   /* its name in names.json */");
    writer_line(w, "    kafka_phrase phrases[2];");
    writer_line(w, "    char second;                        /* 0: there is none */");
    writer_line(w, "    bool is_for_array;                  /* of structs */");
    writer_line(w, "    bool is_of_partition;               /* a note on the partition that has the field */");
    writer_line(w, "    const char *const *values;          /* pairs of a value's name and its text, up to NULL; or NULL */");
    writer_line(w, "} kafka_info_part;");
    writer_blank(w);
    writer_line(w, "/** In the order of the column: see schemas/README.md. */");
    writer_line(w, "extern const kafka_info_part kafka_info_parts[];");
    writer_line(w, "/** The number of a role's part in responses and in requests, from 1; 0 if it has none. */");
    writer_line(w, "extern const uint16_t kafka_info_part_of_role[KAFKA_ROLE_COUNT][2];");
    writer_blank(w);
    for (unsigned i = 0; i < n->aliases->len; i++) {
        const alias *a = n->aliases->pdata[i];
        if (a->paths->len > 0)
            writer_line(w, "extern int hf_%s;", a->c_name);
    }
    writer_line(w, "extern hf_register_info kafka_alias_fields[];");
    writer_line(w, "extern const unsigned kafka_alias_field_count;");
    writer_blank(w);
    writer_line(w, "#endif");
    return w;
}

static void
emit_alias(writer *w, const names *n, const alias *a)
{
    const char *base = g_str_equal(a->type, "FT_ABSOLUTE_TIME") ? "ABSOLUTE_TIME_UTC" : "BASE_NONE";
    g_autofree char *strings = NULL;

    if (a->format || strstr(a->type, "INT"))
        base = format_base(n, a->format, &strings);
    emit_item(w, a->c_name, a->label, a->filter, a->type, base, strings, 0, alias_blurb(n, a));
}

/* Writes the list of a role's aliases, and its line in kafka_role_aliases to `table`. */
static void
emit_role(writer *lists, writer *table, const names *n, const role *r)
{
    g_autoptr(GPtrArray) aliases = names_aliases(n, r->name);
    g_autoptr(GPtrArray) items = g_ptr_array_new_with_free_func(g_free);
    g_autofree char *head = g_strdup_printf("static int *const %s_aliases[] = { ", r->name);
    g_autofree char *constant = role_constant(r->name);

    if (aliases->len == 0)
        return;
    for (unsigned i = 0; i < aliases->len; i++)
        g_ptr_array_add(items, g_strconcat("&hf_", ((const alias *)aliases->pdata[i])->c_name, NULL));
    g_ptr_array_add(items, g_strdup("NULL"));
    g_ptr_array_add(items, NULL);
    writer_list(lists, head, (const char *const *)items->pdata, " };");
    writer_line(table, "    [%s] = %s_aliases,", constant, r->name);
}

static void
emit_names(writer *w, const names *n)
{
    writer_line(w, "int *const kafka_role_names[KAFKA_ROLE_COUNT] = {");
    writer_line(w, "    [KAFKA_NO_ROLE] = NULL,");
    for (unsigned i = 0; i < n->roles->len; i++) {
        const role *r = n->roles->pdata[i];
        g_autoptr(GPtrArray) aliases = names_aliases(n, r->name);
        g_autofree char *constant = role_constant(r->name);
        unsigned j = 0;
        while (j < aliases->len && ((const alias *)aliases->pdata[j])->is_hidden)
            j++;
        if (j < aliases->len)
            writer_line(w, "    [%s] = &hf_%s,", constant, ((const alias *)aliases->pdata[j])->c_name);
    }
    writer_line(w, "};");
    writer_blank(w);
}

/* The initializer of a phrase: { "group=", 's', "" }. */
static char *
phrase_initializer(const char *phrase, size_t length)
{
    g_autofree char *text = g_strndup(phrase, length);
    char *percent = strchr(text, '%');
    g_autofree char *after = writer_quote(percent ? percent + 2 : "");
    g_autofree char *value = percent ? g_strdup_printf("'%c'", percent[1]) : g_strdup("0");
    if (percent)
        *percent = '\0';
    g_autofree char *before = writer_quote(text);
    return g_strdup_printf("{ %s, %s, %s }", before, value, after);
}

/* { .role = "group_id", .phrases = { { "group=", 's', "" }, { "", 'u', " groups" } }, .second = ';' }, */
static void
emit_info_part(writer *w, const info_part *p)
{
    size_t length = strcspn(p->format, "|;/");
    const char *rest = p->format + length;
    g_autofree char *first = phrase_initializer(p->format, length);
    g_autofree char *second = *rest ? phrase_initializer(rest + 1, strlen(rest + 1)) : NULL;
    g_autoptr(GString) line = g_string_new(NULL);

    if (second)
        g_string_printf(line, ".phrases = { %s, %s }, .second = '%c'", first, second, *rest);
    else
        g_string_printf(line, ".phrases = { %s }", first);
    g_string_append(line, info_part_is_for_array(p) ? ", .is_for_array = true" : "");
    g_string_append(line, p->is_of_partition ? ", .is_of_partition = true" : "");
    for (unsigned i = 0; i < p->values->len; i++) {
        g_autofree char *quoted = writer_quote(p->values->pdata[i]);
        g_string_append_printf(line, "%s%s, %s", i == 0 ? ", .values = (const char *const[]){ " : "", quoted,
                               i + 1 == p->values->len ? "NULL }" : "");
    }
    writer_line(w, "{ .role = \"%s\", %s },", p->role, line->str);
}

static void
emit_info(writer *w, const names *n)
{
    g_autoptr(writer) table = writer_new();

    writer_line(w, "const kafka_info_part kafka_info_parts[] = {");
    writer_indent(w);
    for (unsigned i = 0; i < n->info->len; i++) {
        const info_part *p = n->info->pdata[i];
        g_autofree char *constant = role_constant(p->role);
        emit_info_part(w, p);
        if (p->is_in_requests && p->is_in_responses)
            writer_line(table, "    [%s] = { %u, %u },", constant, i + 1, i + 1);
        else
            writer_line(table, "    [%s][%d] = %u,", constant, p->is_in_requests, i + 1);
    }
    if (n->info->len == 0)
        writer_line(w, "{ .second = 0 },");
    writer_outdent(w);
    writer_line(w, "};");
    writer_blank(w);
    writer_line(w, "const uint16_t kafka_info_part_of_role[KAFKA_ROLE_COUNT][2] = {");
    writer_line(w, "%s};", n->info->len > 0 ? writer_text(table) : "    [KAFKA_NO_ROLE] = { 0, 0 },\n");
    writer_blank(w);
}

static writer *
roles_source(const names *n)
{
    writer *w = writer_new();
    g_autoptr(writer) table = writer_new();

    emit_head(w, "schemas/");
    writer_line(w, "#include \"messages.h\"");
    writer_blank(w);
    if (n->aliases->len > 0) {
        for (unsigned i = 0; i < n->aliases->len; i++) {
            const alias *a = n->aliases->pdata[i];
            writer_line(w, "%sint hf_%s = -1;", a->paths->len > 0 ? "" : "static ", a->c_name);
        }
        writer_blank(w);
        for (unsigned i = 0; i < n->roles->len; i++)
            emit_role(w, table, n, n->roles->pdata[i]);
        writer_blank(w);
    }
    writer_line(w, "int *const *const kafka_role_aliases[KAFKA_ROLE_COUNT] = {");
    writer_line(w, "%s};", n->aliases->len > 0 ? writer_text(table) : "    [KAFKA_NO_ROLE] = NULL,\n");
    writer_blank(w);

    emit_names(w, n);
    emit_info(w, n);
    emit_decisions(w, n);
    writer_line(w, "hf_register_info kafka_alias_fields[] = {");
    writer_indent(w);
    for (unsigned i = 0; i < n->aliases->len; i++)
        emit_alias(w, n, n->aliases->pdata[i]);
    if (n->aliases->len == 0)
        writer_line(w, "{ NULL, { NULL, NULL, FT_NONE, BASE_NONE, NULL, 0, NULL, HFILL } },");
    writer_outdent(w);
    writer_line(w, "};");
    writer_line(w, "const unsigned kafka_alias_field_count = %u;", n->aliases->len);
    return w;
}

void
emit_roles(const names *n, output *o)
{
    output_add(o, "roles.h", roles_header(n));
    output_add(o, "roles.c", roles_source(n));
}
