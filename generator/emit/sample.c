/* sample.c
 * Encodes a sample of a message or structure
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "sample.h"

#include <string.h>

#define CRC32_POLYNOMIAL  0xedb88320u
#define CRC32C_POLYNOMIAL 0x82f63b78u
#define DOUBLE_ONE        G_GINT64_CONSTANT(0x3ff0000000000000)
#define COMMIT            1 /* as the type of a control record */
#define GZIP              1 /* as a codec */

/* What all parts of one sample share. */
typedef struct {
    const model *model;
    const message *body;
    int version; /* of the body */
    bool has_tags;
    unsigned field_count;
} sample;

/* One part of a sample: the body, a header, a batch or a record. */
typedef struct encoder {
    sample *sample;
    const message *message;
    int version;
    const struct encoder *next; /* the part that follows this one and counts in its size; may be NULL */
    bool is_tagged;             /* within a tagged field */
} encoder;

static void put_fields(const encoder *e, GByteArray *bytes, const GPtrArray *fields, unsigned first);

/* Primitives */

static void
put_number(GByteArray *bytes, unsigned size, gint64 value)
{
    for (unsigned i = size; i-- > 0;)
        g_byte_array_append(bytes, &(guint8){ i < sizeof value ? (guint8)((guint64)value >> 8 * i) : 0 }, 1);
}

static void
put_uvarint(GByteArray *bytes, guint64 value)
{
    for (; value > 0x7f; value >>= 7)
        put_number(bytes, 1, (gint64)(0x80 | (value & 0x7f)));
    put_number(bytes, 1, (gint64)value);
}

static void
put_bytes(GByteArray *bytes, const GByteArray *content)
{
    g_byte_array_append(bytes, content->data, content->len);
}

static guint32
checksum(const GByteArray *bytes, guint32 polynomial)
{
    guint32 crc = G_MAXUINT32;

    for (unsigned i = 0; i < bytes->len; i++) {
        crc ^= bytes->data[i];
        for (unsigned bit = 0; bit < 8; bit++)
            crc = (crc >> 1) ^ (crc & 1 ? polynomial : 0);
    }
    return ~crc;
}

static void
put_little_endian(GByteArray *bytes, unsigned size, guint32 value)
{
    for (; size > 0; size--, value >>= 8)
        put_number(bytes, 1, value);
}

/* One stored block, so that the bytes do not depend on the version of a compressor (RFC 1951 and 1952). */
static void
put_gzip(GByteArray *bytes, const GByteArray *content)
{
    static const guint8 header[] = { 0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff, 1 };

    g_byte_array_append(bytes, header, sizeof header);
    put_little_endian(bytes, 2, content->len);
    put_little_endian(bytes, 2, ~content->len);
    put_bytes(bytes, content);
    put_little_endian(bytes, 4, checksum(content, CRC32_POLYNOMIAL));
    put_little_endian(bytes, 4, content->len);
}

/* What fields mean */

static bool
has_role(const field *f, const char *role_name)
{
    return g_strcmp0(f->role, role_name) == 0;
}

static bool
has_field_with_role(const message *m, const char *role_name)
{
    for (unsigned i = 0; i < m->fields->len; i++) {
        if (has_role(m->fields->pdata[i], role_name))
            return true;
    }
    return false;
}

static bool
is_legacy(const message *m)
{
    return g_str_equal(m->folder, "legacy");
}

static bool
is_first_of_structure(const message *m, const field *f)
{
    return m->kind == MESSAGE_DATA && m->content == CONTENT_NONE && f == m->fields->pdata[0];
}

/* Whether a field counts the bytes that follow it. */
static bool
is_size(const message *m, const field *f)
{
    return has_role(f, "batch_length") || has_role(f, "message_size") ||
           (is_first_of_structure(m, f) && g_strcmp0(f->format, "bytes") == 0);
}

static bool
is_checksum(const message *m, const field *f)
{
    return m->kind == MESSAGE_DATA && f->kind == TYPE_UINT32 && g_strcmp0(f->format, "hex") == 0;
}

