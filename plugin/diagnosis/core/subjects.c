/* subjects.c
 * Whom findings and episodes are about, and which of them belong together
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "subjects.h"

typedef struct posting {
    const struct posting *next;
    const kafka_subject *subject;
    void *item;
} posting;

struct kafka_subject_index {
    wmem_allocator_t *pool;
    GHashTable *lists; /* by a mix of two pointers; a collision only adds candidates */
};

/* Second halves of keys, by their addresses. */
static const char any[] = "any", without_id[] = "without an ID", without_client[] = "without a client";

/* A name whose address is unknown may stand for any address with its port. */
static bool
may_be_same(const kafka_broker *a, const kafka_broker *b)
{
    if (a == b || a->alias == b || b->alias == a || (a->node && a->node == b->node))
        return true;
    return a->port == b->port && !a->alias && !b->alias && a->is_advertised != b->is_advertised &&
           !g_hostname_is_ip_address(a->is_advertised ? a->host : b->host);
}

bool
kafka_subjects_match(const kafka_subject *a, const kafka_subject *b)
{
    bool by_host = a->client && b->client && (!a->client->id || !b->client->id);
    const void *pairs[][2] = {
        { by_host ? (const void *)a->client->host : a->client, by_host ? (const void *)b->client->host : b->client },
        { a->topic, b->topic },
        { a->group, b->group },
    };
    bool is_shared = a->broker && b->broker;

    for (unsigned i = 0; i < array_length(pairs); i++) {
        if (pairs[i][0] && pairs[i][1] && pairs[i][0] != pairs[i][1])
            return false;
        is_shared |= pairs[i][0] && pairs[i][1];
    }
    return is_shared && (!a->broker || !b->broker || may_be_same(a->broker, b->broker));
}

kafka_subject_index *
kafka_new_subject_index(void)
{
    kafka_subject_index *items = g_new(kafka_subject_index, 1);

    *items = (kafka_subject_index){ wmem_allocator_new(WMEM_ALLOCATOR_BLOCK_FAST), g_hash_table_new(NULL, NULL) };
    return items;
}

void
kafka_free_subject_index(kafka_subject_index *items)
{
    wmem_destroy_allocator(items->pool);
    g_hash_table_unref(items->lists);
    g_free(items);
}

static void *
key_of(const void *first, const void *second)
{
    uint64_t mixed =
        ((uintptr_t)first * UINT64_C(0x9e3779b97f4a7c15) + (uintptr_t)second) * UINT64_C(0xbf58476d1ce4e5b9);

    return GUINT_TO_POINTER((unsigned)(mixed >> 32));
}

/* Endpoints are listed by their port, which a name and its address have in common. */
static void
list_others(const kafka_subject *subject, const void *others[3])
{
    others[0] = subject->broker ? GUINT_TO_POINTER(subject->broker->port + 1U) : NULL;
    others[1] = subject->topic;
    others[2] = subject->group;
}

static void
post(kafka_subject_index *items, void *key, const kafka_subject *subject, void *item)
{
    posting *added = wmem_new(items->pool, posting);

    *added = (posting){ g_hash_table_lookup(items->lists, key), subject, item };
    g_hash_table_insert(items->lists, key, added);
}

void
kafka_add_to_index(kafka_subject_index *items, const kafka_subject *subject, void *item)
{
    const kafka_client *client = subject->client;
    const void *others[3];

    post(items, key_of(any, any), subject, item);
    if (client) {
        post(items, key_of(client->host, any), subject, item);
        post(items, client->id ? key_of(client, any) : key_of(client->host, without_id), subject, item);
        post(items, key_of(client, subject->topic), subject, item);
    }
    list_others(subject, others);
    for (unsigned i = 0; i < array_length(others); i++)
        if (others[i])
            post(items, key_of(others[i], client ? any : without_client), subject, item);
}

static void
visit_list(const kafka_subject_index *items, void *key, const kafka_subject *subject, GFunc visit, void *data)
{
    for (const posting *at = g_hash_table_lookup(items->lists, key); at; at = at->next)
        if (!subject || kafka_subjects_match(subject, at->subject))
            visit(at->item, data);
}

void
kafka_visit_matches(const kafka_subject_index *items, const kafka_subject *subject, GFunc visit, void *data)
{
    const void *others[3];

    if (!subject) {
        visit_list(items, key_of(any, any), NULL, visit, data);
        return;
    }

    const kafka_client *client = subject->client;
    if (client && client->id) {
        visit_list(items, key_of(client->host, without_id), subject, visit, data);
        visit_list(items, key_of(client, subject->topic ? (const void *)subject->topic : any), subject, visit, data);
        if (subject->topic)
            visit_list(items, key_of(client, NULL), subject, visit, data);
    } else if (client) {
        visit_list(items, key_of(client->host, any), subject, visit, data);
    }
    list_others(subject, others);
    for (unsigned i = 0; i < array_length(others); i++) {
        if (others[i])
            visit_list(items, key_of(others[i], without_client), subject, visit, data);
        if (others[i] && !client)
            visit_list(items, key_of(others[i], any), subject, visit, data);
    }
}
