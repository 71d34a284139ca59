/* batch_index.h
 * Which Produce wrote a fetched batch, and how its transaction ended
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_BATCH_INDEX_H
#define KAFKA_CLUSTER_BATCH_INDEX_H

#include "brokers.h"

/*
 * The first pass only appends events to a list. They are matched with each other when a result is first asked for, so
 * a capture in which nobody looks at a batch never builds the index.
 */

/** A single pass keeps at least this many events, and at most twice as many. */
#define KAFKA_RECENT_BATCH_EVENTS 20000

typedef enum {
    KAFKA_BATCH_PRODUCED,
    KAFKA_BATCH_ANSWERED, /* a partition in a Produce response */
    KAFKA_BATCH_FETCHED,
    KAFKA_MARKER_FETCHED,
    KAFKA_PARTITION_ADDED, /* by a producer's AddPartitionsToTxn */
    KAFKA_END_REQUESTED,   /* EndTxn */
    KAFKA_END_CONFIRMED
} kafka_batch_event_kind;

typedef enum {
    KAFKA_OUTCOME_UNKNOWN,
    KAFKA_ABORTED,
    KAFKA_COMMITTED
} kafka_transaction_outcome;

typedef struct kafka_batch_event {
    struct kafka_batch_event *next;
    const kafka_broker *broker; /* NULL: the cluster model does not run */
    uint64_t fingerprint;       /* of what a broker leaves unchanged in a batch, and of its partition */
    uint64_t source;            /* fetched: the connection's ID; else a hash of the transactional ID */
    int64_t offset;             /* produced: the number of records before it in its field, or KAFKA_ABSENT */
    int64_t producer_id;
    int64_t ns;                 /* of the message that `frame` means */
    uint8_t topic_id[GUID_LEN]; /* zero: none */
    uint32_t topic_name;        /* a hash; 0: none */
    uint32_t endpoint;          /* a hash of the broker's address and port */
    uint32_t frame, ordinal;    /* of the message; for a response without records, of its request */
    uint32_t repeat;            /* of the frame that has the event: see kafka_moment */
    uint32_t at;                /* byte offset in the message */
    uint32_t last_gap;          /* the last frame that showed bytes of the connection to be missing; 0: none */
    uint32_t crc;
    uint32_t rewritable;  /* a hash of the header fields that a broker may change; 0 in formats 0 and 1 */
    uint32_t offset_span; /* the last offset delta */
    int32_t partition;
    int16_t producer_epoch;
    int16_t error;
    uint8_t kind;    /* kafka_batch_event_kind */
    uint8_t outcome; /* kafka_transaction_outcome, as far as the message itself tells it */
    bool is_transactional;
} kafka_batch_event;

/** What the capture says of a batch. Frames are 0 if it does not have them. */
typedef struct {
    uint32_t produced_in;
    int64_t produced_ns;
    wmem_array_t *fetched_in; /* uint32_t; NULL: none */
    uint32_t ended_in;
    kafka_transaction_outcome outcome;
} kafka_batch_history;

/** Appends a copy of the event. First pass only. */
void kafka_add_batch_event(const kafka_batch_event *event);

/** The history of the batch at byte `at` of a message, allocated in `pool`; empty if it had no event. */
kafka_batch_history kafka_history_of_batch(wmem_allocator_t *pool, uint32_t frame, unsigned ordinal, uint32_t at);

/** The hash of a name for kafka_batch_event; 0 only if it is empty. */
uint32_t kafka_hash_name(kafka_span name);

/** Adds a number to a hash. */
static inline uint64_t
kafka_mix(uint64_t hash, uint64_t number)
{
    hash = (hash ^ number) * UINT64_C(0x9e3779b97f4a7c15);
    return hash ^ hash >> 29;
}

/** Called once. */
void kafka_register_batch_index(void);

#endif
