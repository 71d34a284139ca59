/* frames.c
 * A postdissector for the segments that TCP does not pass on, and for the end of the capture
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "frames.h"

#include <epan/conversation.h>

#include "observer/observer.h"
#include "observer/broker_ports.h"
#include "conversation/connection_table.h"
#include "conversation/redirect.h"
#include "conversation/sequence.h"
#include "big_tcp.h"
#include "carriers.h"
#include "early_segments.h"
#include "fast_path.h"
#include "message/frame_parties.h"
#include "message/gap_notes.h"
#include "statistics/unanswered.h"
#include "stream.h"
#include "tls/sessions.h"
#include "tls_recognition.h"
#include "types/identifying_fields.h"
#include "values/registry_http.h"
#include "wireshark/builtin.h"
#include "wireshark/capture_end.h"
#include "wireshark/dependencies.h"
#include "wireshark/http_requests.h"
#include "wireshark/late_dependencies.h"
#include "wireshark/needs.h"
#include "wireshark/tcp_preferences.h"

static dissector_handle_t replay_handle;
static kafka_connection *ending;   /* whose streams are flushed at the end of the capture */
static kafka_connection *replaced; /* by the connection of the current frame */

static kafka_direction *
begin_connection(packet_info *pinfo, const kafka_tcp_segment *segment, bool is_from_client)
{
    kafka_direction *direction = kafka_direction_of_segment(pinfo, segment, true);

    kafka_set_server(&direction->connection->conversation, pinfo, is_from_client);
    return direction;
}

/* The analysis, decryption and a redirect need connections from their start. Others, once TCP may withhold segments. */
static kafka_direction *
find_direction(packet_info *pinfo, const kafka_tcp_segment *segment)
{
    bool wants_all = kafka_may_have_tls_secrets(pinfo) || kafka_has_connections() || kafka_analysis_is_active() ||
                     kafka_statistic_needs(KAFKA_NEEDS_ALL_CONNECTIONS);

    if (!(segment->flags & TH_SYN) && !wants_all)
        return NULL;

    kafka_direction *direction = kafka_direction_of_segment(pinfo, segment, false);
    kafka_half half;

    if (direction || !kafka_plugin_is_chosen())
        return direction;
    if (segment->flags == TH_SYN && kafka_is_recorded_segment(segment)) { /* it is Kafka's, whatever its ports are */
        kafka_set_tcp_dissector(pinfo, 0, kafka_handle());
        return begin_connection(pinfo, segment, true);
    }
    if (segment->flags == TH_SYN && kafka_is_recorded_registry_segment(segment))
        kafka_dissect_as_http(pinfo);
    if (!wants_all && !kafka_find_other_half(pinfo, segment, &half))
        return NULL;

    const kafka_opening *opening = kafka_has_preambles() ? kafka_find_opening(pinfo) : NULL;
    if (opening && opening->target_host && !opening->has_connection && kafka_may_be_broker(opening->target_port))
        return begin_connection(pinfo, segment, kafka_direction_index(pinfo) == opening->client);

    bool is_from_client = !(segment->flags & TH_ACK);
    bool has_broker;
    if (segment->flags & TH_SYN)
        has_broker = kafka_may_be_broker(is_from_client ? pinfo->destport : pinfo->srcport);
    else
        has_broker = kafka_find_broker_end(pinfo, &is_from_client);
    if (!has_broker && kafka_first_frame_with_tls_secrets() != 0 &&
        kafka_has_key_of_other_leg(pinfo, segment, &is_from_client)) {
        direction = begin_connection(pinfo, segment, is_from_client);
        direction->connection->conversation.sure_of_server = true;
        return direction;
    }
    if (!has_broker)
        return NULL;
    if (kafka_is_recorded_registry_segment(segment)) /* a registry may listen on one of Kafka's usual ports */
        return NULL;
    return begin_connection(pinfo, segment, is_from_client);
}

/* TCP chooses a dissector for each stream, and the port of a proxy does not lead to Kafka's. */
static void
share_dissector(packet_info *pinfo, const kafka_connection *connection)
{
    conversation_t *proxy = find_or_create_conversation(kafka_view_from(connection->redirect->from_client, pinfo));
    conversation_t *broker = find_or_create_conversation(kafka_view_from(connection->from_client, pinfo));

    if (connection->from_client->content == KAFKA_CONTENT_KAFKA ||
        connection->from_broker->content == KAFKA_CONTENT_KAFKA) {
        conversation_set_dissector_from_frame_number(proxy, pinfo->num, kafka_handle());
        conversation_set_dissector_from_frame_number(broker, pinfo->num, kafka_handle());
    } else if (!conversation_get_dissector(proxy, pinfo->num) && kafka_has_port(connection->from_broker->source_port)) {
        conversation_set_dissector(proxy, kafka_handle()); /* TLS may replace it */
    }
    connection->redirect->is_dissected = connection->is_dissected;
}

static void
follow_segment(kafka_call *call, tvbuff_t *frame, const kafka_tcp_segment *segment)
{
    call->direction = find_direction(call->pinfo, segment);
    if (replaced) {
        kafka_flush_connection(call, replaced, KAFKA_INCOMPLETE_LOST);
        kafka_conclude_connection(g_steal_pointer(&replaced));
    }
    kafka_follow_segment(call, frame, segment);
    if (!call->direction || call->direction->peer->segments == 0)
        kafka_note_half(call->pinfo, segment, call->direction);
    if (!call->direction)
        return;

    kafka_connection *connection = call->direction->connection;
    if (connection->redirect && !connection->redirect->is_dissected)
        share_dissector(call->pinfo, connection);
    if (connection->has_ended)
        return;
    kafka_apply_flags(call->direction, segment, kafka_new_bytes(), kafka_moment_of(kafka_arrival_of(call->pinfo)));
    if (kafka_analysis_is_active())
        KAFKA_NOTIFY(on_segment, call->pinfo, call->direction, segment);
    if (connection->has_ended) {
        kafka_end_connection(connection);
        kafka_conclude_connection(connection);
    }
}

