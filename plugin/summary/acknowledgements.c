/* acknowledgements.c
 * The offsets that a member of a share group acknowledges in a request (KIP-932)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "acknowledgements.h"

/* Reads the offsets of the next type. A batch has one type for all of its offsets, or one for each. */
static bool
read_type(kafka_acknowledgement_walk *walk, kafka_acknowledged *range)
{
    while (walk->field && walk->field->value.offset < walk->end) {
        const kafka_field *field = walk->field;

        walk->field = field->next;
        if (field->role == KAFKA_FIRST_OFFSET) {
            walk->next = field->value.number;
            walk->is_at_first_type = true;
        } else if (field->role == KAFKA_ACKNOWLEDGED_LAST_OFFSET) {
            walk->last = field->value.number;
        } else if (field->role == KAFKA_ACKNOWLEDGE_TYPE && walk->next >= 0 && walk->next <= walk->last) {
            bool may_have_more = field->next ? field->next->role == field->role : walk->is_partial;
            bool is_for_all = walk->is_at_first_type && !may_have_more;
            *range = (kafka_acknowledged){ walk->next, is_for_all ? walk->last : walk->next, field };
            walk->next = range->last < walk->last ? range->last + 1 : KAFKA_ABSENT;
            walk->is_at_first_type = false;
            return true;
        }
    }
    return false;
}

bool
kafka_next_acknowledged(kafka_acknowledgement_walk *walk, kafka_acknowledged *range)
{
    if (!read_type(walk, range))
        return false;

    kafka_acknowledgement_walk ahead = *walk;
    kafka_acknowledged following;
    while (read_type(&ahead, &following) && following.first - 1 == range->last &&
           following.type->value.number == range->type->value.number) {
        range->last = following.last;
        *walk = ahead;
    }
    return true;
}
