/* catalog.c
 * catalog.c: the overlay that is built in, and what an overlay that is loaded at run time needs of the generated code
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "emitters.h"

/* One fingerprint to a line, so that a new one does not move the others in a diff. */
static void
emit_prints(writer *w, const baseline *b)
{
    writer_line(w, "const guint64 kafka_baseline_prints[] = {");
    for (unsigned i = 0; i < b->count; i++)
        writer_line(w, "    0x%016" G_GINT64_MODIFIER "x,", b->prints[i]);
    if (b->count == 0)
        writer_line(w, "    0");
    writer_line(w, "};");
    writer_line(w, "const unsigned kafka_baseline_print_count = %u;", b->count);
    writer_blank(w);
}

static void
emit_format(writer *w, const names *n, const char *format)
{
    g_autofree char *strings = NULL;
    const char *base = format_base(n, format, &strings);

    writer_line(w, "    { \"%s\", %s, %s },", format, base, strings ? strings : "NULL");
}

static void
emit_formats(writer *w, const names *n)
{
    g_autoptr(GHashTable) used = g_hash_table_new(g_str_hash, g_str_equal);
    GHashTableIter iter;
    void *value;

    g_hash_table_iter_init(&iter, n->fields);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        char *format = ((const entry *)value)->attributes[ATTRIBUTE_FORMAT].text;
        if (format)
            g_hash_table_add(used, format);
    }

    g_autoptr(GList) formats = g_list_sort(g_hash_table_get_keys(used), (GCompareFunc)g_strcmp0);
    writer_line(w, "const kafka_named_format kafka_named_formats[] = {");
    for (const GList *format = formats; format; format = format->next)
        emit_format(w, n, format->data);
    writer_line(w, "    { NULL, BASE_DEC, NULL }");
    writer_line(w, "};");
    writer_blank(w);
}

static void
emit_layer(writer *w, const layer *one)
{
    static const char *const kinds[] = {
        [LAYER_REQUEST] = "KAFKA_REQUEST_LAYER", [LAYER_RESPONSE] = "KAFKA_RESPONSE_LAYER",
        [LAYER_NAMED] = "KAFKA_NAMED_LAYER",     [LAYER_RECORD] = "KAFKA_RECORD_LAYER",
        [LAYER_KEY] = "KAFKA_KEY_LAYER",         [LAYER_VALUE] = "KAFKA_VALUE_LAYER",
    };
    const message *m = one->message;
    g_autofree char *topic = m->topic ? writer_quote(m->topic) : g_strdup("NULL");
    g_autoptr(GString) reads = g_string_new(NULL);

    for (int version = 0; version <= m->valid.last; version++)
        g_string_append_printf(reads, "%s %d", version > 0 ? "," : "", one->reads[version]);
    writer_line(w, "    { &kafka_%s, %s, %d, %s, %s,", m->c_name, kinds[one->kind], m->api_key, topic,
                one->continues ? "true" : "false");
    writer_line(w, "      (const bool[]){%s } },", reads->str);
}

static void
emit_overlay(writer *w, const overlay *over)
{
    const GArray *errors = over->errors->values;

    for (unsigned i = 0; i < over->layers->len; i++)
        writer_line(w, "extern const kafka_message kafka_%s;", g_array_index(over->layers, layer, i).message->c_name);
    if (over->layers->len > 0)
        writer_blank(w);
    writer_line(w, "const kafka_layer kafka_generated_layers[] = {");
    for (unsigned i = 0; i < over->layers->len; i++)
        emit_layer(w, &g_array_index(over->layers, layer, i));
    writer_line(w, "    { .message = NULL }");
    writer_line(w, "};");
    writer_blank(w);
    writer_line(w, "const value_string kafka_generated_errors[] = {");
    for (unsigned i = 0; i < errors->len; i++) {
        const named_value *error = &g_array_index(errors, named_value, i);
        writer_line(w, "    { (uint32_t)%d, \"%s\" },", error->value, error->name);
    }
    writer_line(w, "    { 0, NULL }");
    writer_line(w, "};");
}

void
emit_catalog(const baseline *b, const overlay *over, const names *n, output *o)
{
    writer *w = writer_new();

    emit_head(w, "schemas/");
    writer_line(w, "#include \"loading/catalog.h\"");
    writer_line(w, "#include \"messages.h\"");
    writer_blank(w);
    emit_prints(w, b);
    emit_formats(w, n);
    emit_overlay(w, over);
    output_add(o, "catalog.c", w);
}
