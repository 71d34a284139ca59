/* commits.h
 * Enters commits in the ledger, once they are confirmed
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_COMMITS_H
#define KAFKA_DIAGNOSIS_HARM_COMMITS_H

#include "members.h"
#include "transactors.h"

/** Applies an OffsetCommit or TxnOffsetCommit message. */
void kafka_book_commit_message(const kafka_event *event, kafka_account *account);

/** After that, for an OffsetCommit response: by how many offsets it has moved its group forward. */
uint64_t kafka_advance_of_commit(const kafka_event *event);

/** Applies the end of a transaction to the offsets in it. Returns their group; NULL if there are none. */
kafka_account *kafka_settle_commits(const kafka_event *event, const kafka_transactor *producer,
                                    kafka_transaction_end end);

/** Applies an OffsetFetch response to a member. */
void kafka_book_committed_offsets(const kafka_event *event, kafka_account *account);

#endif
