/* smallest.c
 * smallest_messages.json: the facts of each API, and the smallest legal request and response of each version
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "smallest.h"

#include "part.h"
#include "sample.h"

#include <string.h>

/* Appends the header's version and the message in hex, with its size. False if it has too many fields. */
static bool
append_message(GString *line, const model *m, const overlay *over, const message *body, int version)
{
    g_autofree char *hex = sample_hex(m, over, body, version, false);

    if (hex)
        g_string_append_printf(line, ", %d, \"%s\"", message_header(body, version), hex);
    return hex != NULL;
}

static void
emit_facts(writer *w, const char *name, const message *request, const names *n)
{
    const char *text = names_text(n->glossary, request->name, ATTRIBUTE_TEXT);
    g_autofree char *valid = versions_text(request->valid);
    g_autofree char *flexible = versions_text(request->flexible);
    g_autofree char *removed = versions_text(request->removed);
    g_autofree char *description = writer_json_string(text ? text : "");

    writer_line(w,
                "\"%s\": {\"key\": %d, \"versions\": \"%s\", \"flexible\": \"%s\", \"removed\": \"%s\", "
                "\"latest_is_unstable\": %s,",
                name, request->api_key, valid, flexible, removed, request->unstable ? "true" : "false");
    if (request->kafka_name)
        writer_line(w, "    \"kafka_request\": \"%s\",", request->kafka_name);
    writer_line(w, "    \"description\": %s, \"smallest\": [", description);
}

void
emit_smallest_of_overlay(writer *w, const model *m, const overlay *over)
{
    const char *comma = "";

    writer_line(w, "[");
    for (unsigned i = 0; i < over->layers->len; i++) {
        const layer *one = &g_array_index(over->layers, layer, i);
        const message *body = one->message;
        if (!message_has_header(body))
            continue;

        g_autofree char *flexible = versions_text(body->flexible);
        g_autoptr(GString) rows = g_string_new(NULL);
        for (int version = body->valid.first; version <= body->valid.last; version++) {
            g_autoptr(GString) row = g_string_new(NULL);
            if (one->reads[version] && append_message(row, m, over, body, version))
                g_string_append_printf(rows, "%s[%d%s]", rows->len > 0 ? ", " : "", version, row->str);
        }
        writer_line(w,
                    "%s{\"message\": \"%s\", \"key\": %d, \"continues\": %s, \"flexible\": \"%s\", "
                    "\"latest_is_unstable\": %s, \"smallest\": [%s]}",
                    comma, body->name, body->api_key, one->continues ? "true" : "false", flexible,
                    body->unstable ? "true" : "false", rows->str);
        comma = ",";
    }
    writer_line(w, "]");
}

writer *
emit_smallest(const model *m, const overlay *over, const names *n)
{
    bool has_apis = false;

    if (!sample_find(m, "rpc", "RequestHeader") || !sample_find(m, "rpc", "ResponseHeader"))
        return NULL;
    writer *w = writer_new();
    writer_line(w, "{\"comment\": \"" EMIT_MARK " from schemas/. Do not edit.\",");
    writer_line(w, "\"columns\": [\"version\", \"request header\", \"request\", \"response header\", \"response\"],");
    if (over->layers->len > 0) {
        writer_line(w, "\"overlay\":");
        emit_smallest_of_overlay(w, m, over);
        writer_line(w, ",");
    }
    writer_line(w, "\"apis\": {");
    for (unsigned i = 0; i < m->messages->len; i++) {
        const message *request = m->messages->pdata[i];
        if (request->kind != MESSAGE_REQUEST || !g_str_equal(request->folder, "rpc"))
            continue;
        g_autofree char *name = g_strndup(request->name, strlen(request->name) - strlen("Request"));
        g_autofree char *response_name = g_strconcat(name, "Response", NULL);
        const message *response = sample_find(m, "rpc", response_name);
        if (!response)
            continue;
        if (has_apis)
            writer_line(w, "]},");
        emit_facts(w, name, request, n);
        for (int version = request->valid.first; version <= request->valid.last; version++) {
            g_autoptr(GString) line = g_string_new(NULL);
            if (!append_message(line, m, over, request, version) || !append_message(line, m, over, response, version))
                g_string_truncate(line, 0);
            writer_line(w, "    [%d%s]%s", version, line->str, version < request->valid.last ? "," : "");
        }
        has_apis = true;
    }
    writer_line(w, "%s}}", has_apis ? "]}" : "");
    return w;
}
