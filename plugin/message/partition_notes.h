/* partition_notes.h
 * What the Info column says of a partition in parentheses: its leader, its replicas, and so on
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_PARTITION_NOTES_H
#define KAFKA_MESSAGE_PARTITION_NOTES_H

#include "info_scope.h"

/** Is something amiss with the partition, so that it is named before others even without an error code? */
static inline bool
kafka_is_notable(const kafka_partition_row *row)
{
    const kafka_replicas *replicas = row->replicas;

    if (replicas)
        return row->is_leaderless || replicas->offline || (replicas->in_sync && replicas->listed & ~replicas->in_sync);
    return row->is_redirected || (row->diverging && row->diverging->value.number >= 0);
}

/** Appends the notes on a partition, if it has any: " (no leader, offline 2)". */
void kafka_append_partition_notes(const kafka_info_scope *scope, const kafka_partition_row *row);

#endif
