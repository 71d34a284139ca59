/* left_connections.c
 * The connections that have Kafka requests, but were left to the dissector of their port
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "left_connections.h"

static kafka_opening *first, *last;

void
kafka_leave_connection(kafka_opening *opening, const packet_info *pinfo)
{
    opening->is_left = true;
    if (opening->left_frame != 0)
        return;
    opening->left_frame = pinfo->num;
    opening->left_port = (uint16_t)pinfo->destport;
    if (last)
        last->next_left = opening;
    else
        first = opening;
    last = opening;
}

const kafka_opening *
kafka_next_left_connection(const kafka_opening *previous)
{
    const kafka_opening *next = previous ? previous->next_left : first;

    while (next && !next->is_left)
        next = next->next_left;
    return next;
}

void
kafka_forget_left_connections(void)
{
    first = last = NULL;
}
