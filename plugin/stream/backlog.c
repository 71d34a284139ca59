/* backlog.c
 * Segments that wait for a hole before them to be filled
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "backlog.h"

#define MAX_COST       ((size_t)32 << 20)
#define MAX_TOTAL_COST ((size_t)256 << 20)
#define COST_PER_CHUNK 128

static size_t total_cost;

kafka_chunk
kafka_slice(const kafka_chunk *chunk, uint64_t offset, uint64_t length)
{
    uint32_t start = (uint32_t)MIN(offset, chunk->captured);

    return (kafka_chunk){ chunk->data ? chunk->data + start : NULL, (uint32_t)MIN(length, chunk->captured - start),
                          (uint32_t)length, chunk->arrival };
}

static int
compare_positions(const void *a, const void *b, void *data _U_)
{
    uint64_t x = ((const kafka_held *)a)->position, y = ((const kafka_held *)b)->position;

    return (x > y) - (x < y);
}

static size_t
cost_of(const kafka_chunk *chunk)
{
    return COST_PER_CHUNK + (chunk->data ? chunk->captured : 0);
}

static void
insert_before(kafka_backlog *backlog, GSequenceIter *next, uint64_t position, kafka_chunk chunk)
{
    kafka_held *held = (kafka_held *)g_malloc(sizeof *held + (chunk.data ? chunk.captured : 0));

    held->position = position;
    held->chunk = chunk;
    if (chunk.data)
        held->chunk.data = (const uint8_t *)memcpy(held->bytes, chunk.data, chunk.captured);
    g_sequence_insert_before(next, held);
    backlog->cost += cost_of(&chunk);
    total_cost += cost_of(&chunk);
}

uint32_t
kafka_backlog_add(kafka_backlog *backlog, uint64_t position, const kafka_chunk *chunk)
{
    kafka_held key = { .position = position };
    uint64_t at = position, end = position + chunk->length;
    uint32_t added = 0;

    if (!backlog->chunks)
        backlog->chunks = g_sequence_new(g_free);

    GSequenceIter *next = g_sequence_iter_prev(g_sequence_search(backlog->chunks, &key, compare_positions, NULL));
    for (; at < end; next = g_sequence_iter_next(next)) {
        const kafka_held *held = g_sequence_iter_is_end(next) ? NULL : (const kafka_held *)g_sequence_get(next);
        uint64_t stop = held ? MIN(held->position, end) : end;
        if (at < stop) {
            insert_before(backlog, next, at, kafka_slice(chunk, at - position, stop - at));
            added += (uint32_t)(stop - at);
        }
        at = held ? MAX(at, held->position + held->chunk.length) : end;
    }
    return added;
}

const kafka_held *
kafka_backlog_first(const kafka_backlog *backlog)
{
    return backlog->chunks ? (const kafka_held *)g_sequence_get(g_sequence_get_begin_iter(backlog->chunks)) : NULL;
}

void
kafka_backlog_remove_first(kafka_backlog *backlog)
{
    size_t cost = cost_of(&kafka_backlog_first(backlog)->chunk);

    backlog->cost -= cost;
    total_cost -= cost;
    g_sequence_remove(g_sequence_get_begin_iter(backlog->chunks));
    if (g_sequence_is_empty(backlog->chunks))
        g_clear_pointer(&backlog->chunks, g_sequence_free);
}

bool
kafka_backlog_is_full(const kafka_backlog *backlog)
{
    return backlog->cost > MAX_COST || total_cost > MAX_TOTAL_COST;
}
