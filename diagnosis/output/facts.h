/* facts.h
 * -z kafka,facts: the reader is a kafkashark command, which needs facts in the place of some sentences
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_FACTS_H
#define KAFKA_DIAGNOSIS_OUTPUT_FACTS_H

#include "statistics/statistics.h"

/** Statistics start in the order of the command line, so this one must precede any that may be refused at its start. */
kafka_statistic_start kafka_start_facts;

/** Was -z kafka,facts given? */
bool kafka_prints_facts(void);

/** Begins a JSON line whose first member, "refusal", has the given value. */
wmem_strbuf_t *kafka_begin_refusal(const char *kind);

/**
 * Calls kafka_refuse_statistic(). With -z kafka,facts, it first prints the line `facts` to standard error, with
 * `reason` as its last member. python/kafkashark/tshark/refusals.py reads that line.
 */
WS_NORETURN void kafka_refuse_with_facts(const char *argument, const char *reason, wmem_strbuf_t *facts);

#endif
