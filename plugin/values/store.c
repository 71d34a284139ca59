/* store.c
 * The bounded memory and work that the schemas of a source may take
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "store.h"

#include <string.h>

#define MAX_KEY_LENGTH 1500

static const struct {
    size_t memory;    /* bytes for texts and keys, and as many for compiled schemas */
    size_t json;      /* the cost of all JSON that is parsed: see json.h. That of a capture takes a few seconds */
    size_t values;    /* of one JSON text; each can take 800 bytes of memory */
    unsigned lookups; /* to resolve references; ten million take about a second */
} limits[KAFKA_SCHEMA_SOURCES] = {
    [KAFKA_SCHEMAS_OF_FOLDER] = { (size_t)512 << 20, SIZE_MAX, SIZE_MAX, 200000000 },
    [KAFKA_SCHEMAS_OF_CAPTURE] = { (size_t)48 << 20, (size_t)128 << 20, 250000, 10000000 },
};

typedef struct {
    kafka_pool texts;
    kafka_pool content;
    wmem_map_t *by_key; /* NULL: the store is closed */
    unsigned looks;     /* remaining */
    size_t json;        /* remaining */
    const char *loss;
} store;

static store stores[KAFKA_SCHEMA_SOURCES];

static kafka_pool
new_pool(kafka_schema_source source)
{
    return (kafka_pool){ .allocator = wmem_allocator_new(WMEM_ALLOCATOR_BLOCK), .left = limits[source].memory };
}

static void
open_content(kafka_schema_source source)
{
    stores[source].content = new_pool(source);
    stores[source].looks = limits[source].lookups;
    stores[source].json = limits[source].json;
}

static void
open_store(kafka_schema_source source)
{
    store *s = &stores[source];

    if (s->by_key)
        return;
    s->texts = new_pool(source);
    s->by_key = wmem_map_new(s->texts.allocator, wmem_str_hash, g_str_equal);
    open_content(source);
}

void
kafka_close_store(kafka_schema_source source)
{
    if (!stores[source].by_key)
        return;
    wmem_destroy_allocator(stores[source].texts.allocator);
    wmem_destroy_allocator(stores[source].content.allocator);
    stores[source] = (store){ .by_key = NULL };
}

void
kafka_clear_store_content(kafka_schema_source source)
{
    if (!stores[source].by_key)
        return;
    wmem_destroy_allocator(stores[source].content.allocator);
    open_content(source);
}

kafka_json *
kafka_schemas_try_parse(kafka_schema_source source, const char *text, size_t length, bool *is_refused)
{
    open_store(source);
    kafka_json *root = kafka_json_parse_within(&stores[source].json, limits[source].values, text, length, is_refused);
    if (*is_refused)
        kafka_set_schema_loss(source, "The limit on JSON from registries is reached");
    return root;
}

kafka_json *
kafka_schemas_parse(kafka_schema_source source, const char *text, size_t length)
{
    bool is_refused;

    return kafka_schemas_try_parse(source, text, length, &is_refused);
}

void
kafka_set_schema_loss(kafka_schema_source source, const char *cause)
{
    stores[source].loss = cause;
    stores[source].texts.has_refused = false;
}

const char *
kafka_schema_loss(kafka_schema_source source)
{
    return stores[source].texts.has_refused ? KAFKA_NO_SCHEMA_MEMORY : stores[source].loss;
}

bool
kafka_schemas_set_record(kafka_schema_source source, const char *key, void *value)
{
    store *s = &stores[source];
    const void *known = NULL;

    if (wmem_map_lookup_extended(s->by_key, key, &known, NULL)) {
        wmem_map_insert(s->by_key, known, value);
        return true;
    }
    known = strlen(key) <= MAX_KEY_LENGTH ? kafka_pool_text(&s->texts, key, strlen(key)) : NULL;
    return known && kafka_pool_insert(&s->texts, s->by_key, (const char *)known, value);
}

kafka_pool *
kafka_schemas_memory(kafka_schema_source source)
{
    open_store(source);
    return &stores[source].texts;
}

void *
kafka_schemas_find_record(kafka_schema_source source, const char *key)
{
    return stores[source].by_key ? wmem_map_lookup(stores[source].by_key, key) : NULL;
}

void *
kafka_schemas_record(kafka_schema_source source, const char *key, size_t size)
{
    void *record = kafka_schemas_find_record(source, key);

    if (record || strlen(key) > MAX_KEY_LENGTH)
        return record;
    record = kafka_pool_take(kafka_schemas_memory(source), size);
    return record && kafka_schemas_set_record(source, key, record) ? record : NULL;
}

const char *
kafka_schemas_intern(kafka_schema_source source, const char *name)
{
    if (!name)
        return NULL;

    char *key = g_strconcat("string ", name, NULL);
    void *copy = kafka_schemas_record(source, key, strlen(name) + 1);
    g_free(key);
    return copy ? (const char *)memcpy(copy, name, strlen(name)) : NULL;
}

bool
kafka_schemas_look(kafka_schema_source source, unsigned looks)
{
    store *s = &stores[source];

    s->looks -= MIN(s->looks, looks);
    return s->looks > 0;
}

kafka_pool *
kafka_schema_pool(kafka_schema_source source)
{
    return &stores[source].content;
}
