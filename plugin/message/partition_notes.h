/* partition_notes.h
 * What the Info column says of a partition in parentheses: its leader, its replicas, and so on
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_PARTITION_NOTES_H
#define KAFKA_MESSAGE_PARTITION_NOTES_H

#include "info_scope.h"

/** Partitions of a higher rank are named before others, even without an error code. */
typedef enum {
    KAFKA_ORDINARY,
    KAFKA_NOTABLE,
    KAFKA_LEADERLESS
} kafka_partition_rank;

static inline kafka_partition_rank
kafka_rank_of(const kafka_partition_row *row)
{
    const kafka_replicas *replicas = row->replicas;

    if (replicas && row->is_leaderless)
        return KAFKA_LEADERLESS;

    bool is_notable = replicas ? replicas->offline || (replicas->in_sync && replicas->listed & ~replicas->in_sync)
                               : row->is_redirected || (row->diverging && row->diverging->value.number >= 0);
    return is_notable ? KAFKA_NOTABLE : KAFKA_ORDINARY;
}

/** Returns the host and the port of a broker that a message lists. */
const char *kafka_broker_in_info(const kafka_info_scope *scope, const kafka_broker_row *broker);

/** Appends the notes on a partition, if it has any: " (no leader, offline [2])". */
void kafka_append_partition_notes(const kafka_info_scope *scope, const kafka_partition_row *row);

/** Appends ", leader 1 epoch 3" if the partition is the metadata log, has no error, and names its leader. */
void kafka_append_quorum_leader(const kafka_info_scope *scope, const kafka_partition_row *row);

#endif
