/* client_usage.h
 * What a client has done with a topic in one direction
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_CLIENT_USAGE_H
#define KAFKA_DIAGNOSIS_HARM_CLIENT_USAGE_H

#include "diagnosis/core/analyzer.h"
#include "summary/gaps.h"

typedef enum {
    KAFKA_NO_FLOW,
    KAFKA_PRODUCED,
    KAFKA_FETCHED,
    KAFKA_FLOWS
} kafka_flow;

/** A usage may have several of each, because processes share client IDs. Values are escaped names, except as noted. */
typedef enum {
    KAFKA_USED_SOFTWARE,
    KAFKA_USED_USER,
    KAFKA_USED_GROUP,
    KAFKA_USED_TRANSACTION,
    KAFKA_USED_RACK,
    KAFKA_USED_ACKS,        /* "all", or the number */
    KAFKA_USED_IDEMPOTENCE, /* "idempotent" or "not idempotent" */
    KAFKA_USED_BROKER,      /* a kafka_broker */
    KAFKA_DETAILS
} kafka_detail;

/** Which deliveries were new to a reader. */
typedef struct {
    uint64_t repeated;        /* a lower bound of the records that it had received before, without markers */
    kafka_moment first, last; /* the responses with new records */
} kafka_deliveries;

/** The latest value of a detail, and the records that have had it since it last changed. */
typedef struct {
    const void *given, *kept;
    uint64_t records;
} kafka_recent_detail;

/**
 * What a client has done with a topic in one direction. Each client also has a usage without topic and direction, for
 * all of its requests. A table entry that lasts. Moments are zero until they are known.
 * Fetches whose group is known have a usage for each group.
 */
typedef struct kafka_usage {
    const kafka_client *client;
    const kafka_topic *topic;
    const char *group;             /* NULL: unknown */
    struct kafka_usage *ungrouped; /* with a group: the usage of the same client and topic without one */
    kafka_flow flow;
    bool is_share_consumer;
    bool is_active;     /* with a topic: more than offsets were exchanged. Without: it has connected, or sent data */
    uint8_t gaps;       /* why its count is partial; 0: it is whole */
    bool is_idempotent; /* a batch had a producer ID */
    bool is_follower;   /* it is a broker that replicates */
    bool has_id;
    uint8_t id[16];      /* the topic's latest */
    uint8_t codecs;      /* see kafka_record_counts */
    int16_t acks;        /* of the last request */
    uint32_t acks_frame; /* the frame of that request; 0: there is none */
    int64_t refused;     /* 1 + the partition whose fetch offset is out of range; 0: none */
    uint64_t records, bytes, batches;
    uint64_t markers;                           /* control records, which are among `records` */
    uint64_t unacquired;                        /* likewise those that a member of a share group must skip */
    uint64_t aborted;                           /* likewise those that a read_committed consumer discards */
    uint64_t unacknowledged;                    /* likewise those that were rejected or unanswered */
    kafka_moment first_progress, last_progress; /* records were acknowledged */
    kafka_deliveries to_client;                 /* if the client is taken as one reader */
    kafka_deliveries to_group; /* if each group is a reader, and so is each connection whose group is unknown */
    kafka_moment last_records; /* the last message with records */
    int64_t newest_timestamp;  /* in that message, in milliseconds */
    wmem_array_t *frames; /* of uint32_t: the messages with records. It needs a group and KAFKA_NEEDS_GROUP_FRAMES */

    /* Without a topic */
    kafka_moment first_contact;
    struct {
        uint64_t requests, connections, bytes; /* of all APIs, and in both directions */
        uint64_t refused_logins;               /* in a token or by a close; an error code may follow */
    } all;
    bool has_flow[KAFKA_FLOWS];  /* it has sent such a request, which need not name a topic */
    uint8_t unread[KAFKA_FLOWS]; /* the gaps that concern all topics */
    bool is_older;               /* one of its connections began before the capture */
    bool has_gaps;               /* some of its requests or responses may not have been decoded */
    bool has_several_groups;     /* unlike in kafka_client, those whose offsets it only uses count too */
    bool has_resumed;            /* it has asked for the committed offsets of its group */
    bool is_legacy;              /* it speaks the protocol of Kafka 0.7 */

    /* Private */
    uint64_t low_partitions;
    const char *asked_group; /* in its last OffsetFetch */
    kafka_recent_detail recent[KAFKA_DETAILS];
} kafka_usage;

/** The records that its application has sent or gets to read, and those of aborted transactions. */
static inline uint64_t
kafka_records_of_usage(const kafka_usage *usage)
{
    return usage->records - usage->markers - usage->unacquired;
}

static inline bool
kafka_has_batch_size(const kafka_usage *usage)
{
    return usage->batches > usage->markers && !usage->gaps;
}

/** It requires kafka_has_batch_size(). A marker is a batch of its own, and does not count. */
static inline double
kafka_records_per_batch(const kafka_usage *usage)
{
    return (double)(usage->records - usage->markers) / (double)(usage->batches - usage->markers);
}

#endif
