/* reference.c
 * reference.json: the fields of every message and structure, and the samples that smallest_messages.json lacks
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "reference.h"

#include "names/error_meanings.h"
#include "names/special_values.h"
#include "part.h"
#include "sample.h"

static const char *const framing_names[] = {
    [FRAMING_NONE] = "none",
    [FRAMING_TYPE] = "type",
    [FRAMING_VERSION] = "version",
    [FRAMING_METADATA] = "metadata",
    [FRAMING_OWN_VERSION] = "own_version",
    [FRAMING_RECORDS] = "records",
    [FRAMING_LEGACY_RECORDS] = "legacy_records",
};

/* Adds a member to an object that already has one. A NULL text adds nothing. */
static void
add_text(GString *line, const char *key, const char *text)
{
    if (text) {
        g_autofree char *quoted = writer_json_string(text);
        g_string_append_printf(line, ", \"%s\": %s", key, quoted);
    }
}

static void
add_versions(GString *line, const char *key, versions v)
{
    g_autofree char *text = versions_empty(v) ? NULL : versions_text(v);

    add_text(line, key, text);
}

static void
add_bits(GString *line, const field *f)
{
    for (unsigned i = 0; f->bits && i < f->bits->len; i++) {
        const bit_field *bit = f->bits->pdata[i];
        g_string_append_printf(line, "%s{\"name\": \"%s\", \"type\": \"mask 0x%02x\"", i ? ", " : ", \"bits\": [",
                               bit->name, bit->mask);
        add_versions(line, "versions", versions_intersect(bit->present, f->present));
        add_text(line, "filter", bit->filter);
        g_string_append(line, i + 1 < f->bits->len ? "}" : "}]");
    }
}

/* Adds the special values of a field, by number. Those that depend on a string have it in front: "kraft.version 1". */
static void
add_special_values(GString *line, const special_set *set)
{
    for (unsigned i = 0; i < set->values->len; i++) {
        const special_value *value = &g_array_index(set->values, special_value, i);
        g_autofree char *key = value->is_null
                                   ? g_strdup("null")
                                   : g_strdup_printf("%s%s%" G_GINT64_FORMAT, value->condition ? value->condition : "",
                                                     value->condition ? " " : "", value->number);
        g_autofree char *quoted_key = writer_json_string(key);
        g_autofree char *quoted_name = writer_json_string(value->name);
        g_string_append_printf(line, "%s%s: %s%s", i ? ", " : ", \"special_values\": {", quoted_key, quoted_name,
                               i + 1 < set->values->len ? "" : "}");
    }
    add_text(line, "exempt", set->exemption);
}

/* Writes one line for each field, after `head`. A struct is referred to by its name. */
static void
emit_fields(writer *w, const char *head, const GPtrArray *fields, const char *tail)
{
    writer_line(w, "\"%s\": [", head);
    writer_indent(w);
    for (unsigned i = 0; i < fields->len; i++) {
        const field *f = fields->pdata[i];
        g_autoptr(GString) line = g_string_new(NULL);
        g_string_printf(line, "{\"name\": \"%s\"", f->name);
        add_text(line, "type", f->type);
        add_text(line, "kafka_name", f->kafka_name);
        add_text(line, "kafka_type", f->kafka_type);
        add_versions(line, "versions", f->present);
        add_versions(line, "nullable", f->nullable);
        add_versions(line, "tagged", f->tagged);
        if (f->tag >= 0)
            g_string_append_printf(line, ", \"tag\": %d", f->tag);
        add_text(line, "default", f->default_value);
        add_text(line, "length", length_name(f->length));
        add_text(line, "filter", f->filter);
        add_text(line, "role", f->role);
        add_text(line, "format", f->format);
        if (f->special_set)
            add_special_values(line, f->special_set);
        add_bits(line, f);
        writer_line(w, "%s}%s", line->str, i + 1 < fields->len ? "," : "");
    }
    writer_outdent(w);
    writer_line(w, "]%s", tail);
}

/* Writes an object with samples by version. Those with tagged fields are left out where they equal the others. */
static void
emit_samples(writer *w, const model *m, const overlay *over, const layer *one, bool has_tags)
{
    const message *body = one->message;
    g_autoptr(GString) line = g_string_new(NULL);

    for (int version = body->valid.first; version <= body->valid.last; version++) {
        if (one->reads && !one->reads[version])
            continue;
        g_autofree char *hex = sample_hex(m, over, body, version, has_tags);
        g_autofree char *plain = has_tags ? sample_hex(m, over, body, version, false) : NULL;
        if (g_strcmp0(hex, plain) != 0)
            g_string_append_printf(line, "%s\"%d\": \"%s\"", line->len ? ",\n    " : "", version, hex ? hex : "");
    }
    writer_line(w, "\"%s\": {%s},", has_tags ? "tagged" : "samples", line->str);
}

