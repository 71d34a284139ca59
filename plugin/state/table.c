/* table.c
 * Hash tables whose entries end, for the state of the cluster model and of analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "table.h"

#include <epan/wmem_scopes.h>

#define RESOLUTION KAFKA_SECOND /* of the time of use: moving an entry to the end of the list costs cache misses */

/* The entry follows its node. What a search reads comes last, to share a cache line with the entry. */
typedef struct kafka_table_node {
    struct kafka_table_node *older, *newer;
    kafka_owner owned;
    kafka_table *table;
    uint64_t savepoint; /* the last one for which it was saved */
    int64_t used;
    kafka_key key;
} node;

/* A node's place in the list of its owner. It precedes the node, but only in a table that has owners. */
typedef struct {
    node *sibling;
    node **link; /* points to the node */
} membership;

/* A change since the savepoint. Without a copy, the entry at `memory` was created. */
typedef struct change {
    struct change *earlier;
    void *memory, *copy;
    size_t size;
} change;

unsigned kafka_max_entries = 1000000;

static kafka_table *tables; /* those that have had an entry */
static uint64_t factors[4];
static int64_t last_expiry;
static bool is_any_full;
static uint64_t savepoints;
static wmem_allocator_t *savepoint_pool; /* NULL: there is no savepoint */
static change *changes;
static kafka_table *tables_at_savepoint;
static wmem_allocator_t *lasting_pool; /* the nodes of lasting tables, which are freed all at once */

static node *
node_of(const void *entry)
{
    return (node *)entry - 1;
}

static membership *
membership_of(node *owned)
{
    return (membership *)owned - 1;
}

static size_t
bytes_before_node(const kafka_table *table)
{
    return table->has_owners ? sizeof(membership) : 0;
}

/* ------------------------------------------------------------------------------------------------------- savepoints */

static void
note_change(void *memory, void *copy, size_t size)
{
    changes = wmem_memdup(savepoint_pool, &(change){ changes, memory, copy, size }, sizeof *changes);
}

void
kafka_save_for_rollback(void *memory, size_t size)
{
    if (savepoint_pool && size > 0)
        note_change(memory, wmem_memdup(savepoint_pool, memory, size), size);
}

static G_GNUC_NO_INLINE void *
save_entry(node *found)
{
    found->savepoint = savepoints;
    kafka_save_for_rollback(found + 1, found->table->entry_size);
    return found + 1;
}

/* The entry of a node, which may be NULL, for a caller that may change it. */
static inline void *
hand_out(node *found)
{
    if (!found)
        return NULL;
    return savepoint_pool && found->savepoint != savepoints ? save_entry(found) : found + 1;
}

void
kafka_set_savepoint(void)
{
    savepoints++;
    tables_at_savepoint = tables;
    savepoint_pool = wmem_allocator_new(WMEM_ALLOCATOR_BLOCK_FAST);
}

bool
kafka_has_savepoint(void)
{
    return savepoint_pool != NULL;
}

wmem_allocator_t *
kafka_text_scope(void)
{
    return savepoint_pool ? savepoint_pool : wmem_file_scope();
}

/* Its entries must have been freed. */
static void
drop_newest_table(void)
{
    kafka_index_clear(&tables->by_hash);
    tables->oldest = tables->newest = NULL;
    tables->evicted = 0;
    tables = tables->next;
}

void
kafka_roll_back(void)
{
    if (!savepoint_pool)
        return;
    for (; changes; changes = changes->earlier) {
        if (changes->copy)
            memcpy(changes->memory, changes->copy, changes->size);
        else
            kafka_table_remove(changes->memory);
    }
    while (tables != tables_at_savepoint) /* their order decides which entries expire first */
        drop_newest_table();
    g_clear_pointer(&savepoint_pool, wmem_destroy_allocator);
}

/* ---------------------------------------------------------------------------------------------------------- entries */

