/* leader_moves.c
 * When leadership moved from one node to another, for timelines
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "harm.h"

static kafka_table moves =
    KAFKA_TABLE_OF(kafka_leader_move, "leader changes", .lifetime = KAFKA_LASTING - 1); /* by both nodes and second */

static void
on_response(const kafka_event *event)
{
    for (const kafka_partition *changed = kafka_changed_partitions(); changed; changed = changed->next_changed) {
        if (!changed->former_leader || !changed->leader)
            continue;
        kafka_key key = { changed->former_leader, changed->leader, event->now.ns / KAFKA_SECOND };
        kafka_leader_move *move = kafka_table_get(&moves, key);
        if (move->partitions++ == 0)
            move->first = event->now;
        move->last = event->now;
        move->from = changed->former_leader;
        move->to = changed->leader;
    }
}

const kafka_analyzer kafka_leader_moves_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_METADATA, KAFKA_API_PRODUCE, KAFKA_API_FETCH),
    .on_response = on_response,
};

const kafka_leader_move *
kafka_first_leader_move(void)
{
    return kafka_table_first(&moves);
}
