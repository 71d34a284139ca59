/* episodes.h
 * What clients try to do, and how long they fail
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CORE_EPISODES_H
#define KAFKA_DIAGNOSIS_CORE_EPISODES_H

#include "subjects.h"

/*
 * A goal outlives a connection: a write that is refused here and accepted there has succeeded. An episode begins with a
 * setback, and ends with success or with the capture. The files in harm/ report both; causes subscribe to them.
 */

typedef enum {
    KAFKA_NOTE,    /* worth knowing, and part of normal operation */
    KAFKA_WARNING, /* costs latency, throughput or availability */
    KAFKA_ERROR    /* something does not work, or records are lost */
} kafka_severity;

typedef enum {
    KAFKA_CONNECT, /* also logging in, and looking up the leaders of a topic */
    KAFKA_WRITE,
    KAFKA_READ,
    KAFKA_JOIN, /* and staying a member */
    KAFKA_COMMIT,
    KAFKA_TRANSACT,
    KAFKA_REPLICATE,
    KAFKA_ADMINISTER, /* any other request */
    KAFKA_ACTIVITIES
} kafka_activity;

/* Sets of activities */
#define KAFKA_WORK      (1U << KAFKA_WRITE | 1U << KAFKA_READ)
#define KAFKA_PRODUCING (1U << KAFKA_WRITE | 1U << KAFKA_TRANSACT)

/** Bits, so that a cause can name several. */
typedef enum {
    KAFKA_REJECTED = 1 << 0,    /* a response has an error code */
    KAFKA_LATE = 1 << 1,        /* a response came later than its request allows */
    KAFKA_UNANSWERED = 1 << 2,  /* the connection was closed before the response */
    KAFKA_WAITING = 1 << 3,     /* a response is overdue when the capture ends */
    KAFKA_UNDELIVERED = 1 << 4, /* TCP retransmits in vain, or the receive window stays closed */
    KAFKA_UNREACHABLE = 1 << 5, /* a connection is refused, not answered, or closed before it serves anything */
    KAFKA_IDLE = 1 << 6,        /* the client does not do what is due, or does the same again and again */
    KAFKA_THROTTLED = 1 << 7,   /* the broker reads no request for a while, because of a quota */
    KAFKA_DROPPED = 1 << 8,     /* records that were acknowledged are not in the log */
    KAFKA_QUEUED = 1 << 9,      /* records are old when they are sent */

    KAFKA_NO_RESPONSE = KAFKA_LATE | KAFKA_UNANSWERED | KAFKA_WAITING | KAFKA_UNDELIVERED,
    KAFKA_NO_SERVICE = KAFKA_UNANSWERED | KAFKA_UNREACHABLE
} kafka_setback;

/** What the `object` and the `number` of a goal are. */
typedef enum {
    KAFKA_GOAL_REQUEST,     /* a broker, group or transactional ID, depending on the activity; or an API key */
    KAFKA_GOAL_PARTITION,   /* a topic and a partition */
    KAFKA_GOAL_TOPIC,       /* a topic whose leaders the client looks up */
    KAFKA_GOAL_DIALING,     /* an endpoint to which a host opens connections */
    KAFKA_GOAL_REFERRAL,    /* an endpoint to which the cluster refers the client */
    KAFKA_GOAL_BOOTSTRAP,   /* nothing: any broker will do */
    KAFKA_GOAL_LEADER,      /* a node that leads partitions of the client's topic */
    KAFKA_GOAL_BACKLOG,     /* a topic and a partition, whose waiting records a group is to read */
    KAFKA_GOAL_FETCH_PACE,  /* a topic and a partition, with which a reader's fetches are to keep up */
    KAFKA_GOAL_COMMIT_PACE, /* likewise its commits */
    KAFKA_GOAL_SEND_PACE,   /* a topic, whose records a producer is to send while they are fresh */
    KAFKA_GOAL_STORAGE,     /* a topic and a partition, or KAFKA_ABSENT, that is to keep what it has acknowledged */
    KAFKA_GOAL_DELIVERY,    /* a topic and a partition, whose last record a reader is to commit */
    KAFKA_GOAL_SETTLING,    /* a group in which the client is to stop joining */
    KAFKA_GOAL_ASSIGNMENT,  /* a member ID that is to get partitions */
    KAFKA_GOAL_WAIT         /* a broker and a kafka_setback */
} kafka_goal_kind;

/** What identifies an attempt. Unused members are zero. */
typedef struct {
    kafka_activity activity;
    const kafka_client *client; /* NULL for a transactional ID, which another instance may take over */
    const void *object;         /* something lasting */
    int32_t number;
    kafka_goal_kind kind;
} kafka_goal;

static inline kafka_key
kafka_key_of_goal(kafka_goal goal)
{
    return (kafka_key){ goal.client, goal.object,
                        (int64_t)goal.kind << 40 | (int64_t)goal.activity << 32 | (uint32_t)goal.number };
}

