/* schemas.c
 * The schemas that are known
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "schemas.h"

#include <string.h>

#define MOST_REFERENCES 1000 /* of a schema */
#define LONGEST_NAME    500  /* bytes */
#define LONGEST_KEY     1000

/* Bytes for texts and keys, and as many for what is made of them. A capture's schemas are from anybody. */
static const size_t room[KAFKA_SCHEMA_SOURCES] = {
    [KAFKA_SCHEMAS_OF_FOLDER] = (size_t)512 << 20,
    [KAFKA_SCHEMAS_OF_CAPTURE] = (size_t)32 << 20,
};

/* Bytes of JSON that may be parsed: see json.h. Those of a capture take a few seconds. */
static const size_t most_json[KAFKA_SCHEMA_SOURCES] = {
    [KAFKA_SCHEMAS_OF_FOLDER] = SIZE_MAX,
    [KAFKA_SCHEMAS_OF_CAPTURE] = (size_t)128 << 20,
};

/* Looks at schemas because others may need them; ten million take about a second. */
static const unsigned most_looks[KAFKA_SCHEMA_SOURCES] = {
    [KAFKA_SCHEMAS_OF_FOLDER] = 200000000,
    [KAFKA_SCHEMAS_OF_CAPTURE] = 10000000,
};

typedef struct {
    kafka_pool texts;                   /* without an allocator, there is no schema */
    kafka_pool content;                 /* of kafka_schema_content */
    wmem_map_t *by_key;
    wmem_array_t *all;                  /* of kafka_schema * */
    int64_t highest_id;
    unsigned looks;                     /* that are left */
    size_t json;                        /* that may still be parsed, in bytes */
    unsigned done[KAFKA_SCHEMA_TASKS];  /* so many schemas a task has had */
} store;

static store stores[KAFKA_SCHEMA_SOURCES];

/* ---------------------------------------------------------------------------------------------------------- schemas */

static kafka_pool
new_pool(kafka_schema_source source)
{
    return (kafka_pool){ wmem_allocator_new(WMEM_ALLOCATOR_BLOCK), room[source] };
}

static void
open_store(kafka_schema_source source)
{
    store *s = &stores[source];

    if (s->texts.allocator)
        return;
    s->texts = new_pool(source);
    s->content = new_pool(source);
    s->looks = most_looks[source];
    s->json = most_json[source];
    s->by_key = wmem_map_new(s->texts.allocator, wmem_str_hash, g_str_equal);
    s->all = wmem_array_new(s->texts.allocator, sizeof(kafka_schema *));
}

static void
forget_content(kafka_schema *schema, void *context _U_)
{
    schema->content = (kafka_schema_content){ .avro = NULL };
}

void
kafka_schemas_clear(kafka_schema_source source)
{
    if (!stores[source].texts.allocator)
        return;
    wmem_destroy_allocator(stores[source].texts.allocator);
    wmem_destroy_allocator(stores[source].content.allocator);
    stores[source] = (store){ .by_key = NULL };
    for (unsigned i = source + 1; i < KAFKA_SCHEMA_SOURCES; i++) {
        if (!stores[i].texts.allocator)
            continue;
        kafka_schema_foreach((kafka_schema_source)i, forget_content, NULL);
        wmem_destroy_allocator(stores[i].content.allocator);
        stores[i].content = new_pool((kafka_schema_source)i);
        stores[i].looks = most_looks[i];
        stores[i].json = most_json[i];
    }
}

kafka_json *
kafka_schemas_parse(kafka_schema_source source, const char *text, size_t length)
{
    open_store(source);
    return kafka_json_parse_within(&stores[source].json, text, length);
}

/*
 * The GUID as Confluent's registry makes it: the MD5 of the text, and of name, subject and version of each schema that
 * it refers to.
 */
static char *
guid_of(const char *text, kafka_json *references)
{
    GChecksum *md5 = g_checksum_new(G_CHECKSUM_MD5);

    g_checksum_update(md5, (const guchar *)text, -1);
    for (unsigned i = 0; references && i < kafka_json_length(references); i++) {
        kafka_json *reference = kafka_json_element(references, i);
        const char *name = kafka_json_string(reference, "name"), *subject = kafka_json_string(reference, "subject");
        uint32_t version = GUINT32_TO_BE((uint32_t)kafka_json_integer(reference, "version"));
        g_checksum_update(md5, (const guchar *)(name ? name : ""), -1);
        g_checksum_update(md5, (const guchar *)(subject ? subject : ""), -1);
        g_checksum_update(md5, (const guchar *)&version, sizeof version);
    }
    char *guid = g_strdup(g_checksum_get_string(md5));
    g_checksum_free(md5);
    return guid;
}

