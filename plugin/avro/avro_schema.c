/* avro_schema.c
 * Compiles Avro's schemas
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "avro_schema.h"

#include <stdio.h>
#include <string.h>

#define LONGEST_NAME 500 /* bytes of a full name, with the NUL */
#define NO_ROOM      "Too many schemas, or this one has too much in it"

/* A schema that is being compiled. */
typedef struct {
    kafka_pool *pool;
    kafka_avro_schema schema;
    kafka_avro_link **end;              /* of the list of links */
} compiler;

static const kafka_avro_type primitives[KAFKA_AVRO_PRIMITIVES] = {
    [KAFKA_AVRO_NULL] = { .kind = KAFKA_AVRO_NULL, .name = "null" },
    [KAFKA_AVRO_BOOLEAN] = { .kind = KAFKA_AVRO_BOOLEAN, .name = "boolean" },
    [KAFKA_AVRO_INT] = { .kind = KAFKA_AVRO_INT, .name = "int" },
    [KAFKA_AVRO_LONG] = { .kind = KAFKA_AVRO_LONG, .name = "long" },
    [KAFKA_AVRO_FLOAT] = { .kind = KAFKA_AVRO_FLOAT, .name = "float" },
    [KAFKA_AVRO_DOUBLE] = { .kind = KAFKA_AVRO_DOUBLE, .name = "double" },
    [KAFKA_AVRO_BYTES] = { .kind = KAFKA_AVRO_BYTES, .name = "bytes" },
    [KAFKA_AVRO_STRING] = { .kind = KAFKA_AVRO_STRING, .name = "string" },
};

static const kafka_avro_type *compile(compiler *c, kafka_json *node, const char *space);

/* Only the first problem counts. */
static const kafka_avro_type *
fail(compiler *c, const char *format, const char *name)
{
    if (c->schema.problem)
        return NULL;

    char *part = kafka_json_line(NULL, name, 100), *text = g_strdup_printf(format, part);
    c->schema.problem = kafka_pool_text(c->pool, text, strlen(text));
    if (!c->schema.problem)
        c->schema.problem = NO_ROOM;
    wmem_free(NULL, part);
    g_free(text);
    return NULL;
}

/* Avro allows letters, digits and underscores in names; some write others, too. Here they have to fit into lines. */
static bool
is_name(const char *name)
{
    size_t length = name ? strlen(name) : 0;

    for (size_t i = 0; i < length; i++)
        if (g_ascii_iscntrl(name[i]) || name[i] == '"' || name[i] == '\\')
            return false;
    return length > 0 && length < LONGEST_NAME;
}

/* Memory for an array of the schema; NULL, which is a problem of the schema, if there is no room. */
static void *
take(compiler *c, size_t count, size_t size)
{
    void *memory = kafka_pool_take(c->pool, count * size);

    if (!memory)
        fail(c, NO_ROOM "%s", "");
    return memory;
}

static const char *
copy_name(compiler *c, const char *name)
{
    const char *copy = kafka_pool_text(c->pool, name, strlen(name));

    if (!copy)
        fail(c, NO_ROOM "%s", "");
    return copy;
}

static kafka_avro_type *
new_type(compiler *c, kafka_avro_kind kind, const char *name)
{
    kafka_avro_type *type = name ? (kafka_avro_type *)take(c, 1, sizeof *type) : NULL;

    if (type) {
        type->kind = kind;
        type->name = name;
    }
    return type;
}

/* ---------------------------------------------------------------------------------------------------- logical types */

typedef struct {
    const char *name;
    kafka_avro_logical logical;
    unsigned kinds;                     /* bits: the kinds that can have it */
    unsigned digits;
    uint32_t size;                      /* that a fixed has to have; 0: any */
} logical_type;

#define KIND(name) (1u << KAFKA_AVRO_##name)

static const logical_type logical_types[] = {
    { "decimal", KAFKA_AVRO_DECIMAL, KIND(BYTES) | KIND(FIXED), 0, 0 },
    { "uuid", KAFKA_AVRO_UUID, KIND(STRING) | KIND(FIXED), 0, 16 },
    { "date", KAFKA_AVRO_DATE, KIND(INT), 0, 0 },
    { "time-millis", KAFKA_AVRO_TIME, KIND(INT), 3, 0 },
    { "time-micros", KAFKA_AVRO_TIME, KIND(LONG), 6, 0 },
    { "timestamp-millis", KAFKA_AVRO_TIMESTAMP, KIND(LONG), 3, 0 },
    { "timestamp-micros", KAFKA_AVRO_TIMESTAMP, KIND(LONG), 6, 0 },
    { "timestamp-nanos", KAFKA_AVRO_TIMESTAMP, KIND(LONG), 9, 0 },
    { "local-timestamp-millis", KAFKA_AVRO_LOCAL_TIMESTAMP, KIND(LONG), 3, 0 },
    { "local-timestamp-micros", KAFKA_AVRO_LOCAL_TIMESTAMP, KIND(LONG), 6, 0 },
    { "local-timestamp-nanos", KAFKA_AVRO_LOCAL_TIMESTAMP, KIND(LONG), 9, 0 },
    { "duration", KAFKA_AVRO_DURATION, KIND(FIXED), 0, 12 },
};

