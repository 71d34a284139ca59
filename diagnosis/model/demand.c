/* demand.c
 * What the preferences and the outputs ask of the analysis
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "demand.h"

unsigned kafka_slow_ms = 500;
kafka_pref_bool kafka_finds_causes = true;
bool kafka_annotations_are_unused;
bool kafka_is_interim;
