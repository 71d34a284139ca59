/* demand.c
 * Whether any output needs the results of the analysis
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "demand.h"

kafka_pref_bool kafka_finds_causes = true;
bool kafka_annotations_are_unused;

static bool is_required;

bool
kafka_findings_are_required(void)
{
    return is_required;
}

void
kafka_require_findings(void)
{
    is_required = true;
}
