/* index.c
 * What all messages have in common: messages.h, index.c, values.c
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "emitters.h"

#include <string.h>

static gint
compare_keys(gconstpointer a, gconstpointer b)
{
    const message *const *x = a;
    const message *const *y = b;
    return (*x)->api_key - (*y)->api_key;
}

/* The requests or responses of a protocol, by API key. */
static GPtrArray *
of_kind(const GPtrArray *messages, bool legacy, message_kind kind)
{
    GPtrArray *found = g_ptr_array_new();
    for (unsigned i = 0; i < messages->len; i++) {
        const message *m = messages->pdata[i];
        if (m->kind == kind && message_is_legacy(m) == legacy)
            g_ptr_array_add(found, messages->pdata[i]);
    }
    g_ptr_array_sort(found, compare_keys);
    return found;
}

static bool
has_legacy(const GPtrArray *messages)
{
    for (unsigned i = 0; i < messages->len; i++) {
        if (message_is_legacy(messages->pdata[i]))
            return true;
    }
    return false;
}

/* "Fetch" for FetchRequest, for the caller to free. */
static char *
api_name(const message *request)
{
    return g_strndup(request->name, strlen(request->name) - strlen("Request"));
}

static void
emit_api_keys(writer *w, const GPtrArray *messages)
{
    g_autoptr(GPtrArray) requests = of_kind(messages, false, MESSAGE_REQUEST);

    if (requests->len == 0)
        return;
    writer_line(w, "/** API keys. */");
    writer_line(w, "enum {");
    for (unsigned i = 0; i < requests->len; i++) {
        const message *request = requests->pdata[i];
        g_autofree char *name = g_ascii_strup(request->c_name, (gssize)(strlen(request->c_name) - strlen("_request")));
        writer_line(w, "    KAFKA_API_%s = %d%s", name, request->api_key, i + 1 < requests->len ? "," : "");
    }
    writer_line(w, "};");
    writer_blank(w);
}

static writer *
messages_header(const GPtrArray *messages, const names *n)
{
    writer *w = writer_new();

    emit_head(w, "schemas/");
    writer_line(w, "#ifndef KAFKA_MESSAGES_H");
    writer_line(w, "#define KAFKA_MESSAGES_H");
    writer_blank(w);
    writer_line(w, "#include \"records/records.h\"");
    writer_line(w, "#include \"types/arrays.h\"");
    writer_line(w, "#include \"types/labels.h\"");
    writer_line(w, "#include \"types/numbers.h\"");
    writer_line(w, "#include \"types/special_values.h\"");
    writer_line(w, "#include \"types/strings.h\"");
    writer_line(w, "#include \"types/tagged_fields.h\"");
    writer_blank(w);
    for (unsigned i = 0; i < messages->len; i++)
        writer_line(w, "extern const kafka_message kafka_%s;", ((const message *)messages->pdata[i])->c_name);
    writer_blank(w);
    emit_api_keys(w, messages);
    writer_line(w, "/** All of them. */");
    writer_line(w, "extern const kafka_message *const kafka_messages[];");
    writer_line(w, "extern const unsigned kafka_message_count;");
    writer_blank(w);
    writer_line(w, "/** By API key. Keys without an API have NULL in all members. */");
    writer_line(w, "extern const kafka_api kafka_apis[];");
    writer_line(w, "extern const unsigned kafka_api_count;");
    writer_line(w, "extern value_string_ext kafka_api_values;");
    if (has_legacy(messages)) {
        writer_blank(w);
        writer_line(w, "/** By request type of Kafka 0.7; a request that is never answered has no response. */");
        writer_line(w, "extern const kafka_api kafka_legacy_apis[];");
        writer_line(w, "extern const unsigned kafka_legacy_api_count;");
    }
    if (n->enums->len > 0)
        writer_blank(w);
    for (unsigned i = 0; i < n->enums->len; i++)
        writer_line(w, "extern value_string_ext kafka_%s_values;", ((const value_set *)n->enums->pdata[i])->name);
    emit_special_set_constants(w, n);
    if (n->errors->len > 0) {
        writer_blank(w);
        writer_line(w, "/** The expert info for an error code other than 0, by its kind: \"errors\" in names.json. */");
        writer_line(w, "kafka_expert kafka_expert_of_error(int64_t code);");
    }
    emit_error_meaning_declarations(w, n);
    if (n->bits->len > 0)
        writer_blank(w);
    for (unsigned i = 0; i < n->bits->len; i++) {
        const value_set *set = n->bits->pdata[i];
        writer_line(w, "void kafka_format_%s(char *out, uint32_t value);", set->name);
    }
    writer_blank(w);
    writer_line(w, "#endif");
    return w;
}

