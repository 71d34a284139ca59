/* short_names.c
 * Shortens the names in a column so that they still differ
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "short_names.h"

#include <string.h>
#include <wsutil/wmem/wmem.h>

#include "terminal.h"

#define ELLIPSIS ".."

char *
kafka_shorten_name(const char *name, int width, int cut)
{
    int length = kafka_columns_of(name);

    if (length <= width)
        return g_strdup(name);

    int head_bytes = (int)(kafka_skip_columns(name, cut) - name);
    int tail_width = width - cut - (int)strlen(ELLIPSIS);
    const char *tail = kafka_skip_columns(name, length - tail_width);
    if (kafka_columns_of(tail) > tail_width) /* the cut is within a wide character */
        tail = kafka_skip_columns(tail, 2);
    return g_strdup_printf("%.*s" ELLIPSIS "%s", head_bytes, name, tail);
}

static unsigned
count_distinct(GHashTable *names, int width, int cut)
{
    GHashTable *shortened = g_hash_table_new_full(wmem_str_hash, g_str_equal, g_free, NULL);
    GHashTableIter all;
    void *name;

    for (g_hash_table_iter_init(&all, names); g_hash_table_iter_next(&all, &name, NULL);)
        g_hash_table_add(shortened, kafka_shorten_name(name, width, cut));

    unsigned count = g_hash_table_size(shortened);
    g_hash_table_unref(shortened);
    return count;
}

int
kafka_choose_cut(const GPtrArray *names, int width)
{
    GHashTable *long_names = g_hash_table_new(wmem_str_hash, g_str_equal);
    int kept = width - (int)strlen(ELLIPSIS);
    int middle = kept - kept / 2;
    int best_cut = middle;
    unsigned best_count = 0;

    for (unsigned i = 0; i < names->len; i++)
        if (names->pdata[i] && kafka_columns_of(names->pdata[i]) > width)
            g_hash_table_add(long_names, names->pdata[i]);

    /* The cuts alternate around the middle, and cover 0 to `kept`. */
    for (int step = 0; step <= kept && best_count < g_hash_table_size(long_names); step++) {
        int distance = (step + 1) / 2;
        int cut = step % 2 == 0 ? middle + distance : middle - distance;
        unsigned count = count_distinct(long_names, width, cut);
        if (count > best_count) {
            best_count = count;
            best_cut = cut;
        }
    }
    g_hash_table_unref(long_names);
    return best_cut;
}
