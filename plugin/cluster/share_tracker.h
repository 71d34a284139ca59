/* share_tracker.h
 * What becomes of the records that the members of share groups acquire and acknowledge (KIP-932)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_SHARE_TRACKER_H
#define KAFKA_CLUSTER_SHARE_TRACKER_H

#include "names.h"
#include "state/clock.h"
#include "summary/acknowledgements.h"

/*
 * Every output that names the outcome of such a record asks a tracker. Each has one of its own, because the diagnosis
 * reads the first pass, and a statistic may read the second.
 */
typedef struct kafka_share_tracker kafka_share_tracker;

typedef enum {
    KAFKA_ACK_AWAITED, /* The capture does not show the result. */
    KAFKA_ACK_APPLIED,
    KAFKA_ACK_IGNORED, /* It was late, and got no error. A broker returns none below the start offset of the group. */
    KAFKA_ACK_REFUSED  /* The broker takes back all acknowledgements of the partition, so they may be sent again. */
} kafka_ack_result;

/** Consecutive offsets of a partition. */
typedef struct {
    uint8_t topic_id[GUID_LEN];
    int32_t partition;
    int64_t first, last;
} kafka_share_range;

/** Offsets that a member has acknowledged with one type, and that have the same result. */
typedef struct {
    kafka_share_range range;
    const kafka_topic *topic; /* as it was known when they were sent */
    kafka_acknowledge_type type;
    kafka_ack_result result;
    int16_t error;    /* with which they were refused */
    bool is_late;     /* The records had gone to another member before. */
    bool is_unlisted; /* The response has no error, but omits the partition, which Kafka never does. */
} kafka_share_ack;

/** Offsets that a member held, and that another one has now acquired. */
typedef struct {
    kafka_share_range range;
    const char *member;
} kafka_share_takeover;

/** What a message has changed. It is valid until the tracker gets the next message. */
typedef struct {
    const char *group, *member; /* NULL: the request is unknown, and all else is zero */
    uint64_t request;           /* identifies the request, from 1 */
    kafka_moment sent;
    const kafka_share_ack *acks; /* those of the request, in its order. A response gives them their results. */
    const kafka_share_takeover *takeovers;
    unsigned ack_count, takeover_count;
} kafka_share_news;

/** The tracker ends with `scope`. */
kafka_share_tracker *kafka_new_share_tracker(wmem_allocator_t *scope);

/** Forgets all messages. This is necessary if the tracker outlasts the capture. */
void kafka_reset_share_tracker(kafka_share_tracker *tracker);

/**
 * Takes each message of ShareFetch and ShareAcknowledge. Its summary needs the group, the member, the acquired ranges
 * with their delivery counts, the errors, and KAFKA_ACKNOWLEDGEMENT_ROLES.
 */
kafka_share_news kafka_track_shares(kafka_share_tracker *tracker, const kafka_message_summary *message,
                                    kafka_moment now);

#endif
