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

#include "builtin.h"
#include "compat.h"
#include "internals.h"

bool kafka_is_empty_record;

static GArray *others; /* the enabled protocols other than Kafka, once an empty record needs them; NULL: not yet */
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
    g_clear_pointer(&others, g_array_unref);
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

/* Wireshark calls all postdissectors for a record, except those of disabled protocols. */
static void
set_others_enabled(bool is_enabled)
{
    void *cookie;

    if (!others) {
        others = g_array_new(false, false, sizeof(int));
        for (int id = proto_get_first_protocol(&cookie); id != -1; id = proto_get_next_protocol(&cookie)) {
            const protocol_t *protocol = find_protocol_by_id(id);
            if (id != proto_kafka && !proto_is_pino(protocol) && proto_can_toggle_protocol(id) &&
                proto_is_protocol_enabled(protocol))
                g_array_append_val(others, id);
        }
    }
    for (unsigned i = 0; i < others->len; i++)
        proto_set_decoding(g_array_index(others, int, i), is_enabled);
}

void
kafka_dissect_empty_record(void)
{
    if (!KAFKA_USES_INTERNALS) {
        kafka_warn_of_missing_feature("the messages that are unfinished at the end of the capture");
        return;
    }

    bool needs_tree =
        is_only_pass && (have_filtering_tap_listeners() || union_of_tap_listener_flags() & TL_REQUIRES_PROTO_TREE);
    epan_dissect_t *dissection = epan_dissect_new((epan_t *)last.session, needs_tree, false);
    frame_data frame;
    wtap_rec record = { .rec_type = REC_TYPE_PACKET };

    frame_data_init(&frame, last.number, &record, 0, 0);
    kafka_is_empty_record = true;
    set_others_enabled(false);
    if (is_only_pass)
        epan_dissect_file_run_with_taps(dissection, KAFKA_EMPTY_RECORD(&record), &frame, NULL);
    else
        epan_dissect_file_run(dissection, KAFKA_EMPTY_RECORD(&record), &frame, NULL);
    set_others_enabled(true);
    kafka_is_empty_record = false;
    epan_dissect_free(dissection);
    frame_data_destroy(&frame);
}

void
kafka_use_empty_record(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree,
                       void (*dissect)(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree))
{
    pinfo->num = last.number + 1;
    pinfo->abs_ts = last.absolute;
    pinfo->rel_ts = last.relative;
    set_others_enabled(true);
    dissect(tvb, pinfo, tree);
    set_others_enabled(false);
}

void
kafka_register_capture_end(void (*on_end)(void))
{
    end_callback = on_end;
    register_postseq_cleanup_routine(end_pass);
    register_cleanup_routine(forget_capture);
}
