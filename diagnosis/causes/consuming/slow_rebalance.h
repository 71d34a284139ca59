/* slow_rebalance.h
 * What the analyzers of members that hold up a rebalance share
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CAUSES_CONSUMING_SLOW_REBALANCE_H
#define KAFKA_DIAGNOSIS_CAUSES_CONSUMING_SLOW_REBALANCE_H

#include "diagnosis/core/analyzer.h"

/* Some clients first finish a long poll, of 5 s by default. */
#define KAFKA_MIN_REBALANCE_DELAY (8 * KAFKA_SECOND)

/* The format of a summary: the client, the group and the seconds. */
#define KAFKA_HELD_UP "%s held up a rebalance of group %s for at least %.1f s"

extern kafka_cause kafka_slow_rebalance;

#endif
