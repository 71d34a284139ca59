/* clients.h
 * Who writes and reads what: the traffic of each client, by topic and direction
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_CLIENTS_H
#define KAFKA_DIAGNOSIS_HARM_CLIENTS_H

#include "diagnosis/core/analyzer.h"
#include "summary/gaps.h"

/* Nothing is counted without KAFKA_NEEDS_CLIENT_COUNTS. */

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
    KAFKA_USED_BROKER, /* a kafka_broker */
    KAFKA_DETAILS
} kafka_detail;

/**
 * What a client has done with a topic in one direction. Each client also has a usage without topic and direction, for
 * all of its requests. A table entry that lasts. Moments are zero until they are known.
 */
typedef struct {
    const kafka_client *client;
    const kafka_topic *topic;
    kafka_flow flow;
    bool is_active;     /* with a topic: more than offsets were exchanged. Without: it has connected, or sent data */
    uint8_t gaps;       /* why its count is partial; 0: it is whole */
    bool is_idempotent; /* a batch had a producer ID */
    bool is_follower;   /* it is a broker that replicates */
    bool has_id, has_acks;
    uint8_t id[16];  /* the topic's latest */
    uint8_t codecs;  /* see kafka_record_counts */
    int16_t acks;    /* of the last request */
    int64_t refused; /* 1 + the partition whose fetch offset is out of range; 0: none */
    uint64_t records, bytes, batches;
    uint64_t markers;                           /* control records, which are among `records` */
    uint64_t unacquired;                        /* likewise those that a member of a share group must skip */
    uint64_t repeated, unacknowledged;          /* likewise those delivered before, and those rejected or unanswered */
    kafka_moment first_progress, last_progress; /* records were acknowledged, or delivered for the first time */
    kafka_moment last_records;                  /* the last message with records */
    int64_t newest_timestamp;                   /* in that message, in milliseconds */

    /* Without a topic */
    kafka_moment first_contact;
    struct {
        uint64_t requests, connections, bytes; /* of all APIs, and in both directions */
    } all;
    bool has_flow[KAFKA_FLOWS];  /* it has sent such a request, which need not name a topic */
    uint8_t unread[KAFKA_FLOWS]; /* the gaps that concern all topics */
    bool is_older;               /* one of its connections began before the capture */
    bool is_legacy;              /* it speaks the protocol of Kafka 0.7 */

    /* Private */
    uint64_t low_partitions;
    const void *recent[KAFKA_DETAILS];
} kafka_usage;

/** The first usage of the capture; kafka_table_next() finds the others. */
const kafka_usage *kafka_first_usage(void);

/** NULL if there is none. */
const kafka_usage *kafka_find_usage(const kafka_client *client, const kafka_topic *topic, kafka_flow flow);

/** Adds the values of a detail to a set. */
void kafka_collect_details(const kafka_usage *usage, kafka_detail detail, GHashTable *set);

/** Adds the partitions to a table as its keys, with GINT_TO_POINTER(). Their values are NULL. */
void kafka_collect_partitions(const kafka_usage *usage, GHashTable *table);

/** Adds names such as "Produce v2" to an array that frees them, for the usage without a topic. */
void kafka_collect_removed_versions(const kafka_usage *usage, GPtrArray *names);

/** According to Metadata; NULL if it is unknown. */
const char *kafka_rack_of(const kafka_broker *broker);

#endif
