/* words.h
 * Harm in an operator's words
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_WORDS_H
#define KAFKA_DIAGNOSIS_HARM_WORDS_H

#include "diagnosis/core/episodes.h"

/** A sentence without its period: who could not do what for how long, and how that ended. */
char *kafka_describe_harm(wmem_allocator_t *scope, const kafka_episode *episode);

/** Names for JSON. */
const char *kafka_activity_name(kafka_activity activity);
const char *kafka_outcome_name(kafka_outcome outcome);
const char *kafka_severity_name(kafka_severity severity);

#endif