/* NULL if there is no room for them. */
static const char **
keys_of(store *s, kafka_json *references)
{
    unsigned count = references ? MIN(kafka_json_length(references), MOST_REFERENCES) : 0, found = 0;
    const char **keys = (const char **)kafka_pool_take(&s->texts, (count + 1) * sizeof *keys);

    for (unsigned i = 0; keys && i < count; i++) {
        kafka_json *reference = kafka_json_element(references, i);
        const char *subject = kafka_json_string(reference, "subject");
        if (!subject || strlen(subject) > LONGEST_KEY)
            continue;
        char *key = g_strdup_printf(KAFKA_KEY_VERSION, kafka_json_integer(reference, "version"), subject);
        keys[found] = kafka_pool_text(&s->texts, key, strlen(key));
        g_free(key);
        if (!keys[found++])
            return NULL;
    }
    return keys;
}

const char *
kafka_schema_name(kafka_schema *schema)
{
    const kafka_avro_type *type = schema->content.own.type;

    if (schema->name)
        return schema->name;
    if (type && type->kind == KAFKA_AVRO_RECORD)        /* it was compiled: no need to parse it again */
        return type->name;

    kafka_json *root = kafka_schemas_parse(schema->source, schema->text, strlen(schema->text));
    bool is_avro = schema->kind == KAFKA_SCHEMA_AVRO;
    const char *name = kafka_json_string(root, is_avro ? "name" : "title");
    const char *space = is_avro ? kafka_json_string(root, "namespace") : NULL;
    bool has_space = name && space && *space && !strchr(name, '.');

    if (!name && is_avro)               /* a type without a name: {"type": "string"} or "string" */
        name = kafka_json_is_object(root) ? kafka_json_string(root, "type") : kafka_json_text(root);
    char *full_name = g_strconcat(has_space ? space : "", has_space ? "." : "", name ? name : "", NULL);
    char *line = kafka_json_line(NULL, full_name, LONGEST_NAME);
    schema->name = kafka_pool_text(&stores[schema->source].texts, line, strlen(line));
    if (!schema->name)
        schema->name = "";
    wmem_free(NULL, line);
    g_free(full_name);
    kafka_json_free(root);
    return schema->name;
}

static kafka_schema *
new_schema(store *s, const char *text, kafka_json *references, const char *origin)
{
    size_t length = strlen(text);
    size_t longest = MIN(KAFKA_LONGEST_SCHEMA, s->texts.left / 8); /* large ones leave room for small ones */
    kafka_schema *schema = length <= longest ? (kafka_schema *)kafka_pool_take(&s->texts, sizeof *schema) : NULL;

    if (!schema)
        return NULL;
    schema->text = kafka_pool_text(&s->texts, text, length);
    schema->origin = kafka_pool_text(&s->texts, origin, strlen(origin));
    schema->references = keys_of(s, references);
    if (!schema->text || !schema->origin || !schema->references)
        return NULL;
    wmem_array_append_one(s->all, schema);
    return schema;
}

kafka_schema *
kafka_schema_add(kafka_schema_source source, kafka_schema_kind kind, const char *text, kafka_json *references,
                 const char *origin)
{
    open_store(source);

    char *guid = guid_of(text, references), *key = g_strdup_printf(KAFKA_KEY_TEXT, (int)kind, guid);
    kafka_schema *schema = kafka_schema_find(source, key);
    if (!schema) {
        schema = new_schema(&stores[source], text, references, origin);
        if (schema) {
            schema->source = source;
            schema->kind = kind;
        }
        kafka_schema_set_key(schema, "%s", key);
        kafka_schema_set_key(schema, KAFKA_KEY_GUID, guid);
    }
    g_free(key);
    g_free(guid);
    return schema;
}

