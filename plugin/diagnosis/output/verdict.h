/* verdict.h
 * What worked, what did not, and what could not be judged
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_VERDICT_H
#define KAFKA_DIAGNOSIS_OUTPUT_VERDICT_H

#include "diagnosis/judge/entries.h"

/**
 * Sentences about the entries of a capture that has ended: the headline, what a selection has left out,
 * one for each activity, and those that begin with "Not judged". To be freed with g_ptr_array_unref().
 */
GPtrArray *kafka_verdict(const GPtrArray *entries);

#endif
