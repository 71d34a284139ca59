/* smallest.c
 * smallest_messages.json: the facts of each API, and the smallest legal request and response of each version
 *
 * Numbers are 0, strings and bytes are empty, nothing is null, each array has one element, tagged fields are absent,
 * and a records field holds one empty batch.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "smallest.h"

#include "part.h"

#include <string.h>

#define CRC32C_POLYNOMIAL 0x82f63b78u

typedef struct {
    GByteArray *bytes;
    const message *message;
    int version;            /* of `message`, which may be a header or a batch */
    const message *request; /* the API and version that a request header names */
    int api_version;
    const message *batch; /* or NULL: records fields are empty */
    unsigned field_count;
    unsigned length_end, crc_end; /* where a batch's length and checksum end */
} encoder;

static void put_struct(encoder *e, const GPtrArray *fields);

/* Writes a big-endian number over the `size` bytes before `end`. */
static void
set_number(GByteArray *bytes, unsigned end, unsigned size, guint64 value)
{
    for (unsigned i = 1; i <= size; i++, value >>= 8)
        bytes->data[end - i] = (guint8)value;
}

static void
put_number(GByteArray *bytes, unsigned size, gint64 value)
{
    g_byte_array_set_size(bytes, bytes->len + size);
    set_number(bytes, bytes->len, size, (guint64)value);
}

static void
put_uvarint(GByteArray *bytes, guint64 value)
{
    for (; value > 0x7f; value >>= 7)
        put_number(bytes, 1, (gint64)(0x80 | (value & 0x7f)));
    put_number(bytes, 1, (gint64)value);
}

static guint32
crc32c(const guint8 *data, unsigned size)
{
    guint32 crc = G_MAXUINT32;
    for (unsigned i = 0; i < size; i++) {
        crc ^= data[i];
        for (unsigned bit = 0; bit < 8; bit++)
            crc = (crc >> 1) ^ (crc & 1 ? CRC32C_POLYNOMIAL : 0);
    }
    return ~crc;
}

static bool
has_role(const field *f, const char *role_name)
{
    return g_strcmp0(f->role, role_name) == 0;
}

static gint64
number_of(const encoder *e, const field *f)
{
    static const char *const absent_in_empty_batch[] = { "leader_epoch",         "batch_last_offset_delta",
                                                         "batch_base_timestamp", "batch_max_timestamp",
                                                         "producer_id",          "producer_epoch",
                                                         "batch_base_sequence",  NULL };

    if (has_role(f, "api_key"))
        return e->request->api_key;
    if (has_role(f, "api_version"))
        return e->api_version;
    if (has_role(f, "acks")) /* with 0 there would be no response */
        return 1;
    if (has_role(f, "batch_magic"))
        return e->version;
    return e->message == e->batch && f->role && g_strv_contains(absent_in_empty_batch, f->role) ? -1 : 0;
}

static void
put_length(encoder *e, const field *f, bool is_string, unsigned length)
{
    if (f->length == LENGTH_AS_VARINT)
        put_uvarint(e->bytes, 2 * (guint64)length);
    else if (f->length == LENGTH_AS_INT16 || f->length == LENGTH_AS_INT32)
        put_number(e->bytes, f->length == LENGTH_AS_INT16 ? 2 : 4, length);
    else if (f->length == LENGTH_REST)
        return;
    else if (versions_has(f->has_flexible ? f->flexible : e->message->flexible, e->version))
        put_uvarint(e->bytes, length + 1);
    else
        put_number(e->bytes, is_string ? 2 : 4, length);
}

static void
put_records(encoder *e, const field *f)
{
    g_autoptr(GByteArray) bytes = g_byte_array_new();

    if (e->batch && e->message != e->batch) {
        encoder inner = { .bytes = bytes,
                          .message = e->batch,
                          .version = e->batch->valid.last,
                          .request = e->request,
                          .batch = e->batch,
                          .field_count = e->field_count };
        put_struct(&inner, e->batch->fields);
        if (inner.length_end)
            set_number(bytes, inner.length_end, 4, bytes->len - inner.length_end);
        if (inner.crc_end)
            set_number(bytes, inner.crc_end, 4, crc32c(bytes->data + inner.crc_end, bytes->len - inner.crc_end));
        e->field_count = inner.field_count;
    }
    put_length(e, f, false, bytes->len);
    g_byte_array_append(e->bytes, bytes->data, bytes->len);
}

static void
put_field(encoder *e, const field *f)
{
    if (f->array)
        put_length(e, f, false, 1);
    switch (f->kind) {
    case TYPE_STRUCT:
        if (!f->array && versions_has(f->nullable, e->version))
            put_number(e->bytes, 1, 1);
        put_struct(e, f->structure->fields);
        break;
    case TYPE_STRING:
    case TYPE_BYTES:
        put_length(e, f, f->kind == TYPE_STRING, 0);
        break;
    case TYPE_RECORDS:
        put_records(e, f);
        break;
    case TYPE_VARINT:
    case TYPE_VARLONG:
        put_uvarint(e->bytes, 0);
        break;
    default:
        put_number(e->bytes, type_size(f->kind), number_of(e, f));
        if (type_size(f->kind) == 4 && has_role(f, "batch_length"))
            e->length_end = e->bytes->len;
        if (type_size(f->kind) == 4 && has_role(f, "batch_crc"))
            e->crc_end = e->bytes->len;
    }
}

