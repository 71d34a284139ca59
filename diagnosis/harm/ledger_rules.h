/* ledger_rules.h
 * The rules by which commits are entered in the ledger, and those that examine it meanwhile
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_LEDGER_RULES_H
#define KAFKA_DIAGNOSIS_HARM_LEDGER_RULES_H

#include "members.h"
#include "transactors.h"

/* commits.c */

/** Applies an OffsetCommit or TxnOffsetCommit message. */
void kafka_book_commit_message(const kafka_event *event, kafka_account *account);

/** After that, for an OffsetCommit response: by how many offsets it has moved its group forward. */
uint64_t kafka_advance_of_commit(const kafka_event *event);

/** Applies the end of a transaction to the offsets in it. Returns their group; NULL if there are none. */
kafka_account *kafka_settle_commits(const kafka_event *event, const kafka_transactor *producer,
                                    kafka_transaction_end end);

/** Applies an OffsetFetch response to a member. */
void kafka_book_committed_offsets(const kafka_event *event, kafka_account *account);

/* membership.c */

/** Examines the response to a member's request to join, to get an assignment or to leave, or to its heartbeat. */
void kafka_check_membership(const kafka_event *event, kafka_member *member);

/** A member has committed, or is told to rejoin: its earlier joins were no loop. */
void kafka_settle(const kafka_event *event, kafka_member *member);

/* pace.c */

/** To be called when the fetched or the committed offset has advanced. `log` may be NULL. */
void kafka_check_pace(const kafka_event *event, kafka_reading *reading, const kafka_log *log, bool is_commit);

/* stalls.c */

/** To be called for each Fetch request of a consumer. */
void kafka_note_fetch_request(const kafka_event *event);

/** To be called when the fetched or the committed offset has advanced. */
void kafka_check_resumption(kafka_reading *reading, bool is_commit);

/** To be called for a partition that a Fetch response lists without records. */
void kafka_check_empty_response(kafka_reading *reading);

/** The connection of a member has ended in the middle of a Fetch response, which the client then discards. */
void kafka_check_cut_response(const kafka_event *event, kafka_account *account);

/** Examines all partitions of a group after a heartbeat, unless it has just done so. */
void kafka_check_stalls(kafka_account *account);

/** The open stalls of a member last until its request to leave, which is the message of the event. */
void kafka_check_departure(const kafka_event *event, kafka_account *account, kafka_member *member);

/** Examines them once more at the end of the capture, and notes if the group has gone while records were written. */
void kafka_conclude_stalls(kafka_account *account);

/* topic_matching.c */

/*
 * Fetch has topic IDs from version 13 on, and OffsetCommit only from version 10. A capture that begins after a
 * client's Metadata ties the two together only through their offsets. The match is a guess: findings keep the ID,
 * and outputs show the name as probable.
 */

/** Joins the topics of a group that match. Subscriptions and readings of the account may end. */
void kafka_match_topics(const kafka_connection *connection, kafka_account *account);

/** At the end of the capture: notes if commits could not be compared with fetches. */
void kafka_conclude_matching(const kafka_account *account);

#endif