/* The factors are random, so that a sender cannot choose numbers that collide. The last step breaks up progressions. */
static inline uint32_t
hash_of(const kafka_key *key)
{
    uint64_t number = (uint64_t)key->number;
    uint64_t sum = (uintptr_t)key->first * factors[0] + (uintptr_t)key->second * factors[1] +
                   (number & UINT32_MAX) * factors[2] + (number >> 32) * factors[3];

    return (uint32_t)((sum ^ sum >> 32) * UINT64_C(0x9e3779b97f4a7c15) >> 32) | 1;
}

static void
begin_table(kafka_table *table)
{
    for (unsigned i = 0; !tables && i < G_N_ELEMENTS(factors); i++)
        factors[i] = (uint64_t)g_random_int() << 32 | g_random_int() | 1;
    table->next = tables;
    tables = table;
}

static void
unlist(node *removed)
{
    if (removed->older)
        removed->older->newer = removed->newer;
    else
        removed->table->oldest = removed->newer;
    if (removed->newer)
        removed->newer->older = removed->older;
    else
        removed->table->newest = removed->older;
}

static void
list_as_newest(node *added)
{
    kafka_table *table = added->table;

    added->used = kafka_now.ns;
    added->older = table->newest;
    added->newer = NULL;
    if (table->newest)
        table->newest->newer = added;
    else
        table->oldest = added;
    table->newest = added;
}

static bool
is_full(const kafka_table *table)
{
    return kafka_table_size(table) > kafka_max_entries && table->lifetime != KAFKA_LASTING;
}

static inline node *
find_node(const kafka_hash_index *lookup, const kafka_key *key)
{
    uint32_t hash = hash_of(key);

    for (uint32_t slot = kafka_first_slot(lookup, hash); lookup->hashes[slot] != 0;
         slot = kafka_next_slot(lookup, slot)) {
        if (lookup->hashes[slot] != hash)
            continue;
        node *at = lookup->items[slot];
        if (at->key.first == key->first && at->key.second == key->second && at->key.number == key->number)
            return at;
    }
    return NULL;
}

static inline node *
use_node(kafka_table *table, const kafka_key *key)
{
    node *at = kafka_table_size(table) > 0 ? find_node(&table->by_hash, key) : NULL;

    if (at && !savepoint_pool && table->lifetime != KAFKA_LASTING &&
        (kafka_now.ns - at->used >= RESOLUTION || kafka_table_size(table) >= kafka_max_entries)) {
        unlist(at);
        list_as_newest(at);
    }
    return at;
}

void *
kafka_table_find(kafka_table *table, kafka_key key)
{
    return hand_out(use_node(table, &key));
}

static wmem_allocator_t *
pool_of(const kafka_table *table)
{
    if (table->lifetime != KAFKA_LASTING)
        return NULL;
    if (!lasting_pool)
        lasting_pool = wmem_allocator_new(WMEM_ALLOCATOR_BLOCK);
    return lasting_pool;
}

static void
free_node(node *freed)
{
    wmem_free(pool_of(freed->table), (char *)freed - bytes_before_node(freed->table));
}

static void
join_owner(node *added, kafka_owner *owner)
{
    *membership_of(added) = (membership){ owner->first, &owner->first };
    if (owner->first)
        membership_of(owner->first)->link = &membership_of(added)->sibling;
    owner->first = added;
}

static void
leave_owner(const membership *left)
{
    *left->link = left->sibling;
    if (left->sibling)
        membership_of(left->sibling)->link = left->link;
}

/* Not inlined, so that finding an entry needs no stack frame. */
static G_GNUC_NO_INLINE void *
add_entry(kafka_table *table, const kafka_key *key)
{
    if (!table->by_hash.hashes)
        begin_table(table);

    char *memory = wmem_alloc0(pool_of(table), bytes_before_node(table) + sizeof(node) + table->entry_size);
    node *added = (node *)(void *)(memory + bytes_before_node(table));
    added->key = *key;
    added->table = table;
    added->savepoint = savepoints;
    kafka_index_add(&table->by_hash, hash_of(key), added);
    list_as_newest(added);
    if (table->has_owners)
        join_owner(added, (kafka_owner *)key->first);
    if (is_full(table))
        is_any_full = true;
    if (savepoint_pool)
        note_change(added + 1, NULL, 0);
    return added + 1;
}