static void
put_struct(encoder *e, const GPtrArray *fields)
{
    for (unsigned i = 0; i < fields->len && e->field_count++ < MAX_EXPANDED_FIELDS; i++) {
        if (versions_has(field_plain(fields->pdata[i]), e->version))
            put_field(e, fields->pdata[i]);
    }
    if (versions_has(e->message->flexible, e->version))
        put_uvarint(e->bytes, 0);
}

/* Appends the header's version and the message in hex, with its size. False if it has too many fields. */
static bool
append_message(GString *line, encoder e, const message *header, const message *body)
{
    g_autoptr(GByteArray) bytes = g_byte_array_new();

    e.bytes = bytes;
    e.message = header;
    e.version = message_header(body, e.api_version);
    g_string_append_printf(line, ", %d, \"", e.version);
    put_number(bytes, 4, 0);
    put_struct(&e, header->fields);
    e.message = body;
    e.version = e.api_version;
    put_struct(&e, body->fields);
    set_number(bytes, 4, 4, bytes->len - 4);
    for (unsigned i = 0; i < bytes->len; i++)
        g_string_append_printf(line, "%02x", bytes->data[i]);
    g_string_append_c(line, '"');
    return e.field_count <= MAX_EXPANDED_FIELDS;
}

/* Returns the message with this name in a folder of schemas/, or NULL. */
static const message *
find_message(const model *m, const char *folder, const char *name)
{
    for (unsigned i = 0; i < m->messages->len; i++) {
        const message *candidate = m->messages->pdata[i];
        if (g_str_equal(candidate->folder, folder) && g_str_equal(candidate->name, name))
            return candidate;
    }
    return NULL;
}

static char *
json_string(const char *text)
{
    GString *quoted = g_string_new("\"");
    for (; *text; text++) {
        if ((guchar)*text < ' ' || *text == '"' || *text == '\\')
            g_string_append_printf(quoted, "\\u%04x", (unsigned)*text);
        else
            g_string_append_c(quoted, *text);
    }
    return g_string_free(g_string_append_c(quoted, '"'), false);
}

static void
emit_facts(writer *w, const char *name, const message *request, const names *n)
{
    const char *text = names_text(n->glossary, request->name, ATTRIBUTE_TEXT);
    g_autofree char *valid = versions_text(request->valid);
    g_autofree char *flexible = versions_text(request->flexible);
    g_autofree char *removed = versions_text(request->removed);
    g_autofree char *description = json_string(text ? text : "");

    writer_line(w,
                "\"%s\": {\"key\": %d, \"versions\": \"%s\", \"flexible\": \"%s\", \"removed\": \"%s\", "
                "\"latest_is_unstable\": %s,",
                name, request->api_key, valid, flexible, removed, request->unstable ? "true" : "false");
    writer_line(w, "    \"description\": %s, \"smallest\": [", description);
}

/* The overlay's own header if it reads that version, or else ours. */
static const message *
header_before(const model *m, const overlay *over, const message *body, int api_version)
{
    const char *name = body->kind == MESSAGE_REQUEST ? "RequestHeader" : "ResponseHeader";
    int version = message_header(body, api_version);

    for (unsigned i = 0; i < over->layers->len; i++) {
        const layer *one = &g_array_index(over->layers, layer, i);
        if (g_str_equal(one->message->name, name) && versions_has(one->message->valid, version) && one->reads[version])
            return one->message;
    }
    return find_message(m, "rpc", name);
}

void
emit_smallest_of_overlay(writer *w, const model *m, const overlay *over)
{
    encoder e = { .batch = find_message(m, "records", "RecordBatch") };
    const char *comma = "";

    writer_line(w, "[");
    for (unsigned i = 0; i < over->layers->len; i++) {
        const layer *one = &g_array_index(over->layers, layer, i);
        const message *body = e.request = one->message;
        if (!message_has_header(body))
            continue;

        g_autofree char *flexible = versions_text(body->flexible);
        g_autoptr(GString) rows = g_string_new(NULL);
        for (e.api_version = body->valid.first; e.api_version <= body->valid.last; e.api_version++) {
            g_autoptr(GString) row = g_string_new(NULL);
            if (one->reads[e.api_version] && append_message(row, e, header_before(m, over, body, e.api_version), body))
                g_string_append_printf(rows, "%s[%d%s]", rows->len > 0 ? ", " : "", e.api_version, row->str);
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
    const message *request_header = find_message(m, "rpc", "RequestHeader");
    const message *response_header = find_message(m, "rpc", "ResponseHeader");
    encoder e = { .batch = find_message(m, "records", "RecordBatch") };
    bool has_apis = false;

    if (!request_header || !response_header)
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
        e.request = m->messages->pdata[i];
        if (e.request->kind != MESSAGE_REQUEST || !g_str_equal(e.request->folder, "rpc"))
            continue;
        g_autofree char *name = g_strndup(e.request->name, strlen(e.request->name) - strlen("Request"));
        g_autofree char *response_name = g_strconcat(name, "Response", NULL);
        const message *response = find_message(m, "rpc", response_name);
        if (!response)
            continue;
        if (has_apis)
            writer_line(w, "]},");
        emit_facts(w, name, e.request, n);
        for (e.api_version = e.request->valid.first; e.api_version <= e.request->valid.last; e.api_version++) {
            g_autoptr(GString) line = g_string_new(NULL);
            if (!append_message(line, e, request_header, e.request) ||
                !append_message(line, e, response_header, response))
                g_string_truncate(line, 0);
            writer_line(w, "    [%d%s]%s", e.api_version, line->str, e.api_version < e.request->valid.last ? "," : "");
        }
        has_apis = true;
    }
    writer_line(w, "%s}}", has_apis ? "]}" : "");
    return w;
}