static void
add_logical(kafka_avro_type *type, kafka_json *schema)
{
    const char *name = kafka_json_string(schema, "logicalType");
    const logical_type *found = NULL;

    for (unsigned i = 0; name && i < array_length(logical_types); i++)
        if (strcmp(logical_types[i].name, name) == 0)
            found = &logical_types[i];
    if (!found || !(found->kinds & 1u << type->kind) ||
        (type->kind == KAFKA_AVRO_FIXED && found->size > 0 && found->size != type->size))
        return;

    type->digits = found->digits;
    if (found->logical == KAFKA_AVRO_DECIMAL) {
        int64_t precision = kafka_json_integer(schema, "precision");
        int64_t scale = kafka_json_member(schema, "scale") ? kafka_json_integer(schema, "scale") : 0;
        if (precision < 1 || scale < 0 || scale > precision || scale > KAFKA_AVRO_MOST_DIGITS)
            return;
        type->digits = (unsigned)scale;
    }
    type->logical = found->logical;
}

/* ------------------------------------------------------------------------------------------------------ named types */

/* A full name; false if it is too long. */
static bool
join_name(char *full_name, const char *space, const char *name)
{
    int length = snprintf(full_name, LONGEST_NAME, "%s%s%s", space, *space ? "." : "", name);

    return length < LONGEST_NAME;
}

const kafka_avro_type *
kafka_avro_find_type(const kafka_avro_schema *schema, const char *full_name, const char *name)
{
    const kafka_avro_type *type =
        schema->names ? (const kafka_avro_type *)wmem_map_lookup(schema->names, full_name) : NULL;

    return type || !schema->names ? type : (const kafka_avro_type *)wmem_map_lookup(schema->names, name);
}

/* A type that another schema has to define, or this one further on. */
static const kafka_avro_type *
add_link(compiler *c, const char *full_name, const char *name)
{
    kafka_avro_link *link = (kafka_avro_link *)take(c, 1, sizeof *link);

    if (!link)
        return NULL;
    link->full_name = copy_name(c, full_name);
    link->name = link->full_name ? link->full_name + strlen(full_name) - strlen(name) : NULL;
    link->type = new_type(c, KAFKA_AVRO_LINK, link->name);
    if (!link->type)
        return NULL;
    *c->end = link;
    c->end = &link->next;
    return link->type;
}

/* A name: of a primitive type, of a type in this schema, or of one in another schema. */
static const kafka_avro_type *
type_of_name(compiler *c, const char *name, const char *space)
{
    char full_name[LONGEST_NAME];

    for (unsigned i = 0; i < KAFKA_AVRO_PRIMITIVES; i++)
        if (strcmp(primitives[i].name, name) == 0)
            return &primitives[i];
    if (!join_name(full_name, strchr(name, '.') ? "" : space, name))
        return fail(c, "No valid name for a type: %s", name);

    const kafka_avro_type *type = kafka_avro_find_type(&c->schema, full_name, name);
    return type ? type : add_link(c, full_name, name);
}

static const kafka_avro_type *
compile_record(compiler *c, kafka_avro_type *type, kafka_json *schema, const char *space)
{
    kafka_json *fields = kafka_json_array(schema, "fields");

    if (!fields)
        return fail(c, "Record %s has no fields", type->name);
    type->count = kafka_json_length(fields);
    type->fields = (kafka_avro_field *)take(c, type->count, sizeof *type->fields);
    if (!type->fields)
        return NULL;
    for (unsigned i = 0; i < type->count; i++) {
        kafka_json *field = kafka_json_element(fields, i);
        const char *name = kafka_json_string(field, "name");
        if (!is_name(name))
            return fail(c, "Record %s has a field without a valid name", type->name);
        type->fields[i].name = copy_name(c, name);
        type->fields[i].type = compile(c, kafka_json_member(field, "type"), space);
        if (!type->fields[i].type || !type->fields[i].name)
            return NULL;
    }
    return type;
}

static const kafka_avro_type *
compile_enum(compiler *c, kafka_avro_type *type, kafka_json *schema)
{
    kafka_json *symbols = kafka_json_array(schema, "symbols");

    if (!symbols)
        return fail(c, "Enum %s has no symbols", type->name);
    type->count = kafka_json_length(symbols);
    type->symbols = (const char **)take(c, type->count, sizeof *type->symbols);
    if (!type->symbols)
        return NULL;
    for (unsigned i = 0; i < type->count; i++) {
        const char *symbol = kafka_json_text(kafka_json_element(symbols, i));
        if (!is_name(symbol))
            return fail(c, "Enum %s has a symbol that is no valid name", type->name);
        type->symbols[i] = copy_name(c, symbol);
        if (!type->symbols[i])
            return NULL;
    }
    return type;
}

