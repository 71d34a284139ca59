/* first_segments.c
 * Copies of a side's first segments, in the order of their bytes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "first_segments.h"

#include <epan/wmem_scopes.h>

#define MAX_SEGMENTS 512

static bool
is_full(const kafka_first_segment *list, size_t max_bytes)
{
    size_t bytes = 0, segments = 0;

    for (const kafka_first_segment *kept = list; kept; kept = kept->next) {
        bytes += kept->length;
        segments++;
    }
    return bytes >= max_bytes || segments >= MAX_SEGMENTS;
}

bool
kafka_add_first_segment(kafka_first_segment **list, const kafka_tcp_segment *segment, size_t max_bytes)
{
    kafka_first_segment **place = list;

    for (; *place && !kafka_is_before(segment->sequence, (*place)->sequence); place = &(*place)->next)
        if ((*place)->sequence == segment->sequence && (*place)->length >= segment->captured)
            return true;
    if (is_full(*list, max_bytes))
        return false;

    kafka_first_segment *copy = wmem_alloc(wmem_file_scope(), sizeof *copy + segment->captured);
    *copy = (kafka_first_segment){ *place, segment->sequence, segment->acknowledgment, segment->captured };
    memcpy(copy->bytes, segment->payload, segment->captured);
    *place = copy;
    return true;
}

/* Returns the number of bytes from `sequence` to the first gap, and copies them unless `joined` is NULL. */
static uint32_t
join(const kafka_first_segment *list, uint32_t sequence, uint8_t *joined)
{
    uint32_t length = 0;

    for (const kafka_first_segment *kept = list; kept; kept = kept->next) {
        uint32_t repeated = sequence + length - kept->sequence;
        if (repeated >= kept->length)
            continue;
        if (joined)
            memcpy(joined + length, kept->bytes + repeated, kept->length - repeated);
        length += kept->length - repeated;
    }
    return length;
}

kafka_joined_bytes
kafka_join_first_segments(wmem_allocator_t *pool, const kafka_first_segment *list, uint32_t sequence)
{
    if (list && !list->next && list->sequence == sequence)
        return (kafka_joined_bytes){ list->bytes, list->length };

    uint8_t *joined = wmem_alloc(pool, join(list, sequence, NULL) + 1); /* An empty allocation would be NULL. */
    return (kafka_joined_bytes){ joined, join(list, sequence, joined) };
}

uint32_t
kafka_acknowledgment_with(const kafka_first_segment *list, uint32_t sequence)
{
    for (const kafka_first_segment *kept = list; kept; kept = kept->next)
        if (sequence - kept->sequence < kept->length)
            return kept->acknowledgment;
    return 0;
}

static void
drop_first(kafka_first_segment **list)
{
    kafka_first_segment *first = *list;

    *list = first->next;
    wmem_free(wmem_file_scope(), first);
}

void
kafka_drop_first_segments(kafka_first_segment **list, uint32_t sequence)
{
    while (*list && kafka_is_before((*list)->sequence, sequence))
        drop_first(list);
}

void
kafka_free_first_segments(kafka_first_segment **list)
{
    while (*list)
        drop_first(list);
}
