/* ranking.h
 * Orders findings: the weightiest first, and each cause before its symptoms
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_JUDGE_RANKING_H
#define KAFKA_DIAGNOSIS_JUDGE_RANKING_H

#include "diagnosis/core/findings.h"

/**
 * All findings of a capture with this many frames, with `symptom_of` set; not those whose frames a read filter has
 * removed. To be freed with g_ptr_array_unref().
 */
GPtrArray *kafka_rank_findings(uint32_t frames);

/** A display filter that matches the example frames of a finding on any pass. It contains no text from the wire. */
char *kafka_finding_filter(wmem_allocator_t *scope, const kafka_finding *finding);

#endif