static const kafka_avro_type *
compile_fixed(compiler *c, kafka_avro_type *type, kafka_json *schema)
{
    int64_t size = kafka_json_integer(schema, "size");

    if (size < 0 || size > INT32_MAX)
        return fail(c, "Fixed %s has no valid size", type->name);
    type->size = (uint32_t)size;
    add_logical(type, schema);
    return type;
}

static bool
add_name(compiler *c, const kafka_avro_type *type)
{
    if (!c->schema.names)
        c->schema.names = kafka_pool_map(c->pool);
    if (c->schema.names && kafka_pool_insert(c->pool, c->schema.names, type->name, type))
        return true;
    fail(c, NO_ROOM "%s", "");
    return false;
}

static const kafka_avro_type *
compile_named(compiler *c, kafka_json *schema, kafka_avro_kind kind, const char *space)
{
    const char *name = kafka_json_string(schema, "name"), *own_space = kafka_json_string(schema, "namespace");
    char full_name[LONGEST_NAME];

    if (!is_name(name) || !join_name(full_name, strchr(name, '.') ? "" : own_space ? own_space : space, name))
        return fail(c, "No valid name for a type: %s", kafka_json_string(schema, "type"));

    kafka_avro_type *type = new_type(c, kind, copy_name(c, full_name));
    if (!type || !add_name(c, type))    /* before its fields, which can refer to it */
        return NULL;
    char *point = strrchr(full_name, '.');
    *(point ? point : full_name) = '\0'; /* what is left is the namespace within the type */
    if (kind == KAFKA_AVRO_RECORD)
        return compile_record(c, type, schema, full_name);
    return kind == KAFKA_AVRO_ENUM ? compile_enum(c, type, schema) : compile_fixed(c, type, schema);
}

/* ---------------------------------------------------------------------------------------------------------- schemas */

static bool
add_types(compiler *c, kafka_avro_type *type, unsigned count)
{
    type->types = (const kafka_avro_type **)take(c, count, sizeof *type->types);
    type->count = type->types ? count : 0;
    return type->types;
}

static const kafka_avro_type *
compile_elements(compiler *c, kafka_json *elements, kafka_avro_kind kind, const char *space)
{
    kafka_avro_type *type = new_type(c, kind, kind == KAFKA_AVRO_ARRAY ? "array" : "map");

    if (!type || !add_types(c, type, 1))
        return NULL;
    type->types[0] = compile(c, elements, space);
    return type->types[0] ? type : NULL;
}

static const kafka_avro_type *
compile_union(compiler *c, kafka_json *branches, const char *space)
{
    kafka_avro_type *type = new_type(c, KAFKA_AVRO_UNION, "union");

    if (!type || !add_types(c, type, kafka_json_length(branches)))
        return NULL;
    for (unsigned i = 0; i < type->count; i++) {
        type->types[i] = compile(c, kafka_json_element(branches, i), space);
        if (!type->types[i])
            return NULL;
    }
    return type;
}

static const kafka_avro_type *
compile_object(compiler *c, kafka_json *schema, const char *space)
{
    static const struct {
        const char *name;
        kafka_avro_kind kind;
    } named[] = {
        { "record", KAFKA_AVRO_RECORD },
        { "error", KAFKA_AVRO_RECORD },
        { "enum", KAFKA_AVRO_ENUM },
        { "fixed", KAFKA_AVRO_FIXED },
    };
    const char *kind = kafka_json_string(schema, "type");

    if (!kind)
        return compile(c, kafka_json_member(schema, "type"), space);
    for (unsigned i = 0; i < array_length(named); i++)
        if (strcmp(named[i].name, kind) == 0)
            return compile_named(c, schema, named[i].kind, space);
    if (strcmp(kind, "array") == 0)
        return compile_elements(c, kafka_json_member(schema, "items"), KAFKA_AVRO_ARRAY, space);
    if (strcmp(kind, "map") == 0)
        return compile_elements(c, kafka_json_member(schema, "values"), KAFKA_AVRO_MAP, space);

    const kafka_avro_type *type = type_of_name(c, kind, space);
    if (!type || type->kind >= KAFKA_AVRO_PRIMITIVES || !kafka_json_member(schema, "logicalType"))
        return type;
    kafka_avro_type *own = new_type(c, type->kind, type->name);
    if (own)
        add_logical(own, schema);
    return own;
}

static const kafka_avro_type *
compile(compiler *c, kafka_json *node, const char *space)
{
    if (kafka_json_is_object(node))
        return compile_object(c, node, space);
    if (kafka_json_is_array(node))
        return compile_union(c, node, space);
    if (kafka_json_text(node))
        return type_of_name(c, kafka_json_text(node), space);
    return fail(c, "%s is missing or no schema", "A type");
}

kafka_avro_schema
kafka_avro_compile(kafka_pool *pool, kafka_json *root)
{
    compiler c = { .pool = pool };

    c.end = &c.schema.links;
    c.schema.type = root ? compile(&c, root, "") : fail(&c, "No valid JSON%s", "");
    return c.schema;
}