static char *
response_address(const message *request, const GPtrArray *responses)
{
    for (unsigned i = 0; i < responses->len; i++) {
        const message *response = responses->pdata[i];
        if (response->api_key == request->api_key)
            return g_strdup_printf("&kafka_%s", response->c_name);
    }
    return g_strdup("NULL");
}

static void
emit_apis(writer *w, const char *table, const GPtrArray *requests, const GPtrArray *responses)
{
    int count = 0;

    writer_line(w, "const kafka_api kafka_%ss[] = {", table);
    writer_indent(w);
    for (unsigned i = 0; i < requests->len; i++) {
        const message *request = requests->pdata[i];
        g_autofree char *name = api_name(request);
        g_autofree char *head = g_strdup_printf("[%d] = { ", request->api_key);
        g_autofree char *quoted = writer_quote(name);
        g_autofree char *request_name = g_strdup_printf("&kafka_%s", request->c_name);
        g_autofree char *response_name = response_address(request, responses);
        g_autofree char *key = g_strdup_printf(".key = %d", request->api_key);
        writer_list(w, head, (const char *const[]){ quoted, request_name, response_name, key, NULL }, " },");
        count = request->api_key + 1;
    }
    if (requests->len == 0)
        writer_line(w, "{ .name = NULL },");
    writer_outdent(w);
    writer_line(w, "};");
    writer_line(w, "const unsigned kafka_%s_count = %d;", table, count);
}

static void
emit_oldest_versions(writer *w, const GPtrArray *requests)
{
    writer_line(w, "const int kafka_oldest_versions[array_length(kafka_apis)] = {");
    writer_indent(w);
    bool has_any = false;
    for (unsigned i = 0; i < requests->len; i++) {
        const message *request = requests->pdata[i];
        if (!versions_empty(request->removed)) {
            writer_line(w, "[%d] = %d, /* %s */", request->api_key, request->removed.last + 1, request->name);
            has_any = true;
        }
    }
    if (!has_any)
        writer_line(w, "0");
    writer_outdent(w);
    writer_line(w, "};");
}

static writer *
index_source(const GPtrArray *messages)
{
    writer *w = writer_new();
    g_autoptr(GPtrArray) requests = of_kind(messages, false, MESSAGE_REQUEST);
    g_autoptr(GPtrArray) responses = of_kind(messages, false, MESSAGE_RESPONSE);
    g_autoptr(GPtrArray) legacy_requests = of_kind(messages, true, MESSAGE_REQUEST);
    g_autoptr(GPtrArray) legacy_responses = of_kind(messages, true, MESSAGE_RESPONSE);

    emit_head(w, "schemas/");
    writer_line(w, "#include \"messages.h\"");
    writer_blank(w);
    writer_line(w, "const kafka_message *const kafka_messages[] = {");
    for (unsigned i = 0; i < messages->len; i++)
        writer_line(w, "    &kafka_%s,", ((const message *)messages->pdata[i])->c_name);
    if (messages->len == 0)
        writer_line(w, "    NULL");
    writer_line(w, "};");
    writer_line(w, "const unsigned kafka_message_count = %u;", messages->len);
    writer_blank(w);

    emit_apis(w, "api", requests, responses);
    writer_blank(w);
    emit_oldest_versions(w, requests);
    if (legacy_requests->len > 0) {
        writer_blank(w);
        emit_apis(w, "legacy_api", legacy_requests, legacy_responses);
    }
    return w;
}

static void
emit_value(writer *w, const named_value *value)
{
    g_autofree char *quoted = writer_quote(value->name);

    writer_line(w, "    { %s%d, %s },", value->value < 0 ? "(uint32_t)" : "", value->value, quoted);
}

