/* mistakes.h
 * Names the likely mistake in a message that does not fit its schema
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_MISTAKES_H
#define KAFKA_SUMMARY_MISTAKES_H

#include "likely_mistake.h"
#include "message_summary.h"

/** Zero for a message that fits, or whose only flaw is spare bytes after its last field. */
typedef struct {
    const kafka_mistake *mistake; /* NULL: no other reading fits exactly, or the message is too plain to prove one */
    bool is_malformed;            /* not even its error codes can be trusted */
} kafka_verdict;

/** The schema of the body that `r` reads; NULL if the message is incomplete, or its API or version is unknown. */
const kafka_message *kafka_whole_body(const kafka_message_summary *message, const kafka_reader *r);

/**
 * For a message that lacks only its last 4 bytes and has no omissions: could its body, in `version`, end in those
 * bytes? Also true if trials of 64 KiB and 32 times the message cannot tell.
 */
bool kafka_can_be_completed(const kafka_message_summary *message, const kafka_reader *r, const kafka_message *body,
                            int16_t version);

/**
 * Judges the message that `r` reads, wherever `r` stands. Only one that has a kafka_whole_body() can be found at fault.
 * One that fits is read once; for others, the trials look at no more than 64 KiB and 32 times the message.
 */
kafka_verdict kafka_judge_encoding(const kafka_message_summary *message, const kafka_reader *r);

#endif
