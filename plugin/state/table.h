/* table.h
 * Hash tables whose entries end, for the state of the cluster model and of analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATE_TABLE_H
#define KAFKA_STATE_TABLE_H

#include <stddef.h>
#include <stdint.h>

#include "clock.h"
#include "hash_index.h"

/*
 * An entry ends with its owner, when it has not been used for its lifetime, or when it is the least recently used one
 * of a table that is above its limit. The last two happen only between frames, so a pointer to an entry is valid for
 * the current frame. Beyond that, keys and entries may point only to their owners and to what lasts as long as the
 * capture: interned names, and entries of lasting tables such as clients, brokers, topics and groups.
 *
 * The dissection of a visited frame must add no entry. In a live capture, it may run after a savepoint, and the next
 * new frame would free that entry. tests/diagnosis/window checks this for every visit.
 */

#define KAFKA_DEFAULT_LIFETIME KAFKA_HOUR /* far above the intervals of clients: the longest default is ten minutes */
#define KAFKA_LASTING          INT64_MAX  /* as a lifetime: entries neither expire nor give way */

/** The preference: the maximum number of entries in a table. */
extern unsigned kafka_max_entries;

/** Something that entries belong to: a connection, or an entry. Initially zero. */
typedef struct {
    struct kafka_table_node *first;
} kafka_owner;

/** Pointers are compared by address. Unused members are zero. */
typedef struct {
    const void *first; /* the kafka_owner, if the table has owners */
    const void *second;
    int64_t number;
} kafka_key;

/** A table of fixed-size entries. Define it statically, with KAFKA_TABLE_OF(). */
typedef struct kafka_table {
    size_t entry_size;
    const char *content; /* what the entries are, in the plural, for the finding that some gave way; NULL: a cache */
    int64_t lifetime;    /* 0: KAFKA_DEFAULT_LIFETIME, or that of the owner */
    bool has_owners;
    bool is_optional;              /* what it holds depends on the statistics that run */
    void (*conclude)(void *entry); /* called before an entry ends, unless the capture is closed; may be NULL */

    /* Private */
    struct kafka_table *next;
    kafka_hash_index by_hash;
    struct kafka_table_node *oldest, *newest;
    uint64_t evicted;
} kafka_table;

/** KAFKA_TABLE_OF(type, content, ...): further arguments are designated initializers. */
#define KAFKA_TABLE_OF(type, ...) { .entry_size = sizeof(type), .content = __VA_ARGS__ }

/** The number of its entries. */
static inline unsigned
kafka_table_size(const kafka_table *table)
{
    return table->by_hash.count;
}

/** The entry with this key; NULL if there is none. It counts as used. */
void *kafka_table_find(kafka_table *table, kafka_key key);

/** The same, created as zero if necessary. Never NULL. */
void *kafka_table_get(kafka_table *table, kafka_key key);

/** Uses a table as a set. True if the key is new. */
bool kafka_table_add(kafka_table *table, kafka_key key);

/** Ends an entry and those that it owns, without concluding it. `entry` may be NULL. */
void kafka_table_remove(void *entry);

/** Iterates from the least recently used entry on; NULL at the end. The table must not be searched meanwhile. */
void *kafka_table_first(const kafka_table *table);
void *kafka_table_next(const void *entry);

/** Iterates over the entries of a table that have this owner, newest first; NULL at the end. */
void *kafka_first_owned(const kafka_table *table, const kafka_owner *owner);
void *kafka_next_owned(const void *entry);

const kafka_key *kafka_key_of(const void *entry);

/** An entry as the owner of others. */
kafka_owner *kafka_owner_of(const void *entry);

/** Concludes and ends the entries of an owner. */
void kafka_release_owned(kafka_owner *owner);

/** Concludes all entries of a table, and keeps them: the capture ends. */
void kafka_table_conclude(kafka_table *table);

/** Between frames: ends the entries that have expired, or that have to give way. */
void kafka_expire_entries(void);

/** The number of entries in the tables that are not optional. */
uint64_t kafka_entry_count(void);

/** Iterates over the tables that have had an entry; `previous` is NULL at first. */
const kafka_table *kafka_next_table(const kafka_table *previous);

/** Iterates over the tables in which entries had to give way before they expired; `previous` is NULL at first. */
const kafka_table *kafka_next_overflowed(const kafka_table *previous);

/**
 * Sets a savepoint: kafka_roll_back() takes back all changes to entries from here on, and frees the new entries. No
 * entry may end meanwhile. The diagnosis sets one before it judges a capture, because more frames may follow.
 */
void kafka_set_savepoint(void);

/** Includes other memory in the rollback, if there is a savepoint. To be called before the memory is changed. */
void kafka_save_for_rollback(void *memory, size_t size);

/** The allocator for text that entries point to. It lasts until the rollback if there is a savepoint. */
wmem_allocator_t *kafka_text_scope(void);

bool kafka_has_savepoint(void);

/** Returns to the savepoint and removes it. Does nothing if there is none. */
void kafka_roll_back(void);

/** Frees all entries when a capture is closed. Owners outside of tables must be gone, or not be used again. */
void kafka_reset_tables(void);

#endif
