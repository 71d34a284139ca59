/* omissions.c
 * Messages from which the bytes of records are omitted
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "omissions.h"

static kafka_omissions current;

kafka_omissions
kafka_set_omissions(kafka_omissions omissions)
{
    kafka_omissions previous = current;

    current = omissions;
    return previous;
}

kafka_omissions
kafka_copy_omissions(wmem_allocator_t *scope, const tvbuff_t *tvb)
{
    if (tvb != current.tvb || current.count == 0)
        return (kafka_omissions){ 0 };
    return (kafka_omissions){ tvb, wmem_memdup(scope, current.runs, current.count * sizeof *current.runs),
                              current.count };
}

/* The number of runs that end at or before `offset`. */
static unsigned
runs_before(uint32_t offset, bool is_wire_offset)
{
    unsigned low = 0, high = current.count;

    while (low < high) {
        unsigned middle = low + (high - low) / 2;
        const kafka_omission *run = &current.runs[middle];
        if (run->offset + (is_wire_offset ? run->total : 0) <= offset)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static uint32_t
total_of(unsigned runs)
{
    return runs > 0 ? current.runs[runs - 1].total : 0;
}

uint32_t
kafka_wire_offset(const tvbuff_t *tvb, uint32_t offset)
{
    return tvb == current.tvb ? offset + total_of(runs_before(offset, false)) : offset;
}

uint32_t
kafka_wire_length(const tvbuff_t *tvb, uint32_t start, uint32_t end)
{
    return kafka_wire_offset(tvb, end) - kafka_wire_offset(tvb, start);
}

uint32_t
kafka_kept_length(const tvbuff_t *tvb, uint32_t start, uint32_t wire_length)
{
    if (tvb != current.tvb)
        return wire_length;

    uint32_t wire_end = kafka_wire_offset(tvb, start) + wire_length;
    unsigned runs = runs_before(wire_end, true);
    uint32_t end = wire_end - total_of(runs);
    return (runs < current.count ? MIN(end, current.runs[runs].offset) : end) - start;
}

bool
kafka_hides_batches(const tvbuff_t *tvb, uint32_t end)
{
    unsigned runs = tvb == current.tvb ? runs_before(end, false) : 0;

    return end > tvb_captured_length(tvb) ||
           (runs > 0 && current.runs[runs - 1].offset == end && current.runs[runs - 1].hides_batches);
}
