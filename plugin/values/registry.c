/* registry.c
 * Learns schemas from what a registry says and keeps
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "registry.h"

#include <inttypes.h>
#include <string.h>

#include "schemas.h"

#define GUID_TEXT 36 /* with hyphens */

/* A request and its answer. */
typedef struct {
    const char *name;                   /* the last one in the path, which the pattern has as * */
    const char *request;                /* bodies, in UTF-8; NULL: none */
    const char *answer;
    const char *origin;
} exchange;

/* -------------------------------------------------------------------------------------------------- Confluent's API */

/* An object that has the schema, from an answer, a request or a record; the other members are there or not. */
static kafka_schema *
learn_entry(kafka_json *entry, const char *origin)
{
    const char *text = kafka_json_string(entry, "schema");

    return text ? kafka_schema_add(KAFKA_SCHEMAS_OF_CAPTURE,
                                   kafka_schema_kind_of(kafka_json_string(entry, "schemaType")), text,
                                   kafka_json_array(entry, "references"), origin)
                : NULL;
}

/* The names of a schema in an object, which may be another one than that with the schema. */
static void
learn_names(kafka_schema *schema, kafka_json *entry, const char *subject)
{
    int64_t id = kafka_json_integer(entry, "id"), version = kafka_json_integer(entry, "version");
    const char *guid = kafka_json_string(entry, "guid");
    char digits[33];

    if (id > 0)
        kafka_schema_set_id(schema, id);
    if (guid && strlen(guid) == GUID_TEXT && kafka_read_guid(guid, digits))
        kafka_schema_set_key(schema, KAFKA_KEY_GUID, digits);
    if (kafka_json_string(entry, "subject"))
        subject = kafka_json_string(entry, "subject");
    if (subject && version > 0)
        kafka_schema_set_key(schema, KAFKA_KEY_VERSION, version, subject);
}

/* GET /schemas/ids/ID */
static void
learn_id(const exchange *e, kafka_json *answer)
{
    kafka_schema *schema = learn_entry(answer, e->origin);

    learn_names(schema, answer, NULL);
    kafka_schema_set_id(schema, g_ascii_strtoll(e->name, NULL, 10));
}

/* POST /subjects/SUBJECT, GET /subjects/SUBJECT/versions/VERSION: the answer has all of it. */
static void
learn_version(const exchange *e, kafka_json *answer)
{
    learn_names(learn_entry(answer, e->origin), answer, NULL);
}

/* POST /subjects/SUBJECT/versions: the schema can be only in the request, its ID only in the answer. */
static void
learn_new_version(const exchange *e, kafka_json *answer)
{
    kafka_json *root = e->request ? kafka_schemas_parse(KAFKA_SCHEMAS_OF_CAPTURE, e->request, strlen(e->request)) : NULL;
    kafka_schema *schema = learn_entry(answer, e->origin);

    if (!schema)
        schema = learn_entry(root, e->origin);
    learn_names(schema, answer, e->name);
    kafka_json_free(root);
}

/* GET /schemas: an array of all. */
static void
learn_list(const exchange *e, kafka_json *entries)
{
    for (unsigned i = 0; i < kafka_json_length(entries); i++) {
        kafka_json *entry = kafka_json_element(entries, i);
        if (kafka_json_string(entry, "subject") && kafka_json_integer(entry, "version") > 0)
            learn_names(learn_entry(entry, e->origin), entry, NULL);
    }
}

/* --------------------------------------------------------------------------------------------------- Apicurio's API */

/* Where nobody says what kind of schema it is. */
static kafka_schema_kind
guess_kind(const char *text)
{
    kafka_json *root = kafka_schemas_parse(KAFKA_SCHEMAS_OF_CAPTURE, text, strlen(text));
    kafka_json *object = root;
    kafka_schema_kind kind = !root ? KAFKA_SCHEMA_PROTOBUF : KAFKA_SCHEMA_AVRO;

    if (object && (kafka_json_member(object, "$schema") || kafka_json_member(object, "properties")))
        kind = KAFKA_SCHEMA_JSON;
    kafka_json_free(root);
    return kind;
}

/* POST /artifacts: the answer has the names; the schema is the request, or in it where it refers to others. */
static void
learn_artifact(const exchange *e, kafka_json *answer)
{
    kafka_json *root = e->request ? kafka_schemas_parse(KAFKA_SCHEMAS_OF_CAPTURE, e->request, strlen(e->request)) : NULL;
    const char *content = kafka_json_string(root, "content");
    int64_t global_id = kafka_json_integer(answer, "globalId"), content_id = kafka_json_integer(answer, "contentId");

    if (e->request && global_id >= 0) {
        kafka_schema *schema =
            kafka_schema_add(KAFKA_SCHEMAS_OF_CAPTURE, kafka_schema_kind_of(kafka_json_string(answer, "type")),
                             content ? content : e->request, NULL, e->origin);
        kafka_schema_set_id(schema, global_id);
        if (content_id >= 0)
            kafka_schema_set_key(schema, KAFKA_KEY_CONTENT, content_id);
    }
    kafka_json_free(root);
}

