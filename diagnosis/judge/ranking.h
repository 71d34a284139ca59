/* ranking.h
 * Orders findings: the weightiest first, and each cause before its symptoms
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_JUDGE_RANKING_H
#define KAFKA_DIAGNOSIS_JUDGE_RANKING_H

#include "diagnosis/core/findings.h"

/**
 * Finds the symptoms among the judge's copies, passes their harm on, and sorts the array. The copies lie in one block,
 * whose order decides ties.
 */
void kafka_rank(GPtrArray *findings);

#endif
