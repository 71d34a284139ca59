/* demand.c
 * Whether anybody can see the results of the analyzers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "demand.h"

#include <epan/epan_dissect.h>
#include <epan/funnel.h>
#include <epan/tap.h>

#include "annotations.h"

bool kafka_analysis_is_unused;

static bool is_required;
static bool is_second_pass;

static enum {
    NOT_STARTED,
    LISTENING,
    DECIDED,
    SETTLED
} probe;

bool
kafka_findings_are_required(void)
{
    return is_required;
}

static void
end_first_pass(void)
{
    is_second_pass = true;
}

void
kafka_require_findings(void)
{
    is_required = true;
}

static tap_packet_status
decide(void *data _U_, packet_info *pinfo, epan_dissect_t *edt, const void *tapped _U_, tap_flags_t flags _U_)
{
    if (probe == LISTENING)
        kafka_analysis_is_unused = !is_required && !is_second_pass && !kafka_is_marked(edt->tree, pinfo) &&
                                   !kafka_cause_fields_are_referenced();
    probe = DECIDED;
    return TAP_PACKET_DONT_REDRAW;
}

/* Of the programs with a user interface for plugins, only tshark cannot read packets again on request. */
static void
start_probe(void)
{
    const funnel_ops_t *ui = funnel_get_funnel_ops();

    if (probe != NOT_STARTED || !ui || ui->retap_packets)
        return;

    GString *error = register_tap_listener("frame", &probe, NULL, TL_IS_DISSECTOR_HELPER, NULL, decide, NULL, NULL);
    probe = error ? SETTLED : LISTENING;
    if (error)
        g_string_free(error, TRUE);
}

void
kafka_settle_demand(void)
{
    if (probe == DECIDED) {
        remove_tap_listener(&probe);
        probe = SETTLED;
    }
}

void
kafka_register_demand(void)
{
    register_init_routine(start_probe);
    register_postseq_cleanup_routine(end_first_pass); /* tshark -2 runs taps only on its second pass */
}
