/* topic_matching.h
 * Which topic ID in the fetches of a group is which topic name in its commits
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_TOPIC_MATCHING_H
#define KAFKA_DIAGNOSIS_HARM_TOPIC_MATCHING_H

#include "ledger.h"

/*
 * Fetch has topic IDs from version 13 on, and OffsetCommit only from version 10. A capture that begins after a
 * client's Metadata ties the two together only through their offsets. The match is a guess: it stays in the ledger,
 * and findings keep the ID.
 */

/** Joins the topics of a group that match. Subscriptions and readings of the account may end. */
void kafka_match_topics(kafka_account *account);

/** At the end of the capture: notes if commits could not be compared with fetches. */
void kafka_conclude_matching(const kafka_account *account);

#endif
