/* confluent.c
 * The API of Confluent's Schema Registry and of compatible registries
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "confluent.h"

#include <string.h>

#include "bindings.h"
#include "schema_kind.h"

#define GUID_DIGITS        32
#define MAX_SUBJECT_LENGTH 1000

void (*kafka_on_registration)(const char *subject, const char *schema);

bool
kafka_set_schema_guid(kafka_schema *schema, const char *text)
{
    char digits[GUID_DIGITS + 1] = "";
    unsigned length = 0;

    for (; *text; text++) {
        if (g_ascii_isxdigit(*text) && length < GUID_DIGITS)
            digits[length++] = g_ascii_tolower(*text);
        else if (*text != '-')
            return false;
    }
    if (length == GUID_DIGITS)
        kafka_schema_set_key(schema, KAFKA_KEY_GUID, digits);
    return length == GUID_DIGITS;
}

void
kafka_set_subject(kafka_provenance *from, const char *subject)
{
    if (!subject || strlen(subject) > MAX_SUBJECT_LENGTH)
        return;
    if (g_str_has_prefix(subject, ":.")) {
        size_t length = strcspn(++subject, ":");
        from->context = length > 1 ? wmem_strndup(from->scratch, subject, length) : "";
        subject += length + (subject[length] == ':');
    }
    if (*subject)
        from->subject = subject;
}

static const char *
version_key(const kafka_provenance *from, int64_t version)
{
    return wmem_strdup_printf(from->scratch, KAFKA_KEY_VERSION, version, from->context,
                              from->subject ? from->subject : "");
}

/*
 * The GUID that the registry gives to a schema without metadata and rules: the MD5 of the text, and of the name,
 * subject and version of each reference.
 */
static char *
compute_guid(const char *text, kafka_json *references)
{
    GChecksum *md5 = g_checksum_new(G_CHECKSUM_MD5);

    g_checksum_update(md5, (const guchar *)text, -1);
    for (unsigned i = 0; i < kafka_json_length(references); i++) {
        kafka_json *reference = kafka_json_element(references, i);
        const char *name = kafka_json_string(reference, "name"), *subject = kafka_json_string(reference, "subject");
        uint32_t version = (uint32_t)kafka_json_integer(reference, "version");
        version = GUINT32_TO_BE(version);
        g_checksum_update(md5, (const guchar *)(name ? name : ""), -1);
        g_checksum_update(md5, (const guchar *)(subject ? subject : ""), -1);
        g_checksum_update(md5, (const guchar *)&version, sizeof version);
    }
    char *guid = g_strdup(g_checksum_get_string(md5));
    g_checksum_free(md5);
    return guid;
}

const char *
kafka_stem_of_entry(wmem_allocator_t *scratch, kafka_json *entry)
{
    int64_t id = kafka_json_integer(entry, "id"), content_id = kafka_json_integer(entry, "contentId");

    if (id >= 0)
        return wmem_strdup_printf(scratch, "%" PRId64, id);
    return content_id >= 0 ? wmem_strdup_printf(scratch, KAFKA_CONTENT_PREFIX "%" PRId64, content_id) : NULL;
}

/* In the folder's index, a reference has its target's ID, because a subject and version can be used a second time. */
static const char *
reference_key(const kafka_provenance *from, kafka_json *reference)
{
    kafka_provenance target = { .scratch = from->scratch, .context = from->context };
    const char *stem = from->source == KAFKA_SCHEMAS_OF_FOLDER ? kafka_stem_of_entry(from->scratch, reference) : NULL;

    kafka_set_subject(&target, kafka_json_string(reference, "subject"));
    if (stem)
        return wmem_strdup_printf(from->scratch, KAFKA_KEY_FILE, target.context, stem);
    return version_key(&target, kafka_json_integer(reference, "version"));
}

kafka_schema *
kafka_add_confluent_schema(const kafka_provenance *from, kafka_schema_kind kind, const char *text, kafka_json *entry)
{
    kafka_json *references = kafka_json_array(entry, "references");
    unsigned count = MIN(kafka_json_length(references), KAFKA_MAX_REFERENCES);
    const char **keys = wmem_alloc_array(from->scratch, const char *, count + 1);
    char *guid = compute_guid(text, references);
    GString *variant = g_string_new(guid);

    for (unsigned i = 0; i < count; i++) {
        keys[i] = reference_key(from, kafka_json_element(references, i));
        g_string_append_printf(variant, "\n%s", keys[i]);
    }
    char *digest = count > 0 ? g_compute_checksum_for_string(G_CHECKSUM_MD5, variant->str, -1) : NULL;
    kafka_schema *schema = kafka_schema_add(from, kind, text, digest ? digest : guid);
    kafka_set_schema_guid(schema, guid);
    kafka_schema_set_references(schema, keys, count);
    g_free(digest);
    g_string_free(variant, TRUE);
    g_free(guid);
    return schema;
}

void
kafka_name_confluent_schema(kafka_schema *schema, const kafka_provenance *from, kafka_json *entry)
{
    kafka_provenance own = *from;
    int64_t id = kafka_json_integer(entry, "id"), version = kafka_json_integer(entry, "version");
    const char *guid = kafka_json_string(entry, "guid");

    kafka_set_subject(&own, kafka_json_string(entry, "subject"));
    if (id > 0)
        kafka_bind_schema_id(schema, &own, id);
    if (guid)
        kafka_set_schema_guid(schema, guid);
    if (own.subject && version > 0)
        kafka_schema_set_local_key(schema, version_key(&own, version));
}

