/* redissection.c
 * Judges the capture after Wireshark has dissected it anew
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "outputs.h"

#include <epan/packet.h>
#include <epan/tap.h>

#include "diagnosis/analysis.h"
#include "diagnosis/wireshark/main_window.h"
#include "wireshark/passes.h"

static void (*judged_callback)(void);
static uint32_t last_frame; /* 0: this is no repeated pass, or it has ended */
static bool is_end_due;

/* At once, so that the packet list has the findings when it is drawn. */
static tap_packet_status
on_frame(void *data _U_, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped _U_, tap_flags_t flags _U_)
{
    if (pinfo->num != last_frame)
        return TAP_PACKET_DONT_REDRAW;
    last_frame = 0;
    is_end_due = true;
    kafka_end_analysis();
    judged_callback();
    return TAP_PACKET_REDRAW;
}

/* Messages that the capture's end cuts off need a dissection of their own, which cannot begin inside another one. */
static void
on_draw(void *data _U_)
{
    if (is_end_due)
        postseq_cleanup_all_protocols();
}

static void
end_pass(void)
{
    is_end_due = false;
}

static void
begin_pass(void)
{
    static bool is_listening;

    if (!kafka_has_gui())
        return;
    last_frame = kafka_last_tapped_frame();
    if (last_frame == 0 || is_listening)
        return;

    GString *error =
        register_tap_listener("frame", &last_frame, NULL, TL_IS_DISSECTOR_HELPER, NULL, on_frame, on_draw, NULL);
    is_listening = !error;
    if (error)
        g_string_free(error, true);
}

void
kafka_register_redissection(void (*on_judged)(void))
{
    judged_callback = on_judged;
    register_init_routine(begin_pass);
    register_postseq_cleanup_routine(end_pass);
    register_cleanup_routine(end_pass);
}