void
kafka_schema_set_key(kafka_schema *schema, const char *format, ...)
{
    store *s = schema ? &stores[schema->source] : NULL;
    const void *known = NULL;
    va_list arguments;

    if (!s)
        return;
    va_start(arguments, format);
    char *key = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    if (wmem_map_lookup_extended(s->by_key, key, &known, NULL))
        wmem_map_insert(s->by_key, known, schema);
    else if (strlen(key) <= LONGEST_KEY && (known = kafka_pool_text(&s->texts, key, strlen(key))))
        kafka_pool_insert(&s->texts, s->by_key, (const char *)known, schema);
    g_free(key);
}

bool
kafka_read_guid(const char *text, char *digits)
{
    unsigned length = 0;

    for (; *text && length < 32; text++)
        if (g_ascii_isxdigit(*text))
            digits[length++] = g_ascii_tolower(*text);
        else if (*text != '-')
            return false;
    digits[length] = '\0';
    return length == 32 && !*text;
}

void
kafka_schema_set_id(kafka_schema *schema, int64_t id)
{
    if (!schema)
        return;
    kafka_schema_set_key(schema, KAFKA_KEY_ID, id);
    stores[schema->source].highest_id = MAX(stores[schema->source].highest_id, id);
}

int64_t
kafka_schemas_highest_id(void)
{
    int64_t highest = 0;

    for (unsigned i = 0; i < KAFKA_SCHEMA_SOURCES; i++)
        highest = MAX(highest, stores[i].highest_id);
    return highest;
}

kafka_schema *
kafka_schema_find(kafka_schema_source source, const char *key)
{
    const store *s = &stores[source];

    return s->by_key ? (kafka_schema *)wmem_map_lookup(s->by_key, key) : NULL;
}

kafka_schema *
kafka_schema_find_for(kafka_schema_source source, const char *key)
{
    kafka_schema *schema = NULL;

    for (unsigned i = source + 1; i-- > 0 && !schema;)
        schema = kafka_schema_find((kafka_schema_source)i, key);
    return schema;
}

static kafka_schema *
schema_at(const store *s, unsigned i)
{
    return s->all && i < wmem_array_get_count(s->all) ? *(kafka_schema **)wmem_array_index(s->all, i) : NULL;
}

void
kafka_schema_foreach(kafka_schema_source source, void (*function)(kafka_schema *schema, void *context), void *context)
{
    kafka_schema *schema;

    for (unsigned i = 0; (schema = schema_at(&stores[source], i)); i++)
        function(schema, context);
}

bool
kafka_schema_foreach_new(kafka_schema_task task, void (*function)(kafka_schema *schema))
{
    kafka_schema *schema;
    bool any = false;

    for (unsigned i = 0; i < KAFKA_SCHEMA_SOURCES; i++)
        for (; (schema = schema_at(&stores[i], stores[i].done[task])); stores[i].done[task]++, any = true)
            function(schema);
    return any;
}

bool
kafka_schemas_look(kafka_schema_source source, unsigned looks)
{
    store *s = &stores[source];

    s->looks -= MIN(s->looks, looks);
    return s->looks > 0;
}

unsigned
kafka_schemas_count(void)
{
    unsigned count = 0;

    for (unsigned i = 0; i < KAFKA_SCHEMA_SOURCES; i++)
        count += stores[i].all ? wmem_array_get_count(stores[i].all) : 0;
    return count;
}

kafka_pool *
kafka_schema_pool(kafka_schema_source source)
{
    return &stores[source].content;
}

kafka_schema_kind
kafka_schema_kind_of(const char *name)
{
    if (g_strcmp0(name, "PROTOBUF") == 0)
        return KAFKA_SCHEMA_PROTOBUF;
    return g_strcmp0(name, "JSON") == 0 ? KAFKA_SCHEMA_JSON : KAFKA_SCHEMA_AVRO;
}

kafka_schema *
kafka_schema_of_id(int64_t id)
{
    char key[32];

    snprintf(key, sizeof key, KAFKA_KEY_ID, id);
    return kafka_schema_find_for(KAFKA_SCHEMA_SOURCES - 1, key);
}

const kafka_message_types *
kafka_schema_messages(kafka_schema *schema)
{
    kafka_schema_content *content = &schema->content;

    if (!content->messages) {
        kafka_pool *pool = kafka_schema_pool(schema->source), part = kafka_pool_part(pool, strlen(schema->text));
        content->messages = kafka_protobuf_types(&part, schema->text);
        kafka_pool_give_back(pool, &part);
    }
    return content->messages;
}
