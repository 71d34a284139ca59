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

/**
 * The capture has ended, or has been filtered while it is live: Wireshark signals both alike. Further calls do nothing
 * until there are more frames, which take back all that this has concluded.
 */
void kafka_end_analysis(void);

/** The same while more frames may follow in a single pass. */
void kafka_judge_so_far(void);

#endif
