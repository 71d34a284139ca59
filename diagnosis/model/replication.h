/* replication.h
 * How the replicas of partitions and of the metadata log follow their leaders
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_REPLICATION_H
#define KAFKA_DIAGNOSIS_MODEL_REPLICATION_H

#include "metadata_log.h"

/* followers.c */

/* A follower acknowledges records with its next Fetch request, and writes with acks=all wait for that. */

/** The fetcher on a connection: a table entry that ends with it. */
typedef struct {
    int32_t id;          /* of its broker, or KAFKA_ABSENT */
    kafka_moment served; /* the first segment of the last response; zero if that has an error */
    int64_t away;        /* from then until the last request; 0: unknown */
} kafka_follower;

/** Applies a Fetch request or response of a follower. */
void kafka_update_follower(const kafka_connection *connection, const kafka_message_summary *message);

/** NULL if no follower has fetched on the connection. */
const kafka_follower *kafka_follower_on(const kafka_connection *connection);

/* quorum.c */

/** It lasts as long as the capture. */
typedef struct {
    int32_t epoch; /* the newest one that has a leader */
    int32_t leader;
    int32_t former_leader;
    kafka_moment announced; /* the first message that names that leader */
    kafka_moment confirmed; /* the last one that shows it at work; zero: none */
    unsigned elections;     /* epochs with a leader after the first one that was seen */

    /* The newest epochs of their kinds */
    int32_t newest_epoch;   /* with or without a leader */
    int32_t resigned_epoch; /* its leader has ended it itself, as it does when it shuts down */
    int32_t handover_epoch; /* a voter has accepted that resignation */
    int32_t removed_epoch;  /* its leader was removed from the voters */
    int32_t voter_epoch;    /* requests between voters were captured in it */

    /* About the last election */
    bool follows_resignation;
    bool follows_removal;
    bool is_seen_by_voter; /* so a resignation would have been captured */

    struct {
        uint32_t frame;
        int32_t voter;
    } removal;              /* the last RemoveRaftVoter request */
    kafka_voters described; /* by DescribeQuorum */
    kafka_metadata_log log;
} kafka_quorum;

/** Is it a message that replicates the metadata log, or that begins or ends an epoch? */
bool kafka_is_of_quorum(const kafka_message_summary *message);

/** Is it another message that shows the quorum's state: a vote, a description, or a change of the voters? */
bool kafka_is_about_quorum(const kafka_message_summary *message);

/** Applies a message of either kind. */
void kafka_update_quorum(packet_info *pinfo, const kafka_connection *connection, const kafka_message_summary *message);

/** The changes of brokers that the message being analyzed is the first to show; NULL: none. */
const kafka_broker_change *kafka_broker_changes_in(const kafka_connection *connection,
                                                   const kafka_message_summary *message);

/** The last known voters. Never NULL. */
const kafka_voters *kafka_voters_of(const kafka_quorum *quorum);

/** kafka_table_next() finds the others. The key of each begins with its kafka_cluster. */
const kafka_quorum *kafka_first_quorum(void);

/** The quorum of a connection's cluster. Never NULL. */
kafka_quorum *kafka_quorum_of(const kafka_connection *connection);

#endif