static void
follow_frame(kafka_call *call, tvbuff_t *tvb)
{
    kafka_tcp_segment segment;
    tvbuff_t *frame = kafka_segment_of(call->pinfo, &segment);

    if (!frame && kafka_has_preambles() && kafka_leave_tunnel(call->pinfo))
        frame = kafka_segment_of(call->pinfo, &segment);
    if (frame)
        follow_segment(call, frame, &segment);
    if (frame && segment.length > 0 && !(call->direction && call->direction->content == KAFKA_CONTENT_KAFKA))
        kafka_keep_http_target(call->pinfo);
    kafka_consider_fast_path(call->pinfo, call->tree);
    replaced = NULL;
    if (kafka_has_connections())
        kafka_expect_capture_end(call->pinfo);
    if (call->pinfo->fd->pkt_len > UINT16_MAX || (!frame && kafka_analysis_is_active()))
        kafka_count_skipped_bytes(tvb, call->pinfo);
    if (!kafka_analysis_is_active() || (frame && call->direction))
        return;
    if (frame && kafka_is_recorded_registry_segment(&segment)) /* the diagnosis would suggest that it may be Kafka */
        return;
    KAFKA_NOTIFY(on_other_frame, call->pinfo, frame ? &segment : NULL);
}

/* Called through a handle, which adds Kafka to the frame's layers. */
static int
replay_frame(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree _U_, void *data)
{
    kafka_call *call = (kafka_call *)data;
    kafka_tcp_segment segment;
    tvbuff_t *frame = kafka_find_tcp_segment(pinfo, &segment);

    call->direction = kafka_unshown_direction();
    if (frame)
        kafka_set_source(call, frame, &segment);
    kafka_replay(call);
    return (int)tvb_captured_length(tvb);
}

static void
flush_ending(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree)
{
    kafka_call call = kafka_new_call(tvb, pinfo, tree, true);

    kafka_flush_connection(&call, ending, KAFKA_INCOMPLETE_CAPTURE_END);
    kafka_end_frame();
}

/* Could a Kafka message need this frame? */
static bool
concerns_kafka(packet_info *pinfo)
{
    kafka_tcp_segment segment;

    if (!kafka_segment_of(pinfo, &segment))
        return proto_is_frame_protocol(pinfo->layers, "exported_pdu") ||
               proto_is_frame_protocol(pinfo->layers, "kafka");
    return kafka_find_direction(pinfo) || kafka_has_early_segments(pinfo) ||
           kafka_is_registry_segment(pinfo, (const char *)segment.payload, segment.captured);
}

static int
dissect_frame(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data _U_)
{
    if (ending) {
        kafka_use_empty_record(tvb, pinfo, tree, flush_ending);
        return 0;
    }

    if (G_UNLIKELY(pinfo->ptype == PT_NONE))
        kafka_dissect_big_tunnel(tvb, pinfo, tree);
    if (!PINFO_FD_VISITED(pinfo) || kafka_has_connections()) {
        kafka_call call = kafka_new_call(tvb, pinfo, tree, true);
        KAFKA_NOTIFY(begin_frame, pinfo);
        if (!PINFO_FD_VISITED(pinfo))
            follow_frame(&call, tvb);
        else if (kafka_unshown_direction())
            call_dissector_only(replay_handle, tvb, pinfo, tree, &call);
        kafka_end_frame();
    }
    kafka_show_frame_parties(tvb, pinfo, tree);
    kafka_allow_dependents(pinfo, tree, concerns_kafka);
    kafka_complete_dependencies(pinfo, tree, concerns_kafka);
    if (kafka_has_connections())
        kafka_keep_late_dependencies(pinfo, tree);
    if (kafka_analysis_is_active())
        KAFKA_NOTIFY(show_frame, tvb, pinfo, tree);
    if (pinfo->cinfo && kafka_has_connections())
        kafka_move_gap_notes(pinfo);
    kafka_forget_summarized();
    kafka_leave_frame();
    return 0;
}

/* Each connection gets a record of its own, because Wireshark limits what taps receive from one. */
static void
end_capture(void)
{
    GPtrArray *connections = kafka_list_connections();

    kafka_roll_back();
    for (unsigned i = 0; i < connections->len; i++) {
        ending = connections->pdata[i];
        if (kafka_is_busy(ending))
            kafka_dissect_empty_record();
    }
    ending = NULL;
    g_ptr_array_unref(connections);
    kafka_update_unanswered();
}

static void
note_replaced(kafka_connection *connection)
{
    replaced = connection;
}

static void
retire(kafka_connection *connection)
{
    kafka_retire_connection(connection);
    kafka_retire_streams(connection);
}

static void
free_state(kafka_connection *connection)
{
    kafka_forget_connection(connection);
    kafka_free_streams(connection);
}

void
kafka_register_frames(void)
{
    static const kafka_connection_hooks hooks = { kafka_is_busy, note_replaced, retire, free_state };

    kafka_register_connections(&hooks);
    replay_handle = create_dissector_handle(replay_frame, proto_kafka);
    register_postdissector(create_dissector_handle(dissect_frame, proto_kafkashark));
    register_init_routine(kafka_read_tcp_preferences);
    register_cleanup_routine(kafka_forget_streams);
    register_cleanup_routine(kafka_forget_dependencies);
    kafka_register_capture_end(end_capture);
    kafka_register_late_dependencies();
}