static kafka_schema *
add_entry(const kafka_provenance *from, kafka_json *entry)
{
    const char *text = kafka_json_string(entry, "schema"), *type = kafka_json_string(entry, "schemaType");

    if (!text)
        return NULL;
    kafka_schema_kind kind = kafka_schema_kind_of(from->source, type ? type : "AVRO", text, KAFKA_SCHEMA_AVRO);
    return kafka_add_confluent_schema(from, kind, text, entry);
}

kafka_schema *
kafka_learn_confluent_entry(kafka_provenance *from, kafka_json *entry)
{
    kafka_set_subject(from, kafka_json_string(entry, "subject"));
    kafka_schema *schema = add_entry(from, entry);
    kafka_name_confluent_schema(schema, from, entry);
    return schema;
}

/* -------------------------------------------------------------------------------------------------------- endpoints */

static void
learn_list(kafka_registry_call *call)
{
    for (unsigned i = 0; i < kafka_json_length(call->response_json); i++) {
        kafka_json *entry = kafka_json_element(call->response_json, i);
        kafka_provenance from = call->from;
        if (kafka_json_string(entry, "subject") && kafka_json_integer(entry, "version") > 0)
            kafka_learn_confluent_entry(&from, entry);
    }
}

/* The response can name another subject of the schema than the query does. */
static void
learn_id(kafka_registry_call *call)
{
    kafka_provenance answered = call->from;
    kafka_schema *schema = kafka_learn_confluent_entry(&answered, call->response_json);

    call->from.context = answered.context;
    kafka_bind_schema_id(schema, &answered, kafka_read_id(call->names[0]));
    kafka_bind_schema_id(schema, &call->from, kafka_read_id(call->names[0]));
}

/* The response lists the subjects of an ID, as strings or as entries. */
static void
learn_subjects_of_id(kafka_registry_call *call)
{
    int64_t id = kafka_read_id(call->names[0]);
    const char *key = wmem_strdup_printf(call->from.scratch, KAFKA_KEY_ID, id);

    for (unsigned i = 0; i < kafka_json_length(call->response_json); i++) {
        kafka_json *entry = kafka_json_element(call->response_json, i);
        kafka_provenance from = call->from;
        kafka_set_subject(&from,
                          kafka_json_is_object(entry) ? kafka_json_string(entry, "subject") : kafka_json_text(entry));
        kafka_schema *schema = kafka_bound_schema(&from, key);
        kafka_bind_schema_id(schema, &from, id);
        kafka_name_confluent_schema(schema, &from, entry);
    }
}

static void
learn_guid(kafka_registry_call *call)
{
    kafka_set_schema_guid(kafka_learn_confluent_entry(&call->from, call->response_json), call->names[0]);
}

/* When a schema is registered, its text may be only in the request, and its ID is only in the response. */
static void
learn_version(kafka_registry_call *call)
{
    kafka_set_subject(&call->from, call->names[0]);
    if (!kafka_learn_confluent_entry(&call->from, call->response_json))
        kafka_name_confluent_schema(add_entry(&call->from, call->request_json), &call->from, call->response_json);
}

static void
learn_registration(kafka_registry_call *call)
{
    const char *schema = kafka_json_string(call->request_json, "schema");

    learn_version(call);
    if (kafka_on_registration && schema && kafka_json_integer(call->response_json, "id") > 0)
        kafka_on_registration(call->names[0], schema);
}

static kafka_schema *
add_text(const kafka_registry_call *call)
{
    kafka_schema_kind kind = kafka_schema_kind_of(call->from.source, NULL, call->response, KAFKA_SCHEMA_AVRO);

    return kafka_add_confluent_schema(&call->from, kind, call->response, NULL);
}

static void
learn_text_of_id(kafka_registry_call *call)
{
    kafka_bind_schema_id(add_text(call), &call->from, kafka_read_id(call->names[0]));
}

static void
learn_text_of_version(kafka_registry_call *call)
{
    kafka_set_subject(&call->from, call->names[0]);
    kafka_schema_set_local_key(add_text(call), version_key(&call->from, kafka_read_id(call->names[1])));
}

/* The calls of RestService.java in Confluent's client that return a schema, or the subjects of one. */
const kafka_registry_endpoint kafka_confluent_endpoints[] = {
    { "schemas/ids/*", learn_id, false },
    { "schemas/ids/*/schema", learn_text_of_id, false },
    { "schemas/ids/*/subjects", learn_subjects_of_id, false },
    { "schemas/ids/*/versions", learn_subjects_of_id, false },
    { "schemas/guids/*", learn_guid, false },
    { "subjects/*/metadata", learn_version, false },
    { "subjects/*/versions", learn_registration, true },
    { "subjects/*/versions/*", learn_version, false },
    { "subjects/*/versions/*/schema", learn_text_of_version, false },
    { "subjects/*/versions/*/tags", learn_version, false },
    { "subjects/*", learn_version, false },
    { "schemas", learn_list, false },
    { NULL, NULL, false },
};
