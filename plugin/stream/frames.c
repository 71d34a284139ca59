/* frames.c
 * A postdissector for the segments that TCP does not pass on, and for the end of the capture
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "frames.h"

#include "analysis/analysis.h"
#include "statistics/unanswered.h"
#include "stream.h"
#include "wireshark/builtin.h"
#include "wireshark/capture_end.h"
#include "wireshark/tcp_preferences.h"

static dissector_handle_t replay_handle;
static kafka_direction *ending; /* whose connection is flushed at the end of the capture */

/* A tunnel that is encrypted or fragmented puts the segment in another data source than the frame's. */
static tvbuff_t *
find_segment(const packet_info *pinfo, kafka_tcp_segment *segment)
{
    for (const GSList *source = pinfo->data_src; source && pinfo->ptype == PT_TCP; source = source->next) {
        tvbuff_t *tvb = get_data_source_tvb((const struct data_source *)source->data);
        if (kafka_find_tcp_segment(tvb, pinfo, segment))
            return tvb;
    }
    return NULL;
}

static void
follow_frame(kafka_call *call)
{
    kafka_tcp_segment segment;
    tvbuff_t *frame = find_segment(call->pinfo, &segment);

    if (frame)
        kafka_follow_segment(call, frame, &segment);
    if (kafka_all_directions())
        kafka_expect_capture_end(call->pinfo);
    if (frame && kafka_analysis_is_active())
        kafka_analyze_segment(call->pinfo, &segment);
}

/* Called through a handle, which adds Kafka to the frame's layers. */
static int
replay_frame(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree _U_, void *data)
{
    kafka_call *call = (kafka_call *)data;
    kafka_tcp_segment segment;
    tvbuff_t *frame = find_segment(pinfo, &segment);

    call->direction = kafka_unshown_direction();
    if (frame)
        kafka_set_source(call, frame, &segment);
    kafka_replay(call);
    return (int)tvb_captured_length(tvb);
}

static void
end_connection(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree)
{
    kafka_date_empty_record(pinfo);

    kafka_call call = kafka_new_call(tvb, pinfo, tree, true);
    kafka_flush_connection(&call, ending, KAFKA_INCOMPLETE_CAPTURE_END);
    kafka_end_frame();
}

static int
dissect_frame(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data _U_)
{
    if (ending) {
        end_connection(tvb, pinfo, tree);
        return 0;
    }

    kafka_call call = kafka_new_call(tvb, pinfo, tree, true);
    if (!PINFO_FD_VISITED(pinfo))
        follow_frame(&call);
    else if (kafka_unshown_direction())
        call_dissector_only(replay_handle, tvb, pinfo, tree, &call);
    kafka_end_frame();
    if (kafka_analysis_is_active())
        kafka_show_frame_findings(tvb, pinfo, tree);
    return 0;
}

/* Each connection gets a record of its own, because Wireshark limits what taps receive from one. */
static void
end_capture(void)
{
    for (wmem_list_frame_t *at = wmem_list_head(kafka_all_directions()); at; at = wmem_list_frame_next(at)) {
        ending = (kafka_direction *)wmem_list_frame_data(at);
        if (kafka_is_busy(ending))
            kafka_dissect_empty_record();
    }
    ending = NULL;
    kafka_update_unanswered();
}

void
kafka_register_frames(void)
{
    replay_handle = create_dissector_handle(replay_frame, proto_kafka);
    register_postdissector(create_dissector_handle(dissect_frame, proto_kafkashark));
    register_init_routine(kafka_read_tcp_preferences);
    register_cleanup_routine(kafka_forget_streams);
    kafka_register_capture_end(end_capture);
}
