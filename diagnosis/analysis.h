/* analysis.h
 * Observes the dissector, and passes events to the analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_ANALYSIS_H
#define KAFKA_DIAGNOSIS_ANALYSIS_H

#include "diagnosis/core/analyzer.h"
#include "diagnosis/annotations.h"

typedef struct {
    kafka_area folder;
    const kafka_analyzer *analyzer;
} kafka_analyzer_row;

/** Registers analyzers and their causes, and becomes the observer. Called once; the array is kept. */
void kafka_register_analysis(const kafka_analyzer_row *all, unsigned count);

/** Judges a capture that has ended. Further calls do nothing, unless a new frame has taken the judgment back. */
void kafka_end_analysis(void);

/** Judges a capture that may go on, unless it is judged already. The next new frame takes the judgment back. */
void kafka_judge_so_far(void);

#endif
