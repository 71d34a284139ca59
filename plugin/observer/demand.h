/* demand.h
 * Whether anybody can see the results of the analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OBSERVER_DEMAND_H
#define KAFKA_OBSERVER_DEMAND_H

#include <stdbool.h>

#include "wireshark/compat.h"

/*
 * Analyzers must see the whole first pass, but somebody may ask for their results only afterwards: in Wireshark's
 * window, in sharkd, or in the second pass of tshark -2. So they run, unless this is tshark's only pass and its first
 * frame shows that no filter, column, tree or statistic uses expert infos or findings.
 */

/** The preference: do the analyzers of causes run? Harm and the faults of the capture are found without them. */
extern kafka_pref_bool kafka_finds_causes;

/** Use kafka_analysis_is_active(). */
extern bool kafka_analysis_is_unused;

/** Is this the only pass, and does nothing show expert infos or the fields of findings? */
extern bool kafka_annotations_are_unused;

static inline bool
kafka_analysis_is_active(void)
{
    return !kafka_analysis_is_unused;
}

/** A statistic or the diagnosis window will list the findings. To be called before the first frame. */
void kafka_require_findings(void);

/** Was that called? */
bool kafka_findings_are_required(void);

/** Called once, with a function that tells whether a filter or column refers to the field of any cause. */
void kafka_register_demand(bool (*are_fields_referenced)(void));

#endif
