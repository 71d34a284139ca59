/* members.h
 * Which member of a group owns a partition, and whether it is alive
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_MEMBERS_H
#define KAFKA_DIAGNOSIS_HARM_MEMBERS_H

#include "diagnosis/core/runs.h"
#include "ledger.h"

#define KAFKA_MAX_HEARTBEAT_GAP (16 * KAFKA_SECOND) /* group.consumer.max.heartbeat.interval.ms is 15 s */

/** The time for which a member has no partitions. */
typedef struct {
    kafka_sighting since; /* its empty assignment; zero: there is none */
    int32_t generation;
    int64_t last_heartbeat;
    int64_t interval;    /* the longest between heartbeats since then */
    unsigned heartbeats; /* since it has outlasted the rebalance */
} kafka_idleness;

/** A table entry. */
typedef struct {
    kafka_sighting heartbeat;  /* the last sign of life */
    kafka_moment seen_since;   /* without a long gap between these */
    int64_t poll_interval;     /* max.poll.interval.ms; 0: unknown */
    int64_t changed;           /* when its partitions may last have changed */
    int64_t worked, worked_on; /* its last commit of new offsets, and the earliest arrival of these records */
    int64_t moved;             /* its last commit that was not known to be a repetition, even if it was refused */
    uint64_t faults;           /* of the capture, on its connection to the coordinator */
    int32_t generation;        /* of the classic protocol; else 0 */
    bool is_leaving;           /* `heartbeat` is its request to leave */
    bool has_assignment;       /* the capture has its current one */
    kafka_moment rejoining;    /* since when it waits for a rebalance, if the capture ends meanwhile */

    /* See membership.c */
    kafka_run joins;
    kafka_idleness idle;
} kafka_member;

/** The first member of the capture; kafka_table_next() finds the others. */
const kafka_member *kafka_first_member(void);

/** The member ID, or the instance ID of a static member. */
const char *kafka_member_name(const kafka_member *member);

/** The `group` of the member's account. */
const char *kafka_member_group(const kafka_member *member);

/** The member that a request or its response is of; NULL if there is none. */
kafka_member *kafka_member_of(const kafka_event *event, kafka_account *account);

/** With the newer protocols, a member leaves with a heartbeat that has a negative epoch. */
static inline bool
kafka_leaves_by_heartbeat(const kafka_request *request)
{
    return kafka_is_epoch_heartbeat(request->exchange->api_key) && request->generation < 0;
}

/** Does the request of an event leave its group? */
static inline bool
kafka_leaves_group(const kafka_event *event)
{
    return event->message->exchange->api_key == KAFKA_API_LEAVE_GROUP || kafka_leaves_by_heartbeat(event->request);
}

/** Applies a request to join, to get an assignment or to leave, or a heartbeat. */
void kafka_book_membership_request(const kafka_event *event, kafka_account *account);

/** Applies the response to such a request. True if it shows that the member is alive and in the group. */
bool kafka_book_membership(const kafka_event *event, kafka_account *account, kafka_member *member);

/** The capture ends while a member waits for the response to JoinGroup or SyncGroup. */
void kafka_book_rejoining(const kafka_connection *connection, const kafka_request *request, kafka_account *account);

/** A member has committed a partition. */
void kafka_claim(const kafka_event *event, const kafka_member *member, kafka_reading *reading);

/** NULL if it is unknown. If the capture lacks the assignment, a member owns what it commits or its client fetches. */
kafka_member *kafka_owner_of_reading(kafka_reading *reading);

/** Has no member in the capture had the partition since the last assignment? One outside it may have it then. */
bool kafka_is_given_up(const kafka_reading *reading);

#endif
