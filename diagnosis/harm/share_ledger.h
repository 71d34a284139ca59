/* share_ledger.h
 * The ledger of share groups: which records their members hold, and which have yet to be delivered
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_SHARE_LEDGER_H
#define KAFKA_DIAGNOSIS_HARM_SHARE_LEDGER_H

#include "cluster/share_tracker.h"
#include "share_outcomes.h"
#include "summary/record_counts.h"

/*
 * A share group has no committed offset. The leader of a partition locks records for one member, which acknowledges
 * each of them (KIP-932). So the account of such a group owns a queue for each partition, and a queue owns its locks.
 */

/** Adjoining records that were delivered, and are neither accepted nor rejected. */
typedef struct {
    int64_t first, last;
    int64_t holes;       /* At most so many of these offsets are markers, or were removed by compaction. */
    int16_t deliveries;  /* 0: unknown */
    kafka_moment since;  /* when the oldest of their current locks began */
    kafka_sighting seen; /* their last delivery, renewal or release, on the connection of the member */
    int64_t freed;       /* when the broker has answered their release; 0: it has not */
    bool is_released, is_renewed;
    bool has_expired; /* an earlier lock of these records has ended without an acknowledgement */
} kafka_lock;

/** What a share group has done with a partition. */
typedef struct {
    kafka_account *account;
    const kafka_topic *topic;
    int32_t partition;
    int64_t next;          /* the first offset that was never delivered, or KAFKA_ABSENT */
    int64_t first_end;     /* the first known end of the partition, which stands in for an unknown `next` */
    int64_t lock_duration; /* 0: unknown */
    kafka_sighting source; /* the last message of a member that lists the partition */
    bool is_forgotten;     /* that member has taken the partition out of its session */
    bool has_moved;        /* that message refers the member to another leader */
    bool is_partial;       /* locks had to give way, or the broker has refused to end some */
    int64_t drained;       /* a request sent at this time has found no record that was due for another delivery */
    int64_t delivered;     /* the time of the last delivery */
    int64_t others_seen;   /* the last delivery that shows one to a member outside the capture */
    unsigned unbroken;     /* the deliveries since then */
    uint32_t advanced_in;  /* the frame of the last first delivery */
    struct {
        uint32_t frame; /* the account's `lost_delivery` */
        int64_t end;    /* the first known end of the partition since then */
    } after_loss;
    unsigned lock_count;
    int64_t lock_serial;

    /* See share_stalls.c */
    kafka_moment progress; /* the last acknowledgement that took effect, other than a renewal */
    kafka_moment held;     /* since when members have held records without such progress */
    kafka_moment waiting;  /* since when undelivered records have waited without it */
    int64_t written;       /* the last write that a check has seen */
    struct {
        const kafka_client *client; /* NULL: none is open */
        kafka_moment began;
        int64_t since, until; /* the part that counts for its severity */
    } stall;
} kafka_queue;

/** It is created if necessary. */
kafka_queue *kafka_queue_of(kafka_account *account, const kafka_topic *topic, int32_t partition);

/** The first queue of the capture; kafka_table_next() finds the others. */
kafka_queue *kafka_first_queue(void);

/** This begins an iteration with kafka_next_owned(), in no order of offsets. */
kafka_lock *kafka_first_lock(const kafka_queue *queue);

/** To be called first for each message of a member that lists the partition. */
void kafka_book_queue_source(const kafka_event *event, kafka_queue *queue);

/** Applies a range of a ShareFetch response. */
void kafka_book_acquisition(const kafka_event *event, kafka_queue *queue, const kafka_acquired_range *range);

/**
 * Applies an acknowledgement that is not late. That is done when it is sent, because another member may get a released
 * record before the response.
 */
void kafka_book_acknowledgement(const kafka_event *event, kafka_queue *queue, const kafka_share_ack *ack);

/** Applies the broker's answer to the releases in the request that was `sent`. */
void kafka_book_answered_releases(const kafka_event *event, kafka_queue *queue, kafka_sighting sent, bool is_refused);

/** Applies a ShareFetch response without errors whose request has asked for records. */
void kafka_book_poll(const kafka_event *event);

/** Applies a request that closes the session of its connection, upon which the broker releases its locks. */
void kafka_book_closed_session(const kafka_event *event);

/** The partition may go on out of view, so its locks and its position become unknown. */
void kafka_forget_queue(kafka_queue *queue);

/** Has its broker turned out to be in another cluster? Another queue then goes on with the partition. */
bool kafka_is_queue_replaced(const kafka_queue *queue);

/** Brings `drained`, `first_end` and `after_loss` up to date. */
void kafka_update_queue(kafka_queue *queue);

/** Ends the locks of records that have long been passed over. When the capture ends, they are concluded instead. */
void kafka_retire_locks(kafka_queue *queue);

/**
 * Has the broker passed over these records although they were free? It delivers the lowest free offset first, so they
 * are archived, or are with a member outside the capture.
 */
bool kafka_is_passed_over(const kafka_queue *queue, const kafka_lock *lock);

/** Has the session of this connection been open since that time? */
bool kafka_is_session_open(kafka_connection_ref connection, int64_t since);

/** Does the member in `source` still ask for records, whether or not it gets some of other partitions? */
bool kafka_is_queue_polled(const kafka_queue *queue);

/** NULL if the end of the partition is unknown. */
const kafka_log *kafka_log_of_queue(const kafka_queue *queue);

/** A lower bound of the records that were never delivered; KAFKA_ABSENT if the capture cannot tell. */
int64_t kafka_undelivered_in(const kafka_queue *queue);

/** A lower bound of the records that the group has yet to finish. */
typedef struct {
    int64_t records;
    bool is_complete;
} kafka_backlog;

kafka_backlog kafka_backlog_of(const kafka_queue *queue);

/** For the member `concluded` of an analyzer. */
extern kafka_table kafka_queues;

#endif
