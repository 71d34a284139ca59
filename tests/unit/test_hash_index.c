/* test_hash_index.c
 * The index of the plugin's tables
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <glib.h>

#include "state/hash_index.h"

#define ITEMS 100
#define STEPS 3000

typedef struct {
    uint32_t hash;
    bool is_added;
} item;

static unsigned
times_found(const kafka_hash_index *index, const item *wanted)
{
    unsigned count = 0;

    for (uint32_t slot = kafka_first_slot(index, wanted->hash); index->hashes[slot] != 0;
         slot = kafka_next_slot(index, slot))
        if (index->hashes[slot] == wanted->hash && index->items[slot] == wanted)
            count++;
    return count;
}

/* Adds and removes items at random. Their hashes are among `distinct` values, of which the highest is the last slot's.
 */
static void
test_random_changes(const void *distinct)
{
    g_autoptr(GRand) random = g_rand_new_with_seed(1);
    uint32_t values = GPOINTER_TO_UINT(distinct);
    kafka_hash_index index = { 0 };
    item items[ITEMS];
    unsigned count = 0;

    for (unsigned i = 0; i < ITEMS; i++)
        items[i] = (item){ UINT32_MAX - g_rand_int(random) % values * (UINT32_MAX / values), false };
    for (unsigned step = 0; step < STEPS; step++) {
        item *changed = &items[g_rand_int(random) % ITEMS];
        if (changed->is_added) {
            kafka_index_remove(&index, changed->hash, changed);
            count--;
        } else {
            kafka_index_add(&index, changed->hash, changed);
            count++;
        }
        changed->is_added = !changed->is_added;
        g_assert_cmpuint(index.count, ==, count);
        for (unsigned i = 0; i < ITEMS; i++)
            g_assert_cmpuint(times_found(&index, &items[i]), ==, items[i].is_added);
    }
    kafka_index_clear(&index);
}

int
main(int argc, char **argv)
{
    g_test_init(&argc, &argv, NULL);
    g_test_add_data_func("/hash-index/equal-hashes", GUINT_TO_POINTER(1), test_random_changes);
    g_test_add_data_func("/hash-index/overlapping-clusters", GUINT_TO_POINTER(12), test_random_changes);
    g_test_add_data_func("/hash-index/distinct-hashes", GUINT_TO_POINTER(1000000), test_random_changes);
    return g_test_run();
}
