/* positions.h
 * How far a group has read and committed a partition, and where it resumes
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_POSITIONS_H
#define KAFKA_DIAGNOSIS_MODEL_POSITIONS_H

#include "cluster/groups.h"

/*
 * A member that receives a partition asks for the committed offset (OffsetFetch), asks for the earliest or latest
 * offset if there is none (ListOffsets), and fetches from there. A Fetch names no group, so only this sequence ties it
 * to one. An application that seeks to an offset of its own does not complete the sequence.
 */

/** What a group has done with a partition since it last resumed it, or since the capture began. */
typedef struct {
    int64_t start, end;   /* the delivered offsets; equal if there are none */
    int64_t resumed_from; /* the committed offset at that time, or KAFKA_ABSENT */
    int64_t refused;      /* the offset of the last commit if that failed, or KAFKA_ABSENT */
    bool has_committed;
    kafka_moment first_delivery, last_delivery, refusal;
    kafka_connection_ref reader; /* of the last delivery, or of the request that resumed it */
    uint32_t known_at;           /* the frame of that */
} kafka_position;

/** A member begins to fetch a partition where its group's offsets, or auto.offset.reset, tell it to. */
typedef struct {
    const char *group;
    const kafka_topic *topic;
    int32_t partition;
    int64_t offset;
    int64_t committed;      /* KAFKA_ABSENT: the group has no offset for the partition */
    bool is_latest;         /* without one, the member has asked for the end of the log, and starts there */
    bool has_other_offsets; /* the group has committed partitions of the topic */
    bool was_topic_read;    /* by the group, before the OffsetFetch */
    bool is_added;          /* Metadata has shown the topic without this partition */
    kafka_moment asked;     /* the OffsetFetch response */
    kafka_position before;  /* `known_at` is 0 if the capture shows no earlier reader */
} kafka_resumption;

/** Applies a Metadata, OffsetFetch, ListOffsets, OffsetCommit or Fetch message, except for a Fetch request. */
void kafka_update_positions(const kafka_connection *connection, const kafka_message_summary *message,
                            const kafka_group_state *group);

/** Applies a partition of a consumer's Fetch request. True if it resumes the partition, and `resumption` was filled. */
bool kafka_resume_position(const kafka_connection *connection, const kafka_partition_row *row, kafka_moment now,
                           kafka_resumption *resumption);

#endif