static bool
is_version(const message *m, const field *f)
{
    return is_first_of_structure(m, f) && (g_str_equal(f->name, "version") || g_str_has_suffix(f->name, "Version"));
}

framing
framing_of(const message *m)
{
    if (m->content != CONTENT_NONE)
        return m->content == CONTENT_KEY     ? FRAMING_TYPE
               : m->content == CONTENT_VALUE ? FRAMING_VERSION
                                             : FRAMING_METADATA;
    if (has_field_with_role(m, "batch_crc") || has_field_with_role(m, "message_crc"))
        return is_legacy(m) ? FRAMING_LEGACY_RECORDS : FRAMING_RECORDS;
    if (m->kind != MESSAGE_DATA || m->unversioned || m->fields->len == 0 || is_size(m, m->fields->pdata[0]))
        return FRAMING_NONE;
    if (is_version(m, m->fields->pdata[0]))
        return FRAMING_OWN_VERSION;
    /* Of the control records, only the markers of transactions have a version before their fields. */
    return m->control_types->len > 0 && g_array_index(m->control_types, int, 0) > COMMIT ? FRAMING_NONE
                                                                                         : FRAMING_VERSION;
}

const message *
sample_find(const model *m, const char *folder, const char *name)
{
    for (unsigned i = 0; i < m->messages->len; i++) {
        const message *candidate = m->messages->pdata[i];
        if (g_str_equal(candidate->folder, folder) && g_str_equal(candidate->name, name))
            return candidate;
    }
    return NULL;
}

/* Values */

/* The default of a number or boolean is 0 unless the schema says otherwise. */
static gint64
other_than_default(const field *f)
{
    const char *text = f->default_value ? f->default_value : "";

    if (g_str_equal(text, "true") || g_ascii_strtod(text, NULL) == 1)
        return 0;
    return f->kind == TYPE_FLOAT64 ? DOUBLE_ONE : 1;
}

static gint64
number_of(const encoder *e, const field *f)
{
    static const char *const of_producer_or_broker[] = { "leader_epoch", "producer_id", "producer_epoch",
                                                         "batch_base_sequence", NULL };
    static const char *const of_records[] = { "batch_last_offset_delta", "batch_base_timestamp", "batch_max_timestamp",
                                              NULL };
    const message *m = e->message;

    if (e->is_tagged)
        return other_than_default(f);
    if (has_role(f, "api_key") || g_strcmp0(f->format, "legacy_request_type") == 0)
        return MAX(e->sample->body->api_key, 0);
    if (has_role(f, "api_version"))
        return message_has_header(e->sample->body) ? e->sample->version : 0;
    if (has_role(f, "acks")) /* with 0 there would be no response */
        return 1;
    if (has_role(f, "batch_magic") || has_role(f, "message_magic") || is_version(m, f))
        return e->version;
    if (has_role(f, "message_codec") || has_role(f, "message_attributes"))
        return has_field_with_role(m, "message_set") ? GZIP : 0;
    if (has_role(f, "batch_records_count"))
        return e->next != NULL;
    if (!f->role || !has_field_with_role(m, "batch_crc"))
        return 0;
    return g_strv_contains(of_producer_or_broker, f->role) || (!e->next && g_strv_contains(of_records, f->role)) ? -1
                                                                                                                 : 0;
}

static void
put_length(const encoder *e, GByteArray *bytes, const field *f, bool is_string, unsigned length)
{
    if (f->length == LENGTH_AS_VARINT)
        put_uvarint(bytes, 2 * (guint64)length);
    else if (f->length == LENGTH_AS_INT16 || f->length == LENGTH_AS_INT32)
        put_number(bytes, f->length == LENGTH_AS_INT16 ? 2 : 4, length);
    else if (f->length == LENGTH_REST)
        return;
    else if (versions_has(f->has_flexible ? f->flexible : e->message->flexible, e->version))
        put_uvarint(bytes, length + 1);
    else
        put_number(bytes, is_string ? 2 : 4, length);
}

