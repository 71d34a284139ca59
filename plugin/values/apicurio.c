/* apicurio.c
 * Apicurio Registry's own API, versions 2 and 3
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "apicurio.h"

#include <string.h>

#include "bindings.h"
#include "schema_kind.h"

/*
 * A version of an artifact has three names: a global ID, a content ID, and its coordinates (group, artifact, version).
 * Clients get its metadata, its text and its references in separate calls and by any of these names. For example, a
 * producer looks up the latest version, downloads it by its global ID, and writes the content ID into its records.
 */

/* The names of a version, each -1 or NULL if it is not known. */
typedef struct {
    int64_t global_id;
    int64_t content_id;
    const char *artifact;
    const char *coordinates; /* KAFKA_KEY_ARTIFACT */
} version_names;

/* What the registry has said under one name. */
typedef struct {
    kafka_schema *schema; /* NULL: not seen yet */
    version_names names;
    bool awaits_text; /* `names` are from metadata whose schema the client is about to download */
} version_record;

static version_record *
record_of(const kafka_registry_call *call, const char *key)
{
    const char *full_key = wmem_strdup_printf(call->from.scratch, "apicurio %s\n%s", call->from.registry, key);

    return (version_record *)kafka_schemas_record(call->from.source, full_key, sizeof(version_record));
}

static const char *
global_key(const kafka_registry_call *call, int64_t id)
{
    return wmem_strdup_printf(call->from.scratch, KAFKA_KEY_ID, id);
}

static const char *
content_key(const kafka_registry_call *call, int64_t id)
{
    return wmem_strdup_printf(call->from.scratch, KAFKA_KEY_CONTENT, id);
}

static const char *
hash_key(const kafka_registry_call *call)
{
    return wmem_strdup_printf(call->from.scratch, KAFKA_KEY_HASH, call->names[0]);
}

static const char *
artifact_key(const kafka_registry_call *call, const char *group, const char *artifact, const char *version)
{
    return wmem_strdup_printf(call->from.scratch, KAFKA_KEY_ARTIFACT, group ? group : "default",
                              artifact ? artifact : "", version ? version : "");
}

static const char *
coordinates_in_path(const kafka_registry_call *call)
{
    return artifact_key(call, call->names[0], call->names[1], call->names[2]);
}

/* A string member that API versions 3 and 2 name differently. */
static const char *
either(kafka_json *object, const char *name, const char *old_name)
{
    const char *text = kafka_json_string(object, name);

    return text ? text : kafka_json_string(object, old_name);
}

/* The names in metadata or in a reference. */
static version_names
names_in(const kafka_registry_call *call, kafka_json *object)
{
    const char *artifact = either(object, "artifactId", "id");

    return (version_names){
        kafka_json_integer(object, "globalId"),
        kafka_json_integer(object, "contentId"),
        artifact,
        artifact_key(call, kafka_json_string(object, "groupId"), artifact, kafka_json_string(object, "version")),
    };
}

/* By default, the serializers of version 3 write content IDs, and earlier ones global IDs. */
static void
bind_names(const kafka_registry_call *call, kafka_schema *schema, const version_names *names)
{
    kafka_provenance from = call->from;

    from.subject = names->artifact;
    from.is_unusual = g_str_has_suffix(from.registry, "/v3");
    kafka_bind_schema_id(schema, &from, names->global_id);
    from.is_unusual = !from.is_unusual;
    if (names->content_id >= 0)
        kafka_bind_schema(schema, &from, content_key(call, names->content_id));
    if (names->coordinates)
        kafka_schema_set_local_key(schema, names->coordinates);
}

static void
set_references(const kafka_registry_call *call, kafka_schema *schema, kafka_json *references)
{
    unsigned count = MIN(kafka_json_length(references), KAFKA_MAX_REFERENCES);
    const char **keys = wmem_alloc_array(call->from.scratch, const char *, count + 1);

    for (unsigned i = 0; i < count; i++)
        keys[i] = names_in(call, kafka_json_element(references, i)).coordinates;
    kafka_schema_set_references(schema, keys, count);
}

/* Versions with the same text can have different references, which arrive later; so each key has its own schema. */
static kafka_schema *
add_text(const kafka_registry_call *call, const char *key, const char *type, const char *text)
{
    kafka_schema_kind kind = kafka_schema_kind_of(call->from.source, type, text, KAFKA_SCHEMA_AVRO);
    kafka_schema *schema = kafka_schema_add(&call->from, kind, text, key);
    version_record *record = record_of(call, key);

    if (record) {
        record->schema = schema;
        if (record->awaits_text)
            bind_names(call, schema, &record->names);
    }
    return schema;
}

/* --------------------------------------------------------------------------------------------------------- metadata */

/* The schema is the request itself, or is in it as content, content.content or firstVersion.content.content. */
static kafka_schema *
add_request(const kafka_registry_call *call, const char *key, const char *type)
{
    kafka_json *holder = call->request_json;

    if (kafka_json_member(holder, "firstVersion"))
        holder = kafka_json_member(holder, "firstVersion");
    if (kafka_json_is_object(kafka_json_member(holder, "content")))
        holder = kafka_json_member(holder, "content");

    const char *content = kafka_json_string(holder, "content");
    kafka_schema *schema = add_text(call, key, type, content ? content : call->request);
    set_references(call, schema, kafka_json_array(holder, "references"));
    return schema;
}

