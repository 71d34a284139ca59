/* emit.c
 * Writes the C code for a model
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "emit.h"
#include "emitters.h"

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

/* Does it lie in records? Requests and responses are in rpc/, those of Kafka 0.7 in legacy/. */
static bool
is_stored(const message *m)
{
    return strcmp(m->folder, "rpc") != 0 && strcmp(m->folder, "legacy") != 0;
}

static bool
has_records(const message *m)
{
    g_autoptr(GPtrArray) parts = message_parts(m);

    for (unsigned i = 0; i < parts->len; i++) {
        const part *p = parts->pdata[i];
        for (unsigned j = 0; j < p->fields->len; j++)
            if (((const field *)p->fields->pdata[j])->kind == TYPE_RECORDS)
                return true;
    }
    return false;
}

/* Do later messages need the names of its topics: to know them by ID, or what their records hold? */
static bool
tells_topics(const message *m)
{
    g_autoptr(GPtrArray) items = message_items(m);

    for (unsigned i = 0; i < items->len; i++) {
        const char *role_name = ((const field *)items->pdata[i])->role;
        if (g_strcmp0(role_name, "topic_id") == 0 || g_strcmp0(role_name, "snapshot_records") == 0)
            return true;
    }
    return has_records(m);
}

/* Has the Info column a place for any field of it, beyond what all messages have? */
static bool
has_info(const message *m, const names *n)
{
    g_autoptr(GPtrArray) parts = message_parts(m);

    for (unsigned i = 0; i < parts->len; i++) {
        const part *p = parts->pdata[i];
        for (unsigned j = 0; j < p->fields->len; j++) {
            const char *role_name = ((const field *)p->fields->pdata[j])->role;
            if (role_name && !g_str_equal(role_name, "throttle_time") &&
                (names_has_info(n, role_name) || names_is_decided(n, role_name)))
                return true;
        }
    }
    return false;
}

static void
emit_constant(writer *w, const message *m, const names *n, bool has_qualified_names)
{
    g_autofree char *valid = versions_initializer(m->valid);
    g_autofree char *flexible = versions_initializer(m->flexible);
    const char *c_name = m->c_name;

    writer_line(w, "const kafka_message kafka_%s = {", c_name);
    writer_indent(w);
    writer_line(w, ".name = \"%s\",", m->name);
    writer_line(w, ".dissect = dissect_%s,", c_name);
    writer_line(w, ".hf = &hf_%s,", c_name);
    writer_line(w, ".ett = &ett_%s,", c_name);
    writer_line(w, ".versions = %s,", valid);
    writer_line(w, ".flexible = %s,", flexible);
    if (m->headers->len > 0) {
        writer_line(w, ".headers = %s_headers,", c_name);
        writer_line(w, ".header_count = array_length(%s_headers),", c_name);
    }
    if (is_stored(m))
        writer_line(w, ".is_stored = true,");
    if (has_records(m))
        writer_line(w, ".has_records = true,");
    if (tells_topics(m))
        writer_line(w, ".tells_topics = true,");
    if (!has_info(m, n))
        writer_line(w, ".lacks_info = true,");
    writer_line(w, ".fallback = %d,", m->fallback);
    writer_line(w, ".fields = %s_fields,", c_name);
    writer_line(w, ".field_count = array_length(%s_fields),", c_name);
    writer_line(w, ".roles = %s_roles,", c_name);
    if (has_qualified_names) {
        writer_line(w, ".qualified_names = %s_qualified_names,", c_name);
        writer_line(w, ".qualified_count = array_length(%s_qualified_names),", c_name);
    }
    writer_line(w, ".trees = %s_trees,", c_name);
    writer_line(w, ".tree_count = array_length(%s_trees),", c_name);
    writer_outdent(w);
    writer_line(w, "};");
}

/* "schemas/rpc/FetchRequest.json", for the caller to free. */
static char *
schema_name(const message *m)
{
    g_autofree char *file = g_path_get_basename(m->at.file);
    return g_strdup_printf("schemas/%s/%s", m->folder, file);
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
    emit_registration(w, m, n);
    bool has_qualified_names = emit_qualified_names(w, m);
    emit_headers(w, m);
    emit_constant(w, m, n, has_qualified_names);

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
emit(const model *m, const names *n, const char *folder, GError **error)
{
    g_autoptr(output) o = output_new(folder);

    for (unsigned i = 0; i < m->messages->len; i++)
        emit_message(m->messages->pdata[i], n, o);
    emit_index(m, n, o);
    emit_contents(m, o);
    emit_roles(n, o);
    emit_smallest(m, n, o);
    emit_sources(o);
    return output_write(o, EMIT_MARK, error);
}