/* Encodes another schema within a field, in `version` or else in its newest one. */
static void
put_nested(const encoder *e, GByteArray *bytes, const char *folder, const char *name, int version)
{
    const message *m = sample_find(e->sample->model, folder, name);

    if (m && m != e->message)
        put_fields(&(encoder){ .sample = e->sample, .message = m, .version = MIN(version, m->valid.last) }, bytes,
                   m->fields, 0);
}

/* The content of a string, a byte array or a records field. */
static void
put_content(const encoder *e, GByteArray *bytes, const field *f)
{
    if (f->kind == TYPE_RECORDS) {
        put_nested(e, bytes, "records", "RecordBatch", VERSIONS_OPEN);
    } else if (has_role(f, "legacy_messages") || has_role(f, "legacy_sets")) {
        put_nested(e, bytes, "legacy", has_role(f, "legacy_sets") ? "LegacyMessageSet" : "LegacyMessage",
                   VERSIONS_OPEN);
    } else if (has_role(f, "message_set")) {
        g_autoptr(GByteArray) inner = g_byte_array_new();
        put_nested(e, inner, e->message->folder, is_legacy(e->message) ? "LegacyMessage" : "MessageSetEntry",
                   e->version);
        put_gzip(bytes, inner);
    } else if (e->is_tagged || (is_legacy(e->message) && has_role(f, "topic_name"))) {
        /* Kafka 0.7 is recognized by the name of a topic. */
        put_number(bytes, 1, g_strcmp0(f->default_value, "a") == 0 ? 'b' : 'a');
    }
}

static void
put_integer(GByteArray *bytes, const field *f, gint64 value)
{
    if (f->kind == TYPE_VARINT || f->kind == TYPE_VARLONG)
        put_uvarint(bytes, 2 * (guint64)value);
    else
        put_number(bytes, type_size(f->kind), value);
}

static void
put_field(const encoder *e, GByteArray *bytes, const field *f)
{
    if (f->array)
        put_length(e, bytes, f, false, 1);
    if (f->kind == TYPE_STRUCT) {
        encoder inner = *e;
        inner.next = NULL;
        if (!f->array && versions_has(f->nullable, e->version))
            put_number(bytes, 1, 1);
        put_fields(&inner, bytes, f->structure->fields, 0);
    } else if (f->kind == TYPE_STRING || f->kind == TYPE_BYTES || f->kind == TYPE_RECORDS) {
        g_autoptr(GByteArray) content = g_byte_array_new();
        put_content(e, content, f);
        put_length(e, bytes, f, f->kind == TYPE_STRING, content->len);
        put_bytes(bytes, content);
    } else {
        put_integer(bytes, f, number_of(e, f));
    }
}

/* Structs */

static int
compare_tags(const void *left, const void *right)
{
    return (*(field *const *)left)->tag - (*(field *const *)right)->tag;
}

static void
put_tagged_fields(const encoder *e, GByteArray *bytes, const GPtrArray *fields)
{
    g_autoptr(GPtrArray) tagged = g_ptr_array_new();
    encoder inner = *e;

    inner.is_tagged = true;
    for (unsigned i = 0; e->sample->has_tags && i < fields->len; i++) {
        if (versions_has(field_tagged(fields->pdata[i]), e->version) && e->sample->field_count++ < MAX_EXPANDED_FIELDS)
            g_ptr_array_add(tagged, fields->pdata[i]);
    }
    g_ptr_array_sort(tagged, compare_tags);
    put_uvarint(bytes, tagged->len);
    for (unsigned i = 0; i < tagged->len; i++) {
        const field *f = tagged->pdata[i];
        g_autoptr(GByteArray) content = g_byte_array_new();
        put_field(&inner, content, f);
        put_uvarint(bytes, (guint64)f->tag);
        put_uvarint(bytes, content->len);
        put_bytes(bytes, content);
    }
}

