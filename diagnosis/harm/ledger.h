/* ledger.h
 * The ledger: how far each partition was written, fetched and committed, and by whom
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_LEDGER_H
#define KAFKA_DIAGNOSIS_HARM_LEDGER_H

#include "goals.h"

/*
 * The ledger shows harm where every request succeeds, or none is made. It needs only batch headers. A "reader" is a
 * group, or a client whose group is unknown. All types are table entries: a reader owns its subscriptions, and each of
 * those owns its readings. Times are zero, and offsets KAFKA_ABSENT, until they are known.
 */

/** The end of a partition, from acknowledgments and Fetch responses. It is kept once the capture has a reader. */
typedef struct {
    int64_t end;                 /* consumers of either isolation level can read up to here */
    int64_t listed;              /* the highest end since then from ListOffsets or a transaction's write; 0: none */
    kafka_sighting grown;        /* the response that has last raised `end` */
    kafka_moment confirmed;      /* when a response has last shown it */
    kafka_moment read_by_others; /* when a client of no known group has last received records */
} kafka_log;

typedef struct {
    const char *group; /* NULL: it is a client */
    const kafka_cluster *cluster;
    kafka_moment progress;       /* the last one in any partition */
    kafka_moment blind;          /* the capture may lack some of its messages until then */
    int64_t longest_wait;        /* from a delivery to its commit, in any partition */
    uint32_t cut_commit;         /* the last frame with a commit that is not fully captured */
    uint32_t lost_delivery;      /* the last frame which showed that a share session may have lost messages */
    kafka_moment nameless_fetch; /* its last Fetch of a topic whose name is unknown */
    bool has_fetched, has_committed, has_tried_commit, has_deferred_commit, has_rack;
    uint32_t adopted_in; /* the frame: see kafka_adopt_fetches() */

    /* See members.h and stalls.c */
    kafka_sighting heartbeat; /* the last accepted one of any member */
    uint32_t assigned_in;     /* the frame with the leader's assignment for all members, if it is current; else 0 */
    int64_t changed;          /* when the partitions of any member may last have changed */
    int64_t assigned;         /* when a member has last received its assignment */
    int32_t generation;       /* of the classic protocol; else 0 */
    bool is_ambiguous;        /* a member shares its address and client ID with another group */
    int64_t checked, longest_stall;
    int64_t matched, single_since;  /* see topic_matching.c */
    int64_t lag_measured, lag_cost; /* see commit_lag.h */
} kafka_account;

/** A topic that a reader fetches, commits or was assigned. */
typedef struct {
    kafka_account *account;
    const kafka_topic *topic;
    int64_t used;         /* the last time */
    int64_t first_read;   /* the time of the first delivery */
    uint32_t assigned_in; /* equals that of the account if its assignment has this topic */
    bool has_committed, has_fetched;
    bool is_assigned; /* to a member in the capture */

    /* See topic_matching.c */
    const kafka_topic *probable_name; /* of a topic that is known only by its ID; NULL: none */
} kafka_subscription;

typedef struct {
    kafka_moment when;
    int64_t lag, end;
} kafka_lag_sample;

/** The lag of the fetched or the committed offset over time: see pace.c. */
typedef struct {
    kafka_lag_sample first, last; /* of the samples that have risen in a row */
    kafka_lag_sample target;      /* the reader has yet to reach its `end` */
    kafka_lag_sample onset;       /* from which it has fallen behind; zero: it keeps up */
    unsigned rises, steps;        /* since `first`, and since `target` */
    const kafka_client *client;   /* of its episode; NULL: it has none */
} kafka_pace;

/** What a group has done with a partition since it last resumed it, or since the capture began. */
typedef struct {
    int64_t start, end;   /* the delivered offsets; equal if there are none */
    int64_t resumed_from; /* the committed offset at that time, or KAFKA_ABSENT */
    int64_t accepted;     /* the offset of the last commit that took effect, or KAFKA_ABSENT */
    int64_t refused;      /* the offset of the last commit if that failed, or KAFKA_ABSENT */
    kafka_moment first_delivery, refusal;
    kafka_sighting last; /* the last delivery, or the request that resumed it; zero: there is neither */
} kafka_tenure;

/** Another reader has begun to fetch a partition at a reader's offset. */
typedef struct {
    const void *reader; /* its group or client; NULL: there is none */
    const kafka_topic *topic;
    int64_t began;
} kafka_handover;

