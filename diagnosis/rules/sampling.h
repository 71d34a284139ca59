/* sampling.h
 * Which records are checked for protocol violations
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_RULES_SAMPLING_H
#define KAFKA_DIAGNOSIS_RULES_SAMPLING_H

#include "conversation/conversation.h"

/*
 * Checking records means reading all their bytes, and decompressing them. A fault of a library shows in its first
 * batches, so each client ID has a budget, and so has the capture. All of this is for the first pass.
 */

/** The preference: there is no budget. */
extern kafka_pref_bool kafka_checks_all_records;

/** With kafka.headers_only: are the records of this message, which spans segments, kept for the check? */
bool kafka_keeps_records_for_check(const kafka_conversation *conversation, uint32_t size);

/** Does the budget allow checking the records of another message? */
bool kafka_may_check_records(const kafka_conversation *conversation);

/** Charges the bytes that a check has read. */
void kafka_charge_check(const kafka_conversation *conversation, uint64_t bytes);

/** Gives a client whose records are in doubt a new budget. The capture has a second budget for such clients. */
void kafka_renew_check_budget(const kafka_conversation *conversation);

/** Counts a message with records, and whether all of them were checked. */
void kafka_count_check(bool is_checked);

/** A sentence about the records that were not checked, to be freed with g_free(); NULL if there are none. */
char *kafka_describe_unchecked(void);

/** To be called before each capture. */
void kafka_reset_sampling(void);

#endif
