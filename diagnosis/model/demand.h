/* demand.h
 * Whether anybody can see the results of the analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_DEMAND_H
#define KAFKA_DIAGNOSIS_MODEL_DEMAND_H

#include <stdbool.h>

#include "wireshark/compat.h"

/** The preference: do the analyzers of causes run? Harm and the faults of the capture are found without them. */
extern kafka_pref_bool kafka_finds_causes;

/** Is this the only pass, and does nothing show expert infos or the fields of findings? */
extern bool kafka_annotations_are_unused;

/** A statistic or the diagnosis window will list the findings. To be called before the first frame. */
void kafka_require_findings(void);

/** Was that called? */
bool kafka_findings_are_required(void);

#endif
