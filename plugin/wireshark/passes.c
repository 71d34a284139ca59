/* passes.c
 * Whether frames will be dissected again
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "passes.h"

#include <epan/funnel.h>
#include <epan/packet.h>
#include <epan/tap.h>

bool kafka_is_only_pass;

static void (*only_pass_callback)(epan_dissect_t *first);
static enum {
    NOT_STARTED,
    LISTENING,
    DECIDED,
    SETTLED
} probe;

bool
kafka_has_gui(void)
{
    const funnel_ops_t *ui = funnel_get_funnel_ops();

    return ui && ui->retap_packets;
}

bool
kafka_is_tshark(void)
{
    const funnel_ops_t *ui = funnel_get_funnel_ops();

    return ui && !ui->retap_packets;
}

/* The first of two passes calls no taps, and the second need not pay for one. */
static void
end_first_pass(void)
{
    if (probe == LISTENING)
        probe = DECIDED;
    kafka_settle_passes();
}

static tap_packet_status
decide(void *data _U_, packet_info *pinfo _U_, epan_dissect_t *edt, const void *tapped _U_, tap_flags_t flags _U_)
{
    if (probe == LISTENING) {
        kafka_is_only_pass = true;
        only_pass_callback(edt);
    }
    probe = DECIDED;
    return TAP_PACKET_DONT_REDRAW;
}

static void
start_probe(void)
{
    if (probe != NOT_STARTED || !kafka_is_tshark())
        return;

    GString *error = register_tap_listener("frame", &probe, NULL, TL_IS_DISSECTOR_HELPER, NULL, decide, NULL, NULL);
    probe = error ? SETTLED : LISTENING;
    if (error)
        g_string_free(error, TRUE);
}

void
kafka_settle_passes(void)
{
    if (probe == DECIDED) {
        remove_tap_listener(&probe);
        probe = SETTLED;
    }
}

void
kafka_register_passes(void (*on_only_pass)(epan_dissect_t *first))
{
    only_pass_callback = on_only_pass;
    register_init_routine(start_probe);
    register_postseq_cleanup_routine(end_first_pass);
}
