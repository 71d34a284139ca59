/* avro_links.c
 * Avro's schemas with the types of others
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "avro_links.h"

#include <string.h>

#include "avro/canonical.h"

#define MOST_REFERENCES 1000 /* that are followed from a schema */
#define RETRY_LOOKS     20   /* what it costs to try a schema again, in looks at others */
#define NO_SIGNATURE    1    /* the canonical form is too long */
#define SHOWN_NAME      100  /* bytes */

/* Compiles a schema by itself, the first time. */
static const kafka_avro_schema *
compile(kafka_schema *schema)
{
    kafka_schema_content *content = &schema->content;

    if (content->is_compiled)
        return &content->own;

    kafka_pool *pool = kafka_schema_pool(schema->source), part = kafka_pool_part(pool, strlen(schema->text));
    bool is_refused;
    kafka_json *root = kafka_schemas_try_parse(schema->source, schema->text, strlen(schema->text), &is_refused);
    if (is_refused)
        content->own = (kafka_avro_schema){ .problem = "The schema was not parsed, because a limit on JSON is reached" };
    else
        content->own = kafka_avro_compile(&part, root);
    kafka_json_free(root);
    kafka_pool_give_back(pool, &part);
    content->is_compiled = true;
    return &content->own;
}

/* ------------------------------------------------------------------------------------------------- types of others */

static kafka_schema *
find_for(const kafka_schema *schema, const char *key)
{
    kafka_schema *found = kafka_schema_find_for(schema, key);

    return found && found->kind == KAFKA_SCHEMA_AVRO ? found : NULL;
}

/* Schemas, each once. */
typedef struct {
    GPtrArray *list;
    GHashTable *set;
} schema_set;

static void
add_to(schema_set *schemas, kafka_schema *schema)
{
    if (g_hash_table_add(schemas->set, schema))
        g_ptr_array_add(schemas->list, schema);
}

static schema_set
new_set(kafka_schema *first)
{
    schema_set schemas = { g_ptr_array_new(), g_hash_table_new(NULL, NULL) };

    add_to(&schemas, first);
    return schemas;
}

static void
free_set(schema_set *schemas)
{
    g_ptr_array_free(schemas->list, TRUE);
    g_hash_table_destroy(schemas->set);
}

/* The schema itself, those that it refers to, and those that these refer to. */
static schema_set
references_of(kafka_schema *schema)
{
    schema_set all = new_set(schema);
    unsigned followed = 0;

    for (unsigned i = 0; i < all.list->len; i++) {
        const kafka_schema *one = (const kafka_schema *)all.list->pdata[i];
        for (const char **key = one->references; *key && followed < MOST_REFERENCES; key++, followed++) {
            kafka_schema *other = kafka_schemas_look(schema->source, 1) ? find_for(one, *key) : NULL;
            if (other)
                add_to(&all, other);
        }
    }
    return all;
}

static void
add_name(kafka_schema *schema)
{
    const char *name = schema->kind == KAFKA_SCHEMA_AVRO ? kafka_schema_name(schema) : "";

    if (!*name)
        return;
    char *key = g_strdup_printf(KAFKA_KEY_NAME, schema->context, name);
    kafka_schema_set_local_key(schema, key);
    g_free(key);
}

/* The schema that defines a type and is named after it. */
static kafka_schema *
find_by_name(const kafka_schema *user, const char *name)
{
    kafka_schema_foreach_new(KAFKA_NAME_SCHEMAS, add_name);

    char *key = g_strdup_printf(KAFKA_KEY_NAME, user->context, name);
    kafka_schema *schema = find_for(user, key);
    g_free(key);
    return schema;
}

/* Fills in a type that the schema has from another one, or from further on in its text. False if it is not known. */
static bool
fill_in(kafka_schema *schema, const schema_set *references, const kafka_avro_link *link)
{
    kafka_pool *pool = kafka_schema_pool(schema->source);
    kafka_schema *definer = NULL;
    const kafka_avro_type *type = NULL;

    for (unsigned i = 0; i < references->list->len && !type; i++) {
        if (i > 0 && !kafka_schemas_look(schema->source, 1))
            break;
        definer = (kafka_schema *)references->list->pdata[i];
        type = kafka_avro_find_type(compile(definer), link->full_name, link->name);
    }
    for (unsigned i = 0; i < 2 && !type; i++) {
        definer = find_by_name(schema, i == 0 ? link->full_name : link->name);
        type = definer ? kafka_avro_find_type(compile(definer), link->full_name, link->name) : NULL;
    }
    if (!type)
        return false;
    *link->type = *type;
    if (definer == schema)
        return true;

    kafka_schema_need *need = (kafka_schema_need *)kafka_pool_take(pool, sizeof *need);
    if (!need)
        return false;
    *need = (kafka_schema_need){ schema->content.needs, definer };
    schema->content.needs = need;
    if (schema->content.own.names)      /* the next time it is found at once */
        kafka_pool_insert(pool, schema->content.own.names, link->full_name, type);
    return true;
}