/** The ways of being KAFKA_IDLE that causes label. */
typedef enum {
    KAFKA_OTHER_HABIT,
    KAFKA_REFETCHING,      /* the records from `offset` to `last_offset` */
    KAFKA_STEPPING_OVER,   /* those from `offset` to `last_offset`, one at each fetch, because it cannot read them */
    KAFKA_REPEATING_LAST,  /* the record at `offset`, because it commits that offset instead of the next one */
    KAFKA_REJOINING,       /* `series` counts its joins */
    KAFKA_NO_PARTITIONS,   /* since its last assignment, which is `series.first` */
    KAFKA_ONLY_LOOKING_UP, /* it never uses `subject.broker` */

    /* These are KAFKA_UNREACHABLE, and say who has received the client's ApiVersions request. */
    KAFKA_GREETING_HTTP, /* `detail` is the status line */
    KAFKA_GREETING_CONTROLLER,
    KAFKA_GREETING_OTHER,

    /* These are from the ledger, and have a `backlog`. */
    KAFKA_FALLING_BEHIND,
    KAFKA_STOPPED_FETCHING,
    KAFKA_NOT_COMMITTING,   /* although it keeps fetching */
    KAFKA_FETCHING_NOTHING, /* from a replica that has not got the records */
    KAFKA_AWAITING_REBALANCE,
    KAFKA_LOSING_RESPONSES, /* their connection ends before they are complete */
    KAFKA_HOLDING_RECORDS,  /* of a share group, from `offset` on; it has let their locks expire */
    KAFKA_RENEWING_LOCKS,   /* of such records, and finishes none */

    /* These also have a `backlog`, and concern the group rather than `subject.client`. */
    KAFKA_UNASSIGNED,   /* the leader of the group has given the partition to nobody */
    KAFKA_SILENT_OWNER, /* `subject.client` has it, and sends no more heartbeats */
    KAFKA_UNCLAIMED,    /* its broker sees no member fetch it */
    KAFKA_UNACQUIRED,   /* no member of a share group takes its records, although one is connected */
    KAFKA_GONE          /* no member is seen any more */
} kafka_habit;

/** Between two setbacks a client backs off for a second or so. In a longer pause, it may not have been failing. */
#define KAFKA_MAX_BACKOFF (5 * KAFKA_SECOND)

/** How bad a setback is by itself. */
typedef enum {
    KAFKA_RETRIED,    /* clients try again */
    KAFKA_SUPERSEDED, /* the attempt is over, but another client or batch may take its place */
    KAFKA_FATAL,      /* the client gives up, or tells the application */
    KAFKA_LOSSY       /* records are lost, whatever follows */
} kafka_gravity;

/** A series of events: see runs.h. */
typedef struct {
    uint64_t count;
    kafka_moment first, last;
    kafka_connection_ref first_connection, last_connection;
    bool has_several_connections; /* even if those two are the same */
} kafka_run;

/** A setback. */
typedef struct {
    kafka_setback kind;
    kafka_gravity gravity;
    kafka_subject subject;
    const char *name; /* a transactional ID or a user; NULL: none */
    kafka_connection_ref connection;
    kafka_moment when;         /* the frame on that connection that shows it */
    kafka_moment since, until; /* the frames between which the client has waited in vain; zero: `when` */
    int64_t excused;           /* the part of that time that does no harm, such as a long poll */
    int64_t throttle;          /* how long the client was told to wait after `until` */
    const char *error_name;    /* of a rejection */
    const char *detail;        /* for other kinds: a lasting phrase about what happened */
    int64_t offset;            /* at which a read was rejected */
    int16_t api_key;           /* of the request; KAFKA_ABSENT: none */
    int64_t patience;          /* failing for this long is a warning */
    kafka_severity ceiling;    /* of the episode, if `has_ceiling` */
    kafka_severity if_busy;    /* the same, if `is_optional` and the client's host makes progress meanwhile */
    bool has_ceiling, is_optional;
    bool is_routine;        /* it is part of normal work, so it does not add up with the client's other setbacks */
    bool has_alternative;   /* another address probably serves the same client */
    bool is_by_outcome;     /* the episode is a warning unless it ends within `patience`, and never an error */
    bool ends_in_error;     /* the late response has an error, so the end of the wait is no success */
    bool has_left;          /* the client has left its group, so it will not try again */
    bool has_new_owner;     /* another member had the partition when its stall began */
    bool has_violation;     /* the unanswered request, or a response with the refetched records, breaks a rule */
    bool is_unchecked;      /* too few responses with the refetched records were checked for that */
    bool keeps_offsets;     /* the consumer restarts at the offset without asking for the committed one */
    bool has_passed_others; /* it has received earlier records of the partition, and does not return to them */
    bool has_largest_size;  /* its fetch size may have grown to the maximum before the capture began */
    kafka_habit habit;
    int64_t last_offset;
    int32_t first_size, last_size; /* that it asks for, if it has raised its limit for the refetched records; else 0 */
    kafka_run series;              /* the repetitions that show the habit; for a stall, `first` is the last Fetch */
    struct {
        int32_t partition;
        int64_t fetched, committed, end, lag; /* the first three are offsets, and may be KAFKA_ABSENT */
        int64_t first_end, first_lag;         /* when it began to fall behind */
    } backlog;
} kafka_failure;