/* Links the names of a version to `schema`, or if that is NULL, to the text that is downloaded by one of them. */
static void
link_names(const kafka_registry_call *call, kafka_schema *schema, version_names names)
{
    const char *keys[] = { global_key(call, names.global_id), content_key(call, names.content_id), names.coordinates };

    names.artifact = kafka_schemas_intern(call->from.source, names.artifact);
    names.coordinates = kafka_schemas_intern(call->from.source, names.coordinates);
    for (unsigned i = 0; i < array_length(keys); i++) {
        version_record *record = record_of(call, keys[i]);
        if (!record)
            continue;
        record->names = names;
        record->awaits_text = !call->request;
        schema = schema ? schema : record->schema;
    }
    bind_names(call, schema, &names);
}

/* The metadata is the response itself, its member "version", or each element of "versions". */
static void
learn_metadata(kafka_registry_call *call)
{
    kafka_json *list = kafka_json_array(call->response_json, "versions");
    kafka_json *created = kafka_json_member(call->response_json, "version");
    kafka_json *single = kafka_json_is_object(created) ? created : call->response_json;
    kafka_schema *schema = NULL;
    bool has_text = call->request;

    for (unsigned i = 0; i < (list ? kafka_json_length(list) : 1); i++) {
        kafka_json *metadata = list ? kafka_json_element(list, i) : single;
        version_names names = names_in(call, metadata);
        if (names.global_id < 0)
            continue;
        if (has_text)
            schema = add_request(call, global_key(call, names.global_id), either(metadata, "artifactType", "type"));
        has_text = false;
        link_names(call, schema, names);
    }
}

/* ------------------------------------------------------------------------------------------------------------ texts */

static void
learn_global_id(kafka_registry_call *call)
{
    version_names names = { .global_id = kafka_read_id(call->names[0]), .content_id = -1 };

    if (names.global_id >= 0)
        bind_names(call, add_text(call, global_key(call, names.global_id), NULL, call->response), &names);
}

static void
learn_content_id(kafka_registry_call *call)
{
    version_names names = { .global_id = -1, .content_id = kafka_read_id(call->names[0]) };

    if (names.content_id >= 0)
        bind_names(call, add_text(call, content_key(call, names.content_id), NULL, call->response), &names);
}

static void
learn_hash(kafka_registry_call *call)
{
    kafka_schema_set_key(add_text(call, hash_key(call), NULL, call->response), "%s", hash_key(call));
}

/* At the path of a version, API version 3 returns the metadata, and version 2 the text. */
static void
learn_version(kafka_registry_call *call)
{
    const char *key = coordinates_in_path(call);

    if (kafka_json_integer(call->response_json, "globalId") >= 0)
        learn_metadata(call);
    else
        kafka_schema_set_local_key(add_text(call, key, NULL, call->response), key);
}

/* ------------------------------------------------------------------------------------------------------- references */

static void
learn_references(const kafka_registry_call *call, const char *key)
{
    const version_record *record = record_of(call, key);

    set_references(call, record ? record->schema : NULL, call->response_json);
}

static void
learn_global_id_references(kafka_registry_call *call)
{
    learn_references(call, global_key(call, kafka_read_id(call->names[0])));
}

static void
learn_content_id_references(kafka_registry_call *call)
{
    learn_references(call, content_key(call, kafka_read_id(call->names[0])));
}

static void
learn_hash_references(kafka_registry_call *call)
{
    learn_references(call, hash_key(call));
}

static void
learn_version_references(kafka_registry_call *call)
{
    learn_references(call, coordinates_in_path(call));
}

/* The calls of RegistryClientFacadeImpl.java and RegistryClientFacadeImpl_v2.java, which all serializers use. */
const kafka_registry_endpoint kafka_apicurio_endpoints[] = {
    { "ids/globalIds/*", learn_global_id, false },
    { "ids/globalIds/*/references", learn_global_id_references, false },
    { "ids/contentIds/*", learn_content_id, false },
    { "ids/contentIds/*/references", learn_content_id_references, false },
    { "ids/contentHashes/*", learn_hash, false },
    { "ids/contentHashes/*/references", learn_hash_references, false },
    { "groups/*/artifacts/*/versions/*", learn_version, false },
    { "groups/*/artifacts/*/versions/*/content", learn_version, false },
    { "groups/*/artifacts/*/versions/*/references", learn_version_references, false },
    { "artifacts/*/versions/*/meta", learn_metadata, false },
    { "artifacts/*/versions", learn_metadata, true },
    { "artifacts/*/meta", learn_metadata, true },
    { "artifacts/*", learn_metadata, true },
    { "artifacts", learn_metadata, true },
    { "search/versions", learn_metadata, true },
    { NULL, NULL, false },
};
