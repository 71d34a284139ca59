/* gist.c
 * What must change in the diagnosis before a reader is interrupted with a new page
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "gist.h"

#include "diagnosis/annotations.h"
#include "diagnosis/judge/judge.h"
#include "verdict.h"

typedef struct {
    bool has_warning, has_error, lasts;
} cause_state;

static GBytes *
gist_of_problems(const GPtrArray *findings)
{
    cause_state *states = g_new0(cause_state, kafka_causes->len);

    for (unsigned i = 0; i < findings->len; i++) {
        const kafka_finding *finding = findings->pdata[i];
        cause_state *state = &states[finding->cause->rank];
        if (finding->severity == KAFKA_NOTE || finding->symptom_of)
            continue;
        state->has_warning |= finding->severity == KAFKA_WARNING;
        state->has_error |= finding->severity == KAFKA_ERROR;
        state->lasts |= finding->harm && finding->harm->lasts;
    }
    return g_bytes_new_take(states, kafka_causes->len * sizeof *states);
}

GBytes *
kafka_gist_of_judgment(void)
{
    GPtrArray *findings = kafka_judged_findings(UINT32_MAX);
    GPtrArray *entries = kafka_group_findings(findings);
    kafka_verdict verdict = kafka_make_verdict(entries);
    GBytes *gist;

    if (verdict.has_problems)
        gist = gist_of_problems(findings);
    else
        gist = g_bytes_new(verdict.headline, strlen(verdict.headline));
    kafka_free_verdict(&verdict);
    g_ptr_array_unref(entries);
    g_ptr_array_unref(findings);
    return gist;
}