static inline bool
kafka_is_stall(const kafka_failure *failure)
{
    return failure->habit > KAFKA_FALLING_BEHIND;
}

static inline bool
kafka_is_of_group(const kafka_failure *failure)
{
    return failure->habit >= KAFKA_UNASSIGNED || failure->has_new_owner;
}

/** Is its client only a member whose heartbeats show that the group is alive? */
static inline bool
kafka_has_only_witness(const kafka_failure *failure)
{
    return kafka_is_of_group(failure) && failure->habit != KAFKA_SILENT_OWNER;
}

typedef enum {
    KAFKA_UNKNOWN_END, /* out of view: at another broker, in a gap, or after the capture */
    KAFKA_RECOVERED,
    KAFKA_FAILED /* it lasts to the end, clients do not retry its error, or records were lost */
} kafka_outcome;

/** One episode, or several of a goal that ended in success and follow each other closely. */
typedef struct {
    kafka_goal goal;
    kafka_activity activity;
    kafka_failure last; /* of the gravest setbacks, in the longest one */
    kafka_moment began, ended;
    kafka_connection_ref first_connection;
    kafka_moment from, until;       /* of the episode that has `last`: sentences state no other duration */
    int64_t failing, total_failing; /* only for rating it: how long it certainly failed in one episode, and in all */
    unsigned count, attempts;       /* of episodes, and of setbacks */
    unsigned closes;                /* setbacks that are KAFKA_UNANSWERED */
    kafka_gravity gravity;          /* the highest */
    kafka_outcome outcome;
    kafka_severity severity;
    int32_t partition;      /* of `last.subject.topic`, if only that one is concerned; else KAFKA_ABSENT */
    bool lasts;             /* the client still fails within its own retry interval of the capture's end */
    bool is_superseded;     /* a new epoch since `last` has made the attempt pointless */
    kafka_moment recovered; /* the success that has followed `last`; zero: none */
    int64_t earlier;        /* the number of the goal's previous episode, if no success has followed that; else 0 */
    bool others_work; /* meanwhile, the client kept succeeding in this activity with other partitions or brokers */
} kafka_episode;

/** Is it a warning or an error? It may be NULL. */
static inline bool
kafka_is_harmful(const kafka_episode *episode)
{
    return episode && episode->severity != KAFKA_NOTE;
}

/** The time between its two frames, or the throttle time in its response. */
static inline int64_t
kafka_duration_of(const kafka_episode *episode)
{
    return episode->until.ns - episode->from.ns + episode->last.throttle;
}

static inline kafka_moment
kafka_later(kafka_moment a, kafka_moment b)
{
    return b.ns > a.ns ? b : a;
}

/** What a client has done. Masks have a bit for each activity. */
typedef struct {
    const kafka_client *client;
    unsigned attempted, succeeded;
    int64_t last_success[KAFKA_ACTIVITIES];
    unsigned open_episodes;
    bool has_pending;    /* some of its work has been held up: see harm/pending.h */
    bool is_unconfirmed; /* it writes with acks=0 */
} kafka_progress;

/** Created if necessary; valid for the current frame. */
kafka_progress *kafka_progress_of(const kafka_client *client);

/** The first client with any; kafka_table_next() finds the others. */
const kafka_progress *kafka_first_progress(void);

/** A client has made progress in an activity. Unless that is connecting, its host counts as busy. */
void kafka_make_progress(kafka_progress *progress, kafka_activity activity, kafka_moment when);

/** The host of a client makes progress in an unknown activity. */
void kafka_keep_busy(const kafka_client *client, kafka_moment when);

/** Has the host of a client made progress at or after this time? */
bool kafka_is_busy_since(const kafka_client *client, int64_t since);

/** Receives each setback with its episode. */
extern void (*kafka_harm_listener)(const kafka_episode *episode, const kafka_failure *setback);

/** Begins or continues an episode. It fills in the `since` and `until` that the setback lacks. */
void kafka_fail_at(kafka_goal goal, kafka_failure *failure);

/** The open episode of a goal; NULL if there is none. */
kafka_episode *kafka_open_episode(kafka_goal goal);

/** Ends the open episode of a goal, if there is one. */
void kafka_succeed_at(kafka_goal goal, kafka_moment when);

/** A new epoch has made the open episode of a goal pointless, if there is one. A success may still follow. */
void kafka_supersede(kafka_goal goal);

/** The capture ends: judges all episodes. */
void kafka_conclude_episodes(void);

/** After that, the first one; kafka_table_next() finds the others. */
kafka_episode *kafka_first_episode(void);

#endif