/** Commits whose outcome has not been seen: see positions.h. It is zero if there are none. */
typedef struct {
    int64_t offset;       /* the highest one */
    kafka_sighting since; /* the last one, or else the one whose outcome the capture may have lost */
    uint32_t last_frame;
} kafka_awaited_commit;

/** What a reader has done with a partition. */
typedef struct {
    kafka_subscription *subscription;
    int32_t partition;
    int64_t fetched;                 /* the offset after the last delivery, or in the last Fetch request */
    int64_t delivered;               /* the offset after the last record that its application is to process */
    int64_t committed;               /* accepted by the coordinator; in a transaction, once that is committed */
    int64_t advance;                 /* of `committed` by the last commit; KAFKA_ABSENT: there was none before */
    int64_t limit;                   /* the end of the partition according to its own last Fetch response */
    uint64_t rises;                  /* of `limit` from one such response to the next */
    int64_t listed;                  /* the highest offset that it has looked up itself, if it has no group */
    bool is_held;                    /* `limit` is the start of an open transaction */
    bool is_redirected;              /* that response has an error, or names another replica to read from */
    kafka_sighting source;           /* its last Fetch request or response */
    const kafka_topic *source_topic; /* in that message: see kafka_join_topics() */
    const kafka_topic *goal_topic;   /* in the goals of `stall` and the paces, which must outlast a join */
    kafka_moment progress;           /* when `fetched` or `committed` has last advanced */
    kafka_tenure tenure;

    /* The first span of deliveries that is not committed yet. Its records arrived between the two times. */
    struct {
        int64_t end, from, until;
    } due;
    int64_t last_delivery;
    kafka_moment last_commit;
    unsigned waits;        /* commits that have followed a delivery */
    uint32_t committed_in; /* the frame of the last accepted commit */

    /* See positions.h */
    uint32_t fetched_in;          /* the frame that has shown `fetched` */
    kafka_sighting commit_source; /* the request that has set or asked for `committed` */
    kafka_awaited_commit awaited;

    /* See refetching.c: the reader has gone back to one offset `returns` times, from `first` to `last`. */
    struct {
        kafka_goal goal; /* of an episode that ends with a commit beyond the offset; its client is NULL: none */
        int64_t offset, first, last;
        uint64_t returns;
    } loop;

    /* See handovers.h */
    kafka_handover handover;
    int64_t claimed_start; /* the `began` of the handover to this reader that has been counted */
    bool is_among_readers;

    /* See members.h, stalls.c and pace.c */
    const char *member;
    int64_t claimed;
    kafka_moment owned_since;
    uint32_t assigned_in;
    bool is_member_guessed; /* `member` is only the latest one of the client that fetches */
    int64_t first_end;      /* of the partition, if the reader has never shown its position */
    kafka_moment waiting;   /* since when records are known to wait */
    struct {
        const kafka_client *client; /* NULL: none is open */
        kafka_moment began;
        int64_t since, until; /* the part that counts for its severity */
        kafka_habit habit;
    } stall;
    unsigned cuts; /* Fetch responses that were cut off since the last progress */
    kafka_moment first_cut;
    kafka_pace fetching, committing_pace;
} kafka_reading;

/** Does the reader keep going back to `loop.offset`, without committing beyond it? */
static inline bool
kafka_is_stuck(const kafka_reading *reading)
{
    return reading->loop.returns > 1 && reading->committed <= reading->loop.offset &&
           kafka_now.ns - reading->loop.last <= MAX(reading->loop.last - reading->loop.first, KAFKA_RETRY_PATIENCE);
}

#define KAFKA_MIN_RISES 3 /* of a partition's end. Fewer occur if a reader loads the partition more than once */

/** Is the reader meant to go on with new records? Others may only load what the partition holds. */
static inline bool
kafka_follows_end(const kafka_reading *reading)
{
    return reading->subscription->account->group || reading->rises >= KAFKA_MIN_RISES ||
           reading->listed > MAX(reading->fetched, 0);
}

/** The reader that the fetches on a connection belong to. */
kafka_account *kafka_account_of_client(const kafka_connection *connection);

/** The connection fetches for this group, even if processes of several groups share its client ID. */
void kafka_bind_fetches(const kafka_connection *connection, const char *group);