/* One of our own messages is given as a layer without `reads`. For an overlay, `n` is NULL. */
static void
emit_layer(writer *w, const model *m, const overlay *over, const layer *one, const names *n, bool is_last)
{
    const message *body = one->message;
    g_autoptr(GString) line = g_string_new(NULL);

    g_string_printf(line, "{\"name\": \"%s\", \"key\": %d", body->name, body->api_key);
    add_text(line, "kafka_name", body->kafka_name);
    add_text(line, "folder", body->folder);
    add_text(line, "framing", message_has_header(body) ? "message" : framing_names[framing_of(body)]);
    add_text(line, "topic", body->topic);
    add_text(line, "filter", body->filter);
    add_versions(line, "versions", body->valid);
    add_versions(line, "flexible", body->flexible);
    add_text(line, "file", body->overlay_file);
    if (n) {
        add_text(line, "purpose", names_text(n->glossary, body->name, ATTRIBUTE_TEXT));
        add_text(line, "effect", names_text(n->messages, body->name, ATTRIBUTE_EFFECT));
        add_text(line, "action", names_text(n->messages, body->name, ATTRIBUTE_ACTION));
    }
    if (one->reads) {
        const char *separator = "";
        g_string_append_printf(line, ", \"continues\": %s, \"reads\": [", one->continues ? "true" : "false");
        for (int version = body->valid.first; version <= body->valid.last; version++) {
            if (one->reads[version]) {
                g_string_append_printf(line, "%s%d", separator, version);
                separator = ", ";
            }
        }
        g_string_append_c(line, ']');
    }
    writer_line(w, "%s,", line->str);
    writer_indent(w);
    if (!message_has_header(body) || g_str_equal(body->folder, "legacy"))
        emit_samples(w, m, over, one, false);
    emit_samples(w, m, over, one, true);
    emit_fields(w, "fields", body->fields, ", \"structs\": {");
    for (unsigned i = 0; i < body->structures->len; i++) {
        const structure *s = body->structures->pdata[i];
        emit_fields(w, s->name, s->fields, i + 1 < body->structures->len ? "," : "");
    }
    writer_outdent(w);
    writer_line(w, "}}%s", is_last ? "" : ",");
}

void
emit_reference_of_overlay(writer *w, const model *m, const overlay *over)
{
    writer_line(w, "[");
    for (unsigned i = 0; i < over->layers->len; i++)
        emit_layer(w, m, over, &g_array_index(over->layers, layer, i), NULL, i + 1 == over->layers->len);
    writer_line(w, "]");
}

/* The suffix of the error's filter kafka.expert.…, or NULL for the general one. */
static const char *
kind_of_error(const names *n, const error_meaning *meaning)
{
    for (unsigned i = 0; g_str_equal(meaning->enumeration, "error") && i < n->errors->len; i++) {
        const value_set *kind = n->errors->pdata[i];
        if (value_set_find(kind, meaning->name))
            return kind->name;
    }
    return NULL;
}

/* Writes the errors of an enumeration under the plural of its name. */
static void
emit_errors(writer *w, const names *n, const char *enumeration)
{
    const char *separator = " ";

    writer_line(w, "\"%ss\": [", enumeration);
    for (unsigned i = 0; i < n->error_meanings->len; i++) {
        const error_meaning *meaning = n->error_meanings->pdata[i];
        if (!g_str_equal(meaning->enumeration, enumeration))
            continue;
        g_autoptr(GString) line = g_string_new(NULL);
        add_text(line, "name", meaning->name);
        add_text(line, "meaning", meaning->text);
        add_text(line, "clients", error_meaning_classification(meaning));
        add_text(line, "kind", kind_of_error(n, meaning));
        writer_line(w, "%s {\"code\": %d%s, \"retriable\": %s}", separator, meaning->code, line->str,
                    meaning->is_retriable ? "true" : "false");
        separator = ",";
    }
    writer_line(w, "],");
}

static void
emit_enumerations(writer *w, const names *n)
{
    writer_line(w, "\"enums\": {");
    for (unsigned i = 0; i < n->enums->len; i++) {
        const value_set *set = n->enums->pdata[i];
        g_autoptr(GString) line = g_string_new(NULL);
        for (unsigned j = 0; j < set->values->len; j++) {
            const named_value *value = &g_array_index(set->values, named_value, j);
            g_autofree char *quoted = writer_json_string(value->name);
            g_string_append_printf(line, "%s\"%d\": %s", j ? ", " : "", value->value, quoted);
        }
        writer_line(w, "%s \"%s\": {%s}", i ? "," : " ", set->name, line->str);
    }
    writer_line(w, "},");
}

writer *
emit_reference(const model *m, const overlay *over, const names *n)
{
    writer *w = writer_new();

    writer_line(w, "{\"comment\": \"" EMIT_MARK " from schemas/. Do not edit.\",");
    emit_errors(w, n, "error");
    emit_errors(w, n, "legacy_error");
    emit_enumerations(w, n);
    writer_line(w, "\"overlay\":");
    emit_reference_of_overlay(w, m, over);
    writer_line(w, ", \"schemas\": [");
    for (unsigned i = 0; i < m->messages->len; i++) {
        const layer own = { .message = m->messages->pdata[i] };
        emit_layer(w, m, over, &own, n, i + 1 == m->messages->len);
    }
    writer_line(w, "]}");
    return w;
}
