/* catalog.c
 * Finds findings and episodes by their kind and subject, without comparing each pair
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "catalog.h"

#define MAX_POSTINGS 9 /* of an item */
#define MIN_INDEXED  8 /* items; fewer are simply compared */

/* An item in the list of a key. Keys are hashes; a collision only adds candidates. */
typedef struct kafka_posting {
    unsigned key, item;
    unsigned next; /* in the bucket, from 1; 0: none */
} posting;

typedef struct {
    kafka_shelf *shelf;
    const kafka_subject *subject;
    kafka_visitor visit;
    void *data;
} search;

/* Parts of keys, by their addresses. */
static const char any[] = "any", no_topic[] = "no topic", no_group[] = "no group", no_client[] = "no client";

static void
free_shelf(void *data)
{
    kafka_shelf *shelf = data;

    g_ptr_array_unref(shelf->items);
    g_free(shelf->postings);
    g_free(shelf->buckets);
    g_free(shelf);
}

GPtrArray *
kafka_new_catalog(void)
{
    return g_ptr_array_new_with_free_func(free_shelf);
}

void
kafka_add_to_catalog(GPtrArray *catalog, uintptr_t kind, const char *error_name, const void *item,
                     const kafka_subject *subject)
{
    kafka_shelf *shelf = NULL;

    for (unsigned i = 0; i < catalog->len && !shelf; i++) {
        kafka_shelf *known = catalog->pdata[i];
        if (known->error_name == error_name && known->kind == kind)
            shelf = known;
    }
    if (!shelf) {
        shelf = g_new(kafka_shelf, 1);
        *shelf = (kafka_shelf){ .kind = kind,
                                .error_name = error_name,
                                .items = g_ptr_array_new(),
                                .subject_offset = (size_t)((const char *)subject - (const char *)item) };
        g_ptr_array_add(catalog, shelf);
    }
    g_ptr_array_add(shelf->items, (void *)item);
}

static const kafka_subject *
subject_at(const kafka_shelf *shelf, unsigned item)
{
    return (const void *)((const char *)shelf->items->pdata[item] + shelf->subject_offset);
}

static unsigned
key_of(uintptr_t who, const void *what)
{
    return (unsigned)((who * UINT64_C(0x9e3779b97f4a7c15) + (uintptr_t)what) * UINT64_C(0xbf58476d1ce4e5b9) >> 32);
}

/* Stands for the client of a host that has no ID. */
static uintptr_t
nameless_on(const kafka_client *client)
{
    return ~(uintptr_t)client->host;
}

/* Endpoints are listed by their port, which a name and its address have in common. */
static void
list_others(const kafka_subject *subject, uintptr_t others[3])
{
    others[0] = subject->broker ? subject->broker->port + 1U : 0;
    others[1] = (uintptr_t)subject->topic;
    others[2] = (uintptr_t)subject->group;
}

static void
post(kafka_shelf *shelf, unsigned key, unsigned item)
{
    unsigned *bucket = &shelf->buckets[key & shelf->bucket_mask];

    shelf->postings[shelf->posting_count] = (posting){ key, item, *bucket };
    *bucket = ++shelf->posting_count;
}

static void
post_for(kafka_shelf *shelf, uintptr_t who, unsigned item)
{
    const kafka_subject *subject = subject_at(shelf, item);

    post(shelf, key_of(who, any), item);
    post(shelf, key_of(who, subject->topic ? (const void *)subject->topic : no_topic), item);
    post(shelf, key_of(who, subject->group ? subject->group : no_group), item);
}

static void
build_index(kafka_shelf *shelf)
{
    shelf->bucket_mask = (4U << g_bit_storage(shelf->items->len)) - 1;
    shelf->buckets = g_new0(unsigned, shelf->bucket_mask + 1);
    shelf->postings = g_new(posting, (size_t)shelf->items->len * MAX_POSTINGS);
    for (unsigned item = shelf->items->len; item-- > 0;) {
        const kafka_client *client = subject_at(shelf, item)->client;
        uintptr_t others[3];
        if (client) {
            post_for(shelf, (uintptr_t)client->host, item);
            post_for(shelf, client->id ? (uintptr_t)client : nameless_on(client), item);
        }
        list_others(subject_at(shelf, item), others);
        for (unsigned i = 0; i < array_length(others); i++)
            if (others[i])
                post(shelf, key_of(others[i], client ? any : no_client), item);
    }
}

static bool
try_item(const search *with, unsigned item)
{
    return (!with->subject || kafka_subjects_match(with->subject, subject_at(with->shelf, item))) &&
           with->visit(with->shelf->items->pdata[item], with->data);
}

static void
visit_list(const search *with, unsigned key)
{
    const posting *postings = with->shelf->postings;

    for (unsigned at = with->shelf->buckets[key & with->shelf->bucket_mask]; at != 0; at = postings[at - 1].next)
        if (postings[at - 1].key == key && try_item(with, postings[at - 1].item))
            return;
}

static void
visit_lists_of(const search *with, uintptr_t who)
{
    const kafka_subject *subject = with->subject;

    if (subject->topic) {
        visit_list(with, key_of(who, subject->topic));
        visit_list(with, key_of(who, no_topic));
    } else if (subject->group) {
        visit_list(with, key_of(who, subject->group));
        visit_list(with, key_of(who, no_group));
    } else {
        visit_list(with, key_of(who, any));
    }
}

void
kafka_visit_matches(kafka_shelf *shelf, const kafka_subject *subject, kafka_visitor visit, void *data)
{
    const search with = { shelf, subject, visit, data };
    uintptr_t others[3];

    if (!subject || shelf->items->len < MIN_INDEXED) {
        for (unsigned item = 0; item < shelf->items->len; item++)
            if (try_item(&with, item))
                break;
        return;
    }
    if (!shelf->postings)
        build_index(shelf);

    const kafka_client *client = subject->client;
    if (client)
        visit_lists_of(&with, client->id ? (uintptr_t)client : (uintptr_t)client->host);
    if (client && client->id)
        visit_lists_of(&with, nameless_on(client));
    list_others(subject, others);
    for (unsigned i = 0; i < array_length(others); i++) {
        if (others[i])
            visit_list(&with, key_of(others[i], no_client));
        if (others[i] && !client)
            visit_list(&with, key_of(others[i], any));
    }
}
