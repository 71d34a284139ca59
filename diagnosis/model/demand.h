/* demand.h
 * What the preferences and the outputs ask of the analysis
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_DEMAND_H
#define KAFKA_DIAGNOSIS_MODEL_DEMAND_H

#include "wireshark/compat.h"

/** The preference: a wait of more than this many milliseconds is slow. */
extern unsigned kafka_slow_ms;

/** The preference: do the analyzers of causes run? Harm and the faults of the capture are found without them. */
extern kafka_pref_bool kafka_finds_causes;

/** Is this the only pass, and does nothing show expert infos or the fields of findings? */
extern bool kafka_annotations_are_unused;

/** The current judgment is of a capture that has not ended, so what is unfinished may go on. */
extern bool kafka_is_interim;

#endif
