/* schema_kind.c
 * Whether a schema is Avro, Protobuf or JSON Schema
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "schema_kind.h"

#include <string.h>

kafka_schema_kind
kafka_schema_kind_of_json(kafka_json *root, kafka_schema_kind fallback)
{
    static const char *const avro_types[] = {
        "record", "error", "enum", "fixed", "map", "int", "long", "float", "double", "bytes", NULL,
    };
    static const char *const json_types[] = { "object", "integer", "number", NULL };
    static const char *const json_keywords[] = { "$schema", "$ref", "properties", "oneOf", "anyOf", "allOf", NULL };
    const char *type = kafka_json_string(root, "type");

    if (kafka_json_text(root) || kafka_json_is_array(root) || (type && g_strv_contains(avro_types, type)))
        return KAFKA_SCHEMA_AVRO;
    if (type && g_strv_contains(json_types, type))
        return KAFKA_SCHEMA_JSON;
    for (const char *const *keyword = json_keywords; *keyword; keyword++)
        if (kafka_json_member(root, *keyword))
            return KAFKA_SCHEMA_JSON;
    if (kafka_json_member(root, "logicalType"))
        return KAFKA_SCHEMA_AVRO;

    /* An array of types is a union in Avro and a tuple in JSON Schema; its first element tells them apart. */
    kafka_json *items = kafka_json_member(root, "items");
    if (kafka_json_is_array(items))
        items = kafka_json_element(items, 0);
    return items ? kafka_schema_kind_of_json(items, fallback) : fallback;
}

kafka_schema_kind
kafka_schema_kind_of(kafka_schema_source source, const char *type, const char *text, kafka_schema_kind fallback)
{
    if (g_strcmp0(type, "PROTOBUF") == 0)
        return KAFKA_SCHEMA_PROTOBUF;
    if (type)
        return strcmp(type, "JSON") == 0 ? KAFKA_SCHEMA_JSON : KAFKA_SCHEMA_AVRO;

    kafka_json *root = kafka_schemas_parse(source, text, strlen(text));
    bool is_json = root || strchr("{[\"", text[strspn(text, " \t\r\n")]);
    kafka_schema_kind kind = is_json ? kafka_schema_kind_of_json(root, fallback) : KAFKA_SCHEMA_PROTOBUF;
    kafka_json_free(root);
    return kind;
}
