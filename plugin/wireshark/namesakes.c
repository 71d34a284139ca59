/* namesakes.c
 * Lets statistics see the items of all fields that share a filter name
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "namesakes.h"

#include "scripts.h"

#define CACHE_SIZE 256

/* Some names have a hundred fields, so the search continues from where the previous one ended. */
static const header_field_info *
last_namesake(const header_field_info *field)
{
    static struct {
        const header_field_info *field, *last;
    } cache[CACHE_SIZE];
    unsigned slot = (unsigned)field->id % CACHE_SIZE;
    const header_field_info *last = cache[slot].field == field ? cache[slot].last : field;

    if (!last->same_name_next)
        return last;
    while (last->same_name_next)
        last = last->same_name_next;
    if (!kafka_is_script(last->parent)) {
        cache[slot].field = field;
        cache[slot].last = last;
    }
    return last;
}

int
kafka_find_counted_field(const header_field_info *field)
{
    const header_field_info *last = last_namesake(field);

    if (last->ref_type == HF_REF_TYPE_NONE || last->type != field->type || last->bitmask != field->bitmask)
        return field->id;
    return last->id;
}
