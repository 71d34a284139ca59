/* aborted_transactions.c
 * Which fetched batches belong to the aborted transactions that their partition lists
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "aborted_transactions.h"

#include "records/record_batch.h"

/* The aborted transactions of one producer. */
typedef struct {
    wmem_array_t *first_offsets;
    unsigned ended; /* by a marker */
} aborted_list;

static int
compare_offsets(const void *first, const void *second)
{
    int64_t a = *(const int64_t *)first, b = *(const int64_t *)second;

    return (a > b) - (a < b);
}

static void
sort_aborted(void *producer _U_, void *list, void *unused _U_)
{
    wmem_array_sort(((aborted_list *)list)->first_offsets, compare_offsets);
}

/* Maps producer IDs to their lists. A read from tiered storage has no order (RemoteLogManager.addAbortedTransactions).
 */
static wmem_map_t *
list_aborted(wmem_allocator_t *pool, const kafka_partition_row *row)
{
    wmem_map_t *aborted = NULL;

    for (const kafka_field *field = row->fields; field; field = field->next) {
        if (field->role != KAFKA_ABORTED_PRODUCER_ID || !field->next || field->next->role != KAFKA_FIRST_OFFSET)
            continue;
        if (!aborted)
            aborted = wmem_map_new(pool, wmem_int64_hash, g_int64_equal);

        aborted_list *list = wmem_map_lookup(aborted, &field->value.number);
        if (!list) {
            list = wmem_new(pool, aborted_list);
            *list = (aborted_list){ wmem_array_new(pool, sizeof(int64_t)), 0 };
            wmem_map_insert(aborted, &field->value.number, list);
        }
        wmem_array_append_one(list->first_offsets, field->next->value.number);
    }
    if (aborted)
        wmem_map_foreach(aborted, sort_aborted, NULL);
    return aborted;
}

static bool
has_begun(const aborted_list *list, int64_t offset)
{
    return list && list->ended < wmem_array_get_count(list->first_offsets) &&
           *(const int64_t *)wmem_array_index(list->first_offsets, list->ended) <= offset;
}

/* As a consumer does it: a listed transaction lasts from its first offset to its marker. */
bool
kafka_pass_batch(kafka_aborted_walk *walk, const kafka_batch_header *header)
{
    if (!(header->attributes & KAFKA_BATCH_IS_TRANSACTIONAL))
        return false;
    if (walk->row) {
        walk->by_producer = list_aborted(walk->pool, walk->row);
        walk->row = NULL;
    }

    aborted_list *list = walk->by_producer ? wmem_map_lookup(walk->by_producer, &header->producer.id) : NULL;
    if (!header->is_control)
        return has_begun(list, header->base_offset);
    while (has_begun(list, header->base_offset))
        list->ended++;
    return false;
}
