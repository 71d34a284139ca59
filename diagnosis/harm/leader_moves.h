/* leader_moves.h
 * When leadership moved from one node to another, for timelines
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_LEADER_MOVES_H
#define KAFKA_DIAGNOSIS_HARM_LEADER_MOVES_H

#include "cluster/brokers.h"

/** The changes between two nodes that responses have shown within one second of the clock. */
typedef struct {
    const kafka_node *from, *to;
    kafka_moment first, last;
    unsigned partitions;
} kafka_leader_move;

/** The first one; kafka_table_next() finds the others. */
const kafka_leader_move *kafka_first_leader_move(void);

#endif