void *
kafka_table_get(kafka_table *table, kafka_key key)
{
    node *found = use_node(table, &key);

    return found ? hand_out(found) : add_entry(table, &key);
}

bool
kafka_table_add(kafka_table *table, kafka_key key)
{
    unsigned count = kafka_table_size(table);

    kafka_table_get(table, key);
    return kafka_table_size(table) > count;
}

void
kafka_table_remove(void *entry)
{
    if (!entry)
        return;

    node *removed = node_of(entry);
    kafka_release_owned(&removed->owned);
    kafka_index_remove(&removed->table->by_hash, hash_of(&removed->key), removed);
    unlist(removed);
    if (removed->table->has_owners)
        leave_owner(membership_of(removed));
    free_node(removed);
}

static void
end_entry(node *ending)
{
    if (ending->table->conclude)
        ending->table->conclude(ending + 1);
    kafka_table_remove(ending + 1);
}

void
kafka_release_owned(kafka_owner *owner)
{
    while (owner->first)
        end_entry(owner->first); /* NOLINT(clang-analyzer-unix.Malloc): it unlinks itself */
}

const kafka_key *
kafka_key_of(const void *entry)
{
    return &node_of(entry)->key;
}

kafka_owner *
kafka_owner_of(const void *entry)
{
    return &node_of(entry)->owned;
}

/* -------------------------------------------------------------------------------------------------------- iteration */

void *
kafka_table_first(const kafka_table *table)
{
    return hand_out(table->oldest);
}

void *
kafka_table_next(const void *entry)
{
    return hand_out(node_of(entry)->newer);
}

static void *
first_sibling(const kafka_table *table, node *at)
{
    while (at && at->table != table)
        at = membership_of(at)->sibling;
    return hand_out(at);
}

void *
kafka_first_owned(const kafka_table *table, const kafka_owner *owner)
{
    return first_sibling(table, owner->first);
}

void *
kafka_next_owned(const void *entry)
{
    return first_sibling(node_of(entry)->table, membership_of(node_of(entry))->sibling);
}

void
kafka_table_conclude(kafka_table *table)
{
    for (void *entry = kafka_table_first(table); entry; entry = kafka_table_next(entry))
        table->conclude(entry);
}

/* ----------------------------------------------------------------------------------------------------------- expiry */

static bool
has_expired(const node *entry)
{
    const kafka_table *table = entry->table;

    if (table->lifetime == 0 && table->has_owners)
        return false;
    return kafka_now.ns - entry->used > (table->lifetime ? table->lifetime : KAFKA_DEFAULT_LIFETIME);
}

static G_GNUC_NO_INLINE void
end_old_entries(void)
{
    is_any_full = false;
    last_expiry = kafka_now.ns;
    for (kafka_table *table = tables; table; table = table->next) {
        /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): an entry unlinks itself when it ends */
        while (table->oldest && (has_expired(table->oldest) || is_full(table))) {
            if (table->content && !has_expired(table->oldest))
                table->evicted++;
            end_entry(table->oldest);
        }
    }
}

void
kafka_expire_entries(void)
{
    if (is_any_full || kafka_now.ns - last_expiry >= RESOLUTION)
        end_old_entries();
}

uint64_t
kafka_entry_count(void)
{
    uint64_t count = 0;

    for (const kafka_table *table = tables; table; table = table->next)
        if (!table->is_optional)
            count += kafka_table_size(table);
    return count;
}

const kafka_table *
kafka_next_table(const kafka_table *previous)
{
    return previous ? previous->next : tables;
}

const kafka_table *
kafka_next_overflowed(const kafka_table *previous)
{
    const kafka_table *table = kafka_next_table(previous);

    while (table && table->evicted == 0)
        table = table->next;
    return table;
}

void
kafka_reset_tables(void)
{
    changes = NULL;
    g_clear_pointer(&savepoint_pool, wmem_destroy_allocator);
    while (tables) {
        for (node *at = tables->oldest, *next; at && tables->lifetime != KAFKA_LASTING; at = next) {
            next = at->newer;
            free_node(at);
        }
        drop_newest_table();
    }
    g_clear_pointer(&lasting_pool, wmem_destroy_allocator);
    last_expiry = 0;
}