/** The group of the last such call for the connection; NULL if there was none. */
const char *kafka_bound_group(const kafka_connection *connection);

/** If `group` is NULL, the client is a reader by itself. */
kafka_account *kafka_account_of_group(const kafka_connection *connection, const char *group);

/** Keeps an account from expiring, although its reader is silent. */
void kafka_keep_account(const kafka_account *account);

/**
 * A Fetch names no group. Credits this one with what a client has fetched before its first captured heartbeat or
 * commit. If the client has just joined, closed connections were those of another process.
 */
void kafka_adopt_fetches(const kafka_client *client, kafka_account *account, bool has_joined);

/** The first reader of the capture; kafka_table_next() finds the others. */
kafka_account *kafka_first_account(void);

/** These two are created if necessary. */
kafka_subscription *kafka_subscription_of(kafka_account *account, const kafka_topic *topic);
kafka_reading *kafka_reading_of(kafka_subscription *subscription, int32_t partition);

/** NULL if there is none. */
const kafka_reading *kafka_find_reading(const kafka_subscription *subscription, int32_t partition);

/** The same by the key of an account, where `reader` is a group or a client. */
kafka_reading *kafka_find_reading_of(const void *reader, const kafka_cluster *cluster, const kafka_topic *topic,
                                     int32_t partition);

/**
 * From now on, the reader's entries for the topic `name` are those of `nameless`, which it has used by its ID. The
 * former ones are freed.
 */
void kafka_join_topics(kafka_subscription *nameless, const kafka_topic *name);

/** The reading of a row; NULL if it has no topic. `*subscription` is that of the previous row, or NULL. */
kafka_reading *kafka_reading_in(kafka_account *account, kafka_subscription **subscription,
                                const kafka_partition_row *row);

/** These two begin an iteration with kafka_next_owned(). The key of a log has the partition as its `number`. */
kafka_subscription *kafka_first_subscription(const kafka_account *account);
const kafka_log *kafka_first_log(const kafka_cluster *cluster, const kafka_topic *topic);

/** The same for the partitions of a subscription. */
kafka_reading *kafka_first_reading(const kafka_subscription *subscription);

/** NULL if the end of the partition is unknown. */
const kafka_log *kafka_find_log(const kafka_cluster *cluster, const kafka_topic *topic, int32_t partition);

/** The offset up to which a reader could read now. `log` may be NULL. */
static inline int64_t
kafka_end_for(const kafka_reading *reading, const kafka_log *log)
{
    return reading->is_held || !log ? reading->limit : MAX(reading->limit, log->end);
}

/**
 * The records from an offset of the reader to that end, or to `listed` if that is higher. KAFKA_ABSENT if the offset
 * or the end is unknown. Every lag that is shown comes from here.
 */
int64_t kafka_lag_from(const kafka_reading *reading, int64_t offset);

/** The sum of two lags; KAFKA_ABSENT if both are. */
static inline int64_t
kafka_add_lags(int64_t a, int64_t b)
{
    return a < 0 || b < 0 ? MAX(a, b) : a + MIN(b, INT64_MAX - a);
}

/** Applies a Produce response. */
void kafka_book_writes(const kafka_event *event);

/** Applies a ListOffsets response. It counts only for the lag, because its records may be in an open transaction. */
void kafka_book_listed_ends(const kafka_event *event);

/** Applies a partition of a consumer's Fetch request. True if its position has advanced. */
bool kafka_book_fetch_request(const kafka_event *event, kafka_reading *reading, const kafka_partition_row *row);

/** Applies a partition of a Fetch response. Returns its log if records were delivered, else NULL. */
const kafka_log *kafka_book_delivery(const kafka_event *event, kafka_reading *reading, const kafka_partition_row *row);

/** Applies an offset that the coordinator has accepted. True if it has advanced. */
bool kafka_book_commit(const kafka_event *event, kafka_reading *reading, int64_t offset);

/** Applies a commit that may have taken effect out of the capture's view: the committed offset becomes unknown. */
void kafka_book_unconfirmed_commit(const kafka_event *event, kafka_reading *reading, bool has_advanced);

/** A setback for a reading, which is rated by how long it lasts and whether it ends. */
kafka_failure kafka_failure_of_reading(const kafka_reading *reading, kafka_habit habit, kafka_sighting sighting);

#endif