static bool
are_consecutive(const GArray *values)
{
    for (unsigned i = 1; i < values->len; i++)
        if (g_array_index(values, named_value, i).value != (int64_t)g_array_index(values, named_value, 0).value + i)
            return false;
    return true;
}

/* Wireshark indexes consecutive values, even from a negative one. Its binary search needs others in unsigned order. */
static void
emit_values(writer *w, const char *name, const GArray *values)
{
    bool is_indexed = are_consecutive(values);

    writer_line(w, "static const value_string %s[] = {", name);
    for (unsigned pass = 0; pass < 2; pass++) {
        for (unsigned i = 0; i < values->len; i++) {
            const named_value *value = &g_array_index(values, named_value, i);
            if ((value->value < 0 && !is_indexed) == (pass == 1))
                emit_value(w, value);
        }
    }
    writer_line(w, "    { 0, NULL }");
    writer_line(w, "};");
}

static void
emit_api_values(writer *w, const GPtrArray *requests)
{
    writer_line(w, "static const value_string api_values[] = {");
    for (unsigned i = 0; i < requests->len; i++) {
        g_autofree char *name = api_name(requests->pdata[i]);
        writer_line(w, "    { %d, \"%s\" },", ((const message *)requests->pdata[i])->api_key, name);
    }
    writer_line(w, "    { 0, NULL }");
    writer_line(w, "};");
    writer_line(w, "value_string_ext kafka_api_values = VALUE_STRING_EXT_INIT(api_values);");
}

static void
emit_error_kinds(writer *w, const names *n)
{
    if (n->errors->len == 0)
        return;
    writer_blank(w);
    writer_line(w, "kafka_expert");
    writer_line(w, "kafka_expert_of_error(int64_t code)");
    writer_line(w, "{");
    writer_line(w, "    switch (code) {");
    for (unsigned i = 0; i < n->errors->len; i++) {
        const value_set *kind = n->errors->pdata[i];
        g_autofree char *constant = role_constant(kind->name);
        for (unsigned j = 0; j < kind->values->len; j++) {
            const named_value *error = &g_array_index(kind->values, named_value, j);
            writer_line(w, "    case %d: /* %s */", error->value, error->name);
        }
        writer_line(w, "        return %s;", constant);
    }
    writer_line(w, "    default:");
    writer_line(w, "        return KAFKA_ERROR_IN_RESPONSE;");
    writer_line(w, "    }");
    writer_line(w, "}");
}

static writer *
values_source(const GPtrArray *requests, const names *n)
{
    writer *w = writer_new();

    emit_head(w, "schemas/");
    writer_line(w, "#include \"messages.h\"");
    writer_blank(w);
    for (unsigned i = 0; i < n->enums->len; i++) {
        const value_set *set = n->enums->pdata[i];
        char *name = g_strdup_printf("%s_values", set->name);
        emit_values(w, name, set->values);
        writer_line(w, "value_string_ext kafka_%s = VALUE_STRING_EXT_INIT(%s);", name, name);
        writer_blank(w);
        g_free(name);
    }
    for (unsigned i = 0; i < n->bits->len; i++) {
        const value_set *set = n->bits->pdata[i];
        char *name = g_strdup_printf("%s_bits", set->name);
        emit_values(w, name, set->values);
        writer_blank(w);
        writer_line(w, "void");
        writer_line(w, "kafka_format_%s(char *out, uint32_t value)", set->name);
        writer_line(w, "{");
        writer_line(w, "    kafka_format_bits(out, value, %s);", name);
        writer_line(w, "}");
        writer_blank(w);
        g_free(name);
    }
    emit_api_values(w, requests);
    emit_special_sets(w, n);
    emit_error_kinds(w, n);
    return w;
}

void
emit_index(const model *m, const names *n, output *o)
{
    g_autoptr(GPtrArray) requests = of_kind(m->messages, false, MESSAGE_REQUEST);

    output_add(o, "messages.h", messages_header(m->messages, n));
    output_add(o, "index.c", index_source(m->messages));
    output_add(o, "values.c", values_source(requests, n));
}
