/* work_history.h
 * What each client has written and read over time, and how that has ended
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_WORK_HISTORY_H
#define KAFKA_DIAGNOSIS_HARM_WORK_HISTORY_H

#include "successors.h"
#include "view.h"

#define KAFKA_SLACK        KAFKA_SECOND        /* Events this close together count as simultaneous. */
#define KAFKA_LONG_SILENCE (10 * KAFKA_SECOND) /* the shortest one that is worth a word */

/** Work is a successful Produce or Fetch, even an empty one, or a commit that moves the group forward. */
typedef enum {
    KAFKA_WRITING,
    KAFKA_READING,
    KAFKA_ADMINISTERING,
    KAFKA_WORK_ROLES
} kafka_work_role;

/** The activity of a client that is not a node. */
static inline kafka_activity
kafka_activity_in(kafka_work_role role)
{
    if (role == KAFKA_WRITING)
        return KAFKA_WRITE;
    return role == KAFKA_READING ? KAFKA_READ : KAFKA_ADMINISTER;
}

/** One part of a client's work. Times are zero until they are known. */
typedef struct {
    const char *name;
    int64_t named;              /* the last work that has this name */
    kafka_cadence all;          /* of its work */
    int64_t resumed;            /* the end of the longest gap */
    int64_t succeeded;          /* its last work that is not a commit */
    int64_t pause, pause_end;   /* between the two such successes that enclose the longest gap */
    int64_t asked;              /* its last request */
    int64_t served;             /* when it has last received records, or else has begun */
    const kafka_broker *broker; /* of its last work */
    int64_t closed, dropped;    /* the last end of a connection with this work, and the last one by a broker */
    uint32_t frame;             /* the same */
    int64_t in_earlier_part;    /* the timestamp of its latest work before the clock has last stepped */
    bool was_sent_away;         /* after its last work, to a broker that the capture may lack */
    bool was_dropped_idle;
    kafka_throughput rate;
    bool is_open, is_long_polling; /* when the capture ends */
    int64_t unanswered;            /* the last end of a connection with such a request outstanding */
} kafka_work;

static inline int64_t
kafka_timestamp_of_work(const kafka_work *work)
{
    return kafka_timestamp_of((kafka_moment){ .frame = work->frame, .ns = work->all.last });
}

typedef struct {
    kafka_work work[KAFKA_WORK_ROLES];
    int64_t request, synced, heartbeat, left; /* the last of each */
    int64_t newest, record_age;               /* in milliseconds */
    kafka_writer writer;
    kafka_cadence reads;    /* that return records, and commits that move forward */
    int64_t group_progress; /* the last one of the group for which it reads */
    int64_t woke;           /* its last Fetch request after a silence */
    int64_t gave_up;        /* the last response to a ShareFetch that forgets partitions or closes its session */
    bool has_share_session;
    bool follows; /* see kafka_follows_end() */
    bool has_received, has_partitions, has_unread, has_backlog, never_commits, is_in_transaction;
    bool has_handed_over;          /* a partition to another consumer */
    bool has_successor;            /* as a producer */
    bool has_joined;               /* it has asked to join a group as a consumer */
    bool has_other_protocol;       /* its group is not one of consumers */
    unsigned connections, returns; /* the open ones with a request; and see kafka_continuity */
    bool has_worked;               /* beyond lookups, since it was last away or cut off */
    bool is_away;                  /* it has then closed them all */
} kafka_work_history;

/** NULL if the client has sent no request. It is complete once the capture has ended. */
const kafka_work_history *kafka_work_history_of(const kafka_client *client);

#endif
