/* protobuf_links.c
 * Finds a Protobuf type by its name, in a schema or in those that it imports
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "protobuf_links.h"

#include <string.h>

#include "protobuf_builtins.h"
#include "protobuf_syntax.h"

#define MAX_SCHEMAS 100 /* that are searched for a name */

static const kafka_schema_content *
read_declarations(kafka_schema *schema)
{
    kafka_schema_content *content = &schema->content;

    if (!content->has_read_declarations && schema->kind == KAFKA_SCHEMA_PROTOBUF) {
        kafka_pool *pool = kafka_schema_pool(schema->source);
        kafka_pool part =
            kafka_pool_part(pool, 2 * strlen(schema->text)); /* a .proto file is terser than Avro's JSON */
        content->declarations = kafka_read_protobuf_declarations(&part, schema->text, schema, NULL);
        content->error_line = kafka_is_protobuf_descriptor(schema->text) ? 0 : kafka_find_syntax_error(schema->text);
        content->has_read_declarations = true;
        kafka_pool_give_back(pool, &part);
    }
    return content;
}

const kafka_declared_type *
kafka_find_declared_type(kafka_schema *schema, const char *name)
{
    wmem_map_t *declarations = read_declarations(schema)->declarations;

    return declarations ? wmem_map_lookup(declarations, name) : NULL;
}

unsigned
kafka_protobuf_error_line(kafka_schema *schema)
{
    return read_declarations(schema)->error_line;
}

kafka_schema *
kafka_effective_schema(kafka_schema *schema)
{
    for (unsigned i = 0; i < MAX_SCHEMAS && kafka_is_protobuf_wrapper(kafka_schema_messages(schema)); i++) {
        const char **keys = schema->references;
        kafka_schema *imported = keys && keys[0] && !keys[1] ? kafka_schema_find_for(schema, keys[0]) : NULL;
        if (!imported || imported->kind != KAFKA_SCHEMA_PROTOBUF)
            break;
        schema = imported;
    }
    return schema;
}

/* Lists a schema, which is NULL for a built-in type, and all that it imports directly or indirectly. */
static GPtrArray *
list_with_imports(kafka_schema *schema)
{
    GPtrArray *schemas = g_ptr_array_new();

    if (schema)
        g_ptr_array_add(schemas, schema);
    for (unsigned i = 0; i < schemas->len; i++) {
        const kafka_schema *user = schemas->pdata[i];
        for (const char **key = user->references; key && *key && schemas->len < MAX_SCHEMAS; key++) {
            kafka_schema *imported = kafka_schema_find_for(user, *key);
            if (imported && !g_ptr_array_find(schemas, imported, NULL))
                g_ptr_array_add(schemas, imported);
        }
    }
    return schemas;
}

static const kafka_declared_type *
find_among(const GPtrArray *schemas, const char *name)
{
    for (unsigned i = 0; i < schemas->len; i++) {
        const kafka_declared_type *type = kafka_find_declared_type(schemas->pdata[i], name);
        if (type)
            return type;
    }
    return kafka_find_builtin_type(name);
}

/* A name without a leading dot is looked up in the innermost scope first. */
static const kafka_declared_type *
resolve(const GPtrArray *schemas, const char *scope, const char *name)
{
    if (*name == '.')
        return find_among(schemas, name + 1);
    for (size_t length = strlen(scope); length > 0; length--) {
        if (scope[length] != '.' && scope[length] != '\0')
            continue;
        char *full_name = g_strdup_printf("%.*s.%s", (int)length, scope, name);
        const kafka_declared_type *type = find_among(schemas, full_name);
        g_free(full_name);
        if (type)
            return type;
    }
    return find_among(schemas, name);
}

const kafka_declared_type *
kafka_target_of(const kafka_declared_type *message, kafka_declared_field *field)
{
    if (field->type_name && field->generation != kafka_schemas_generation) {
        GPtrArray *schemas = list_with_imports(message->schema);
        field->target = resolve(schemas, message->name, field->type_name);
        field->generation = kafka_schemas_generation;
        g_ptr_array_unref(schemas);
    }
    return field->target;
}
