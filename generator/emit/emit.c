/* emit.c
 * Writes the C code for a model
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "emit.h"
#include "emitters.h"
#include "reference.h"
#include "smallest.h"

static void
emit_headers(writer *w, const message *m)
{
    g_autoptr(GString) rules = g_string_new(NULL);
    for (unsigned i = 0; i < m->headers->len; i++) {
        const header_rule *rule = &g_array_index(m->headers, header_rule, i);
        g_string_append_printf(rules, "%s{ %d, %d }", i > 0 ? ", " : "", rule->of.first, rule->header);
    }
    if (m->headers->len > 0) {
        writer_line(w, "static const kafka_header_version %s_headers[] = { %s };", m->c_name, rules->str);
        writer_blank(w);
    }
}

/* Which of the optional tables a message has. */
typedef struct {
    bool special_values, qualified_names, field_aliases, places;
} tables;

static void
emit_constant(writer *w, const message *m, const names *n, tables has)
{
    g_autofree char *valid = versions_initializer(m->valid);
    g_autofree char *flexible = versions_initializer(m->flexible);
    const char *c_name = m->c_name;

    writer_line(w, "const kafka_message kafka_%s = {", c_name);
    writer_indent(w);
    writer_line(w, ".name = \"%s\",", m->name);
    if (m->overlay_file) {
        g_autofree char *file = writer_quote(m->overlay_file);
        writer_line(w, ".file = %s,", file);
    }
    writer_line(w, ".dissect = dissect_%s,", c_name);
    writer_line(w, ".hf = &hf_%s,", c_name);
    writer_line(w, ".ett = &ett_%s,", c_name);
    writer_line(w, ".versions = %s,", valid);
    writer_line(w, ".flexible = %s,", flexible);
    if (m->headers->len > 0) {
        writer_line(w, ".headers = %s_headers,", c_name);
        writer_line(w, ".header_count = array_length(%s_headers),", c_name);
    }
    if (message_is_stored(m))
        writer_line(w, ".is_stored = true,");
    if (message_has_records(m))
        writer_line(w, ".has_records = true,");
    if (message_tells_topics(m))
        writer_line(w, ".tells_topics = true,");
    if (message_shows_fields(m, n))
        writer_line(w, ".lacks_info = true,");
    writer_line(w, ".fallback = %d,", m->fallback);
    writer_line(w, ".fields = %s_fields,", c_name);
    writer_line(w, ".field_count = array_length(%s_fields),", c_name);
    writer_line(w, ".roles = %s_roles,", c_name);
    if (has.special_values)
        writer_line(w, ".special_sets = %s_special_sets,", c_name);
    if (has.qualified_names) {
        writer_line(w, ".qualified_names = %s_qualified_names,", c_name);
        writer_line(w, ".qualified_count = array_length(%s_qualified_names),", c_name);
    }
    if (has.field_aliases) {
        writer_line(w, ".aliases = %s_field_aliases,", c_name);
        writer_line(w, ".alias_count = array_length(%s_field_aliases),", c_name);
    }
    writer_line(w, ".trees = %s_trees,", c_name);
    writer_line(w, ".tree_count = array_length(%s_trees),", c_name);
    if (has.places)
        writer_line(w, ".places = %s_places,", c_name);
    writer_outdent(w);
    writer_line(w, "};");
}

/* "schemas/rpc/FetchRequest.json", for the caller to free. */
static char *
schema_name(const message *m)
{
    g_autofree char *file = g_path_get_basename(m->overlay_file ? m->overlay_file : m->at.file);
    return m->overlay_file ? g_strdup_printf("the overlay's %s", file)
                           : g_strdup_printf("schemas/%s/%s", m->folder, file);
}

static void
emit_message(const message *m, const names *n, output *o)
{
    writer *w = writer_new();
    g_autofree char *source = schema_name(m);
    g_autofree char *file = g_strdup_printf("%s/%s.c", m->folder, m->c_name);
    g_autoptr(GPtrArray) parts = message_parts(m);

    emit_head(w, source);
    writer_line(w, "#include \"messages.h\"");
    writer_blank(w);
    emit_variables(w, m);
    emit_bits(w, m);
    for (unsigned i = 0; i < parts->len; i++)
        emit_part(w, parts->pdata[i], n);

    tables has = { .special_values = emit_registration(w, m, n) };
    has.qualified_names = emit_qualified_names(w, m);
    has.field_aliases = emit_field_aliases(w, m);
    has.places = emit_places(w, m);
    emit_headers(w, m);
    emit_constant(w, m, n, has);

    output_add(o, file, w);
}

static void
emit_sources(output *o)
{
    g_autoptr(GPtrArray) files = output_names(o);
    writer *w = writer_new();

    writer_line(w, "# " EMIT_MARK " from schemas/. Do not edit.");
    writer_line(w, "# To make it again: kafka-gen generate schemas generated");
    writer_line(w, "#");
    writer_line(w, "# SPDX-License-Identifier: GPL-2.0-or-later");
    writer_blank(w);
    writer_line(w, "set(KAFKA_GENERATED_SOURCES");
    writer_indent(w);
    for (unsigned i = 0; i < files->len; i++) {
        const char *name = files->pdata[i];
        if (g_str_has_suffix(name, ".c"))
            writer_line(w, "%s", name);
    }
    writer_outdent(w);
    writer_line(w, ")");
    output_add(o, "sources.cmake", w);
}

bool
emit(const model *m, const baseline *b, const overlay *over, const names *n, const char *folder, GError **error)
{
    g_autoptr(output) o = output_new(folder);

    for (unsigned i = 0; i < m->messages->len; i++)
        emit_message(m->messages->pdata[i], n, o);
    for (unsigned i = 0; i < over->layers->len; i++)
        emit_message(g_array_index(over->layers, layer, i).message, n, o);
    emit_catalog(b, over, n, o);
    emit_index(m, n, o);
    emit_error_meanings(n, o);
    emit_contents(m, o);
    emit_roles(n, o);
    writer *smallest = emit_smallest(m, over, n);
    if (smallest) {
        output_add(o, "smallest_messages.json", smallest);
        output_add(o, "reference.json", emit_reference(m, over, n));
    }
    emit_sources(o);
    return output_write(o, EMIT_MARK, error);
}