/* Encodes the fields from number `first` on, the tagged fields, and the part that follows. */
static void
put_fields(const encoder *e, GByteArray *bytes, const GPtrArray *fields, unsigned first)
{
    for (unsigned i = first; i < fields->len && e->sample->field_count++ < MAX_EXPANDED_FIELDS; i++) {
        const field *f = fields->pdata[i];
        if (!versions_has(field_plain(f), e->version))
            continue;
        if (!is_size(e->message, f) && !is_checksum(e->message, f)) {
            put_field(e, bytes, f);
            continue;
        }

        g_autoptr(GByteArray) rest = g_byte_array_new();
        guint32 polynomial = has_role(f, "message_crc") ? CRC32_POLYNOMIAL : CRC32C_POLYNOMIAL;
        put_fields(e, rest, fields, i + 1);
        put_integer(bytes, f, is_size(e->message, f) ? rest->len : checksum(rest, polynomial));
        put_bytes(bytes, rest);
        return;
    }
    if (versions_has(e->message->flexible, e->version))
        put_tagged_fields(e, bytes, fields);
    if (e->next)
        put_fields(e->next, bytes, e->next->message->fields, 0);
}

/* Whole samples */

/* The overlay's own header if it reads that version, or else ours. */
static const message *
header_before(const model *m, const overlay *over, const message *body, int version)
{
    const char *legacy_name = body->kind == MESSAGE_REQUEST ? "LegacyRequestHeader" : "LegacyResponseHeader";
    const char *name = legacy_name + strlen("Legacy");

    if (is_legacy(body))
        return sample_find(m, "legacy", legacy_name);
    for (unsigned i = 0; body->overlay_file && i < over->layers->len; i++) {
        const layer *one = &g_array_index(over->layers, layer, i);
        if (g_str_equal(one->message->name, name) && versions_has(one->message->valid, version) && one->reads[version])
            return one->message;
    }
    return sample_find(m, "rpc", name);
}

static bool
put_message(sample *s, const overlay *over, GByteArray *bytes)
{
    const encoder body = { .sample = s, .message = s->body, .version = s->version };
    encoder header = { .sample = s, .version = message_header(s->body, s->version), .next = &body };
    g_autoptr(GByteArray) content = g_byte_array_new();

    header.message = header_before(s->model, over, s->body, header.version);
    if (!header.message)
        return false;
    put_fields(&header, content, header.message->fields, 0);
    if (!is_legacy(s->body)) /* there, the size is a field of the header */
        put_number(bytes, 4, content->len);
    put_bytes(bytes, content);
    return true;
}

static void
put_structure(sample *s, GByteArray *bytes)
{
    const message *m = s->body;
    const encoder record = { .sample = s,
                             .message = sample_find(s->model, "records", "BatchRecord"),
                             .version = s->version };
    bool has_record = record.message && has_field_with_role(m, "batch_records_count");
    framing kind = framing_of(m);

    if (kind == FRAMING_TYPE || kind == FRAMING_VERSION)
        put_number(bytes, 2, kind == FRAMING_TYPE ? m->api_key : s->version);
    if (kind == FRAMING_METADATA) {
        put_uvarint(bytes, 1);
        put_uvarint(bytes, (guint64)m->api_key);
        put_uvarint(bytes, (guint64)s->version);
    }
    put_fields(&(encoder){ .sample = s, .message = m, .version = s->version, .next = has_record ? &record : NULL },
               bytes, m->fields, 0);
}

char *
sample_hex(const model *m, const overlay *over, const message *body, int version, bool has_tags)
{
    sample s = { .model = m, .body = body, .version = version, .has_tags = has_tags };
    g_autoptr(GByteArray) bytes = g_byte_array_new();

    if (!message_has_header(body))
        put_structure(&s, bytes);
    else if (!put_message(&s, over, bytes))
        return NULL;
    if (s.field_count > MAX_EXPANDED_FIELDS)
        return NULL;

    GString *hex = g_string_new(NULL);
    for (unsigned i = 0; i < bytes->len; i++)
        g_string_append_printf(hex, "%02x", bytes->data[i]);
    return g_string_free(hex, false);
}
