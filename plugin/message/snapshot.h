/* snapshot.h
 * Reassembles metadata snapshots
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_SNAPSHOT_H
#define KAFKA_MESSAGE_SNAPSHOT_H

#include "types/text.h"

/*
 * FetchSnapshot (KIP-630) returns a snapshot in fragments that begin and end anywhere, also within a batch. Topic name,
 * partition, end offset and epoch identify the snapshot, and each fragment has its position. A follower may fetch them
 * over several connections.
 */

/** Fields that precede a fragment in a message; initially zero. */
typedef struct {
    kafka_name topic;
    int64_t partition;
    int64_t end_offset;                 /* together with `epoch`, the snapshot's ID */
    int64_t epoch;
    int64_t size;
    int64_t position;
} kafka_snapshot_fragment;

/**
 * Handles a field with one of the snapshot roles. The records themselves, which `r` has just read, are added to the
 * snapshot on the first pass. In the frame with the last fragment, the batches of the whole snapshot are shown, in a
 * data source of their own; the other frames link to it. A snapshot in a single fragment needs no reassembly.
 *
 * True if the records that were dissected last are those of a whole snapshot.
 */
bool kafka_snapshot_field(kafka_snapshot_fragment *fragment, kafka_reader *r, proto_tree *tree, kafka_role role,
                          const kafka_value *value);

/** Registers the fields of reassembled snapshots. */
void kafka_register_snapshot(void);

#endif