/* GET /ids/globalIds/ID, and Confluent's GET /schemas/ids/ID/schema: the answer is the schema. */
static void
learn_text(const exchange *e)
{
    kafka_schema_set_id(kafka_schema_add(KAFKA_SCHEMAS_OF_CAPTURE, guess_kind(e->answer), e->answer, NULL, e->origin),
                        g_ascii_strtoll(e->name, NULL, 10));
}

static void
learn_content(const exchange *e)
{
    kafka_schema_set_key(kafka_schema_add(KAFKA_SCHEMAS_OF_CAPTURE, guess_kind(e->answer), e->answer, NULL, e->origin),
                         KAFKA_KEY_CONTENT, g_ascii_strtoll(e->name, NULL, 10));
}

/* ------------------------------------------------------------------------------------------------------------ calls */

/*
 * What registries are asked for, as the end of a path, in which * is any name. Other services have JSON with schemas,
 * too. One of the functions is set: for an answer that is an object, an array, or the schema itself.
 */
typedef struct {
    const char *path;
    void (*object)(const exchange *e, kafka_json *answer);
    void (*array)(const exchange *e, kafka_json *answer);
    void (*text)(const exchange *e);
    bool needs_request;
} registry_call;

static const registry_call calls[] = {
    { .path = "/schemas", .array = learn_list },
    { .path = "/schemas/ids/*", .object = learn_id },
    { .path = "/schemas/ids/*/schema", .text = learn_text },
    { .path = "/subjects/*", .object = learn_version },
    { .path = "/subjects/*/versions", .object = learn_new_version, .needs_request = true },
    { .path = "/subjects/*/versions/*", .object = learn_version },
    { .path = "/artifacts", .object = learn_artifact, .needs_request = true },
    { .path = "/artifacts/*", .object = learn_artifact, .needs_request = true },
    { .path = "/artifacts/*/versions", .object = learn_artifact, .needs_request = true },
    { .path = "/ids/globalIds/*", .text = learn_text },
    { .path = "/ids/contentIds/*", .text = learn_content },
};

/* Does the path end like the pattern? `name` gets the last name that * stands for; to be freed. */
static bool
ends_like(char **path, const char *pattern, char **name)
{
    char **wanted = g_strsplit(pattern + 1, "/", -1);
    unsigned length = g_strv_length(path), count = g_strv_length(wanted), i = 0;
    const char *found = "";

    for (; i < count && count < length; i++) {
        const char *part = path[length - count + i];
        if (strcmp(wanted[i], "*") == 0)
            found = part;
        else if (strcmp(wanted[i], part) != 0)
            break;
    }
    g_strfreev(wanted);
    if (i < count)
        return false;
    *name = g_uri_unescape_string(found, NULL);
    return *name;
}

static const registry_call *
find_call(const char *uri, char **name)
{
    char *path = g_strndup(uri, strcspn(uri, "?#")), **parts = g_strsplit(path, "/", -1);
    const registry_call *call = NULL;

    for (unsigned i = 0; i < array_length(calls) && !call; i++)
        if (ends_like(parts, calls[i].path, name))
            call = &calls[i];
    g_strfreev(parts);
    g_free(path);
    return call;
}

bool
kafka_is_registry_uri(const char *uri, bool *needs_request)
{
    char *name = NULL;
    const registry_call *call = find_call(uri, &name);

    g_free(name);
    *needs_request = call && call->needs_request;
    return call;
}

void
kafka_learn_answer(const char *uri, const char *request, const char *answer, const char *origin)
{
    char *name = NULL;
    const registry_call *call = find_call(uri, &name);
    exchange e = { name, request, answer, origin };
    kafka_json *root = call && !call->text ? kafka_schemas_parse(KAFKA_SCHEMAS_OF_CAPTURE, answer, strlen(answer)) : NULL;

    if (call && call->text)
        call->text(&e);
    if (root && call->object && kafka_json_is_object(root))
        call->object(&e, root);
    if (root && call->array && kafka_json_is_array(root))
        call->array(&e, root);
    kafka_json_free(root);
    g_free(name);
}

void
kafka_learn_schema_record(const kafka_reader *r, const kafka_value *value)
{
    if (value->length <= 0 || (uint32_t)value->length > KAFKA_LONGEST_SCHEMA)
        return;

    const char *text = (const char *)tvb_get_ptr(r->tvb, (int)value->offset, value->length);
    if (!g_strstr_len(text, value->length, "\"schema\""))     /* a setting, or that something was deleted */
        return;

    kafka_json *root = kafka_schemas_parse(KAFKA_SCHEMAS_OF_CAPTURE, text, (size_t)value->length);
    kafka_json *entry = root;
    char *origin = wmem_strdup_printf(r->pinfo->pool, "frame %u", r->pinfo->num);
    learn_names(learn_entry(entry, origin), entry, NULL);
    kafka_json_free(root);
}
