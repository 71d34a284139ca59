/* capture_end.c
 * Dissection after the last frame of a capture
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "capture_end.h"

#include <epan/epan_dissect.h>
#include <epan/funnel.h>
#include <epan/tap.h>
#include <wiretap/wtap.h>

#include "compat.h"

static void (*end_callback)(void);
static bool is_only_pass;

static struct {
    const struct epan_session *session; /* NULL: no frame since the last end */
    uint32_t number;
    nstime_t absolute, relative;
} last;

static void
forget_capture(void)
{
    last.session = NULL;
}

static void
end_pass(void)
{
    if (last.session)
        end_callback();
    forget_capture();
}

static void
end_only_pass(void *data _U_)
{
    is_only_pass = true;
    end_pass();
    is_only_pass = false;
}

/* Only tshark cannot read packets again on request. Other programs also draw while they are reading. */
static void
listen_for_draw(void)
{
    const funnel_ops_t *ui = funnel_get_funnel_ops();

    if (!ui || ui->retap_packets || !tap_listeners_require_dissection())
        return;

    GString *error =
        register_tap_listener("file", &last, NULL, TL_IS_DISSECTOR_HELPER, NULL, NULL, end_only_pass, NULL);
    if (error)
        g_string_free(error, true);
}

void
kafka_expect_capture_end(const packet_info *pinfo)
{
    if (last.number == 0) /* the listeners of the command line are registered by now */
        listen_for_draw();
    last.session = pinfo->epan;
    last.number = pinfo->num;
    last.absolute = pinfo->abs_ts;
    last.relative = pinfo->rel_ts;
}

void
kafka_dissect_empty_record(void)
{
    bool needs_tree =
        is_only_pass && (have_filtering_tap_listeners() || union_of_tap_listener_flags() & TL_REQUIRES_PROTO_TREE);
    epan_dissect_t *dissection = epan_dissect_new((epan_t *)last.session, needs_tree, false);
    frame_data frame;
    wtap_rec record = { .rec_type = REC_TYPE_PACKET };

    frame_data_init(&frame, last.number, &record, 0, 0);
    if (is_only_pass)
        epan_dissect_file_run_with_taps(dissection, KAFKA_EMPTY_RECORD(&record), &frame, NULL);
    else
        epan_dissect_file_run(dissection, KAFKA_EMPTY_RECORD(&record), &frame, NULL);
    epan_dissect_free(dissection);
    frame_data_destroy(&frame);
}

void
kafka_date_empty_record(packet_info *pinfo)
{
    pinfo->num = last.number + 1;
    pinfo->abs_ts = last.absolute;
    pinfo->rel_ts = last.relative;
}

void
kafka_register_capture_end(void (*on_end)(void))
{
    end_callback = on_end;
    register_postseq_cleanup_routine(end_pass);
    register_cleanup_routine(forget_capture);
}