/* Fills in all types of others. False if one is not known, or the schema has an error. */
static bool
fill_in_all(kafka_schema *schema)
{
    if (compile(schema)->problem)
        return false;

    kafka_avro_schema *own = &schema->content.own;
    if (own->links) {
        schema_set references = references_of(schema);
        while (own->links && fill_in(schema, &references, own->links))
            own->links = own->links->next;
        free_set(&references);
    }
    return !own->links;
}

/* ---------------------------------------------------------------------------------------------------------- schemas */

/* Returns the first one, of the schema and all that it needs, in which something is missing or wrong. */
static kafka_schema *
find_lacking(schema_set *all)
{
    for (unsigned i = 0; i < all->list->len; i++) {
        kafka_schema *one = (kafka_schema *)all->list->pdata[i];
        if (!fill_in_all(one))
            return one;
        for (const kafka_schema_need *need = one->content.needs; need; need = need->next) {
            if (!kafka_schemas_look(one->source, 1))
                return one;
            if (!need->schema->content.avro)
                add_to(all, need->schema);
        }
    }
    return NULL;
}

const kafka_avro_type *
kafka_schema_avro(kafka_schema *schema)
{
    kafka_schema_content *content = &schema->content;
    unsigned known = kafka_schemas_count();

    if (content->avro || content->known == known)
        return content->avro;
    content->known = known;
    if (content->lacking && (!kafka_schemas_look(schema->source, RETRY_LOOKS) || !fill_in_all(content->lacking)))
        return NULL;                    /* without a look at the others */

    schema_set all = new_set(schema);
    content->lacking = find_lacking(&all);
    for (unsigned i = 0; i < all.list->len && !content->lacking; i++) {
        kafka_schema *one = (kafka_schema *)all.list->pdata[i];
        one->content.avro = one->content.own.type;
    }
    free_set(&all);
    return content->avro;
}

char *
kafka_schema_problem(wmem_allocator_t *allocator, const kafka_schema *schema)
{
    const kafka_schema *lacking = schema->content.lacking;
    const kafka_avro_schema *own = lacking ? &lacking->content.own : NULL;

    if (own && own->problem)
        return wmem_strdup(allocator, own->problem);
    if (!own || !own->links || !kafka_schemas_look(lacking->source, 0))
        return wmem_strdup(allocator, "Too many references between schemas");

    char *name = kafka_json_line(NULL, own->links->name, SHOWN_NAME);
    char *text = wmem_strdup_printf(allocator, "Unknown type %s; no schema is known that defines it", name);
    wmem_free(NULL, name);
    return text;
}

/* The canonical form has all types of others in it. In a capture, that must not cost much more than its size. */
static size_t
max_canonical_length(const kafka_schema *schema)
{
    return schema->source == KAFKA_SCHEMAS_OF_FOLDER ? SIZE_MAX : 16 * strlen(schema->text) + 16384;
}

bool
kafka_avro_schemas_are_alike(kafka_schema *one, kafka_schema *other)
{
    kafka_schema *both[] = { one, other };

    for (unsigned i = 0; i < 2; i++) {
        const kafka_avro_type *type = kafka_schema_avro(both[i]);
        uint64_t *signature = &both[i]->content.signature;
        if (type && *signature == 0 && !kafka_avro_fingerprint(type, max_canonical_length(both[i]), true, signature))
            *signature = NO_SIGNATURE;
        if (!type || *signature == NO_SIGNATURE)
            return one->digest == other->digest;
    }
    return one->content.signature == other->content.signature;
}

static void
add_fingerprint(kafka_schema *schema)
{
    uint64_t fingerprint;

    if (schema->content.has_fingerprint || schema->kind != KAFKA_SCHEMA_AVRO || !kafka_schema_avro(schema))
        return;
    schema->content.has_fingerprint = true;
    if (kafka_avro_fingerprint(schema->content.avro, max_canonical_length(schema), false, &fingerprint))
        kafka_schema_set_key(schema, KAFKA_KEY_FINGERPRINT, fingerprint);
}

static void
add_fingerprint_now(kafka_schema *schema, void *context _U_)
{
    add_fingerprint(schema);
}

void
kafka_schemas_add_fingerprints(void)
{
    bool any = kafka_schema_foreach_new(KAFKA_FINGERPRINT_SCHEMAS, add_fingerprint);

    for (unsigned i = 0; any && i < KAFKA_SCHEMA_SOURCES; i++)  /* new ones can have what older ones lacked */
        if (kafka_schemas_look((kafka_schema_source)i, kafka_schemas_count()))
            kafka_schema_foreach((kafka_schema_source)i, add_fingerprint_now, NULL);
}
