/* resuming.h
 * Where a group resumes a partition after a rebalance or a restart
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_RESUMING_H
#define KAFKA_DIAGNOSIS_HARM_RESUMING_H

#include "ledger.h"

/*
 * A member that receives a partition asks for the committed offset (OffsetFetch), asks for the earliest or latest
 * offset if there is none (ListOffsets), and fetches from there. A Fetch names no group, so only this sequence ties it
 * to one. An application that seeks to an offset of its own does not complete the sequence.
 */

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
    kafka_moment asked;     /* the OffsetFetch response */
    kafka_tenure before;
} kafka_resumption;

/** Applies an OffsetFetch response to a member of `group`. */
void kafka_book_claims(const kafka_event *event, const char *group);

/** Applies a ListOffsets message. */
void kafka_book_listed_offsets(const kafka_event *event);

/** Before a Fetch request is booked: ties its connection to the group that it resumes a partition for. */
void kafka_bind_resuming_fetches(const kafka_event *event);

/** After it is booked: begins a new tenure of each partition that it resumes. */
void kafka_book_resumptions(const kafka_event *event, kafka_account *account);

/** True, once, if the current Fetch request resumes the partition of this row. Then `resumption` was filled. */
bool kafka_take_resumption(const kafka_event *event, const kafka_partition_row *row, kafka_resumption *resumption);

#endif
