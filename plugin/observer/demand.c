/* demand.c
 * Whether any output needs the results of the analysis
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "demand.h"

#include "wireshark/expert.h"
#include "wireshark/passes.h"

kafka_pref_bool kafka_finds_causes = true;
bool kafka_analysis_is_unused;
bool kafka_annotations_are_unused;

static bool is_required;
static bool (*has_referenced_fields)(void);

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

static void
decide(epan_dissect_t *first)
{
    kafka_annotations_are_unused = !kafka_is_marked(first->tree, &first->pi) && !has_referenced_fields();
    kafka_analysis_is_unused = kafka_annotations_are_unused && !is_required;
}

void
kafka_register_demand(bool (*are_fields_referenced)(void))
{
    has_referenced_fields = are_fields_referenced;
    kafka_register_passes(decide);
}
