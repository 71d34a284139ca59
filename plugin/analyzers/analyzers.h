/* analyzers.h
 * The table of analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_ANALYZERS_ANALYZERS_H
#define KAFKA_ANALYZERS_ANALYZERS_H

#include "analysis/analyzer.h"

/* Findings of equal severity are listed in this order. X(name) refers to kafka_NAME_analyzer, in NAME.c. */
#define KAFKA_ANALYZERS(X) \
    X(poll_timeout)        \
    X(streams_status)      \
    X(transactions)        \
    X(truncation)          \
    X(missing_topic)       \
    X(sequences)           \
    X(replicas)            \
    X(throttling)          \
    X(response_time)       \
    X(rebalance)

#define KAFKA_DECLARE_ANALYZER(name) extern const kafka_analyzer kafka_##name##_analyzer;
KAFKA_ANALYZERS(KAFKA_DECLARE_ANALYZER)

/** Registers all of them. */
void kafka_register_analyzers(void);

#endif
