/* refusals.h
 * Refuses a selector, and gives the kafkashark command the reason as data
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_REFUSALS_H
#define KAFKA_DIAGNOSIS_OUTPUT_REFUSALS_H

#include "statistics/statistics.h"

/**
 * Calls kafka_refuse_statistic(). After the switch facts, it first prints the typed line `facts` to standard error,
 * with `reason` as its last member. python/kafkashark/tshark/refusals.py reads that line.
 */
WS_NORETURN void kafka_refuse_with_facts(const char *argument, const char *reason, wmem_strbuf_t *facts);

#endif
