/* stream.c
 * From the bytes that TCP or TLS passes to messages
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "stream.h"

#include "ciphertext.h"
#include "conversation/connection_table.h"
#include "conversation/sequence.h"
#include "decryption.h"
#include "early_segments.h"
#include "foreign_ports.h"
#include "foreign_tls.h"
#include "heuristic.h"
#include "inner.h"
#include "message/legs.h"
#include "observer/observer.h"
#include "opening/opening.h"
#include "order.h"
#include "other_protocols.h"
#include "pdus.h"
#include "records/common.h"
#include "tls.h"
#include "tls/decoder.h"
#include "tls/master_search.h"
#include "tls/search.h"
#include "tls/sessions.h"
#include "tls_recognition.h"
#include "wireshark/builtin.h"
#include "wireshark/dependencies.h"
#include "wireshark/output.h"
#include "wireshark/tcp_preferences.h"

/* What the dissector has received of the current frame, for the postdissector. */
static struct {
    uint32_t frame;
    kafka_direction *direction;
    uint32_t new_bytes;
    uint32_t end; /* sequence number */
} passed;

static bool
is_busy(const kafka_direction *direction)
{
    return (direction->inner && kafka_framer_is_busy(direction->inner)) || kafka_holds_records(direction) ||
           (direction->order && kafka_order_is_busy(direction));
}

bool
kafka_is_busy(const kafka_connection *connection)
{
    return is_busy(connection->from_client) || is_busy(connection->from_broker);
}

static void
release_request(kafka_call *call, kafka_direction *requests, int32_t correlation_id)
{
    if (call->is_releasing || requests == call->decrypting || !is_busy(requests) ||
        kafka_waiting(&requests->connection->conversation, correlation_id, NULL, NULL))
        return;
    call->is_releasing = true;
    if (requests->order)
        kafka_order_release(requests, call, correlation_id);
    if (requests->acknowledged > requests->captured_end &&
        !kafka_waiting(&requests->connection->conversation, correlation_id, NULL, NULL))
        kafka_flush_decryption(requests, call, false);
    if (requests->inner && kafka_framer_holds_request(requests->inner, correlation_id))
        kafka_framer_flush(requests->inner, call,
                           kafka_is_being_decrypted(requests) ? KAFKA_INCOMPLETE_LOST : KAFKA_INCOMPLETE_UNDECRYPTED);
    call->is_releasing = false;
}

kafka_call
kafka_new_call(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, bool is_postdissector)
{
    kafka_begin_call(pinfo, is_postdissector);
    if (PINFO_FD_VISITED(pinfo))
        KAFKA_NOTIFY(begin_visit, pinfo, tree);
    return (kafka_call){ pinfo, tree, tvb, .is_postdissector = is_postdissector, .release_request = release_request };
}

static void
flush_inner(kafka_call *call, kafka_direction *direction, kafka_incomplete reason)
{
    kafka_flush_decryption(direction, call, reason == KAFKA_INCOMPLETE_CAPTURE_END);
    if (direction->faults.undecrypted.bytes > 0)
        reason = KAFKA_INCOMPLETE_UNDECRYPTED;
    else if (kafka_has_lost_records(direction))
        reason = KAFKA_INCOMPLETE_LOST;
    if (direction->inner)
        kafka_framer_flush(direction->inner, call, reason);
}

void
kafka_flush_connection(kafka_call *call, kafka_connection *connection, kafka_incomplete reason)
{
    kafka_direction *direction = connection->from_client;

    for (unsigned i = 0; i < 2; i++, direction = direction->peer) {
        if (direction->order)
            kafka_order_flush(direction, call, reason);
        flush_inner(call, direction, reason);
    }
}

static void
ensure_started(kafka_direction *direction, uint32_t sequence)
{
    if (direction->order)
        return;

    bool reassembles_tcp = kafka_headers_only || (kafka_desegments && kafka_tcp_preferences.reassembles);
    const kafka_opening_side *side = direction->opening;
    if (kafka_has_first_sequence(direction))
        kafka_order_start(direction, kafka_first_sequence(direction), true, reassembles_tcp);
    else
        kafka_order_start(direction, sequence, side->has_preamble && sequence == side->start, reassembles_tcp);
}

static void
receive_early_segment(kafka_call *call, const kafka_early_segment *early)
{
    kafka_connection *connection = call->direction->connection;
    kafka_direction *direction = &connection->directions[early->direction_index];
    uint64_t acknowledged = direction->acknowledged;

    /* Without the current frame, the heuristic would not recognize the connection in an export. */
    kafka_add_earlier_dependent(call->pinfo, early->chunk.arrival.frame);
    direction->content = KAFKA_CONTENT_KAFKA;
    if (early->chunk.arrival.frame < connection->first_seen.frame)
        direction->segments++;
    ensure_started(direction, early->sequence);

    uint64_t position = kafka_position_of(direction, early->sequence);
    /* The ACK came later than this segment, so it must not give up a hole that the next segment may fill. */
    direction->acknowledged = direction->start;
    kafka_order_add(direction, call, position, &early->chunk);
    direction->acknowledged = acknowledged;
    direction->held_since = kafka_order_held_since(direction);
}

/* If the heuristic has just recognized a request, this reads the segments that came before it. */
static void
receive_early_segments(const kafka_call *call)
{
    const kafka_direction *requests = call->direction;
    kafka_connection *connection = requests->connection;

    if (requests->order || requests->peer->order || requests->content != KAFKA_CONTENT_KAFKA || connection->redirect)
        return;

    GPtrArray *segments = kafka_take_early_segments(call->pinfo);
    if (!segments)
        return;

    /* This keeps later passes from showing those frames as SMPP. */
    const kafka_early_segment *first = segments->pdata[0];
    kafka_set_tcp_dissector(call->pinfo, first->chunk.arrival.frame, kafka_handle());
    kafka_set_server(&connection->conversation, call->pinfo, true);
    connection->conversation.sure_of_server = true;

    kafka_call without_source = *call;
    without_source.source = NULL;
    for (unsigned i = 0; i < segments->len; i++)
        receive_early_segment(&without_source, segments->pdata[i]);
    g_ptr_array_unref(segments);
}

/* -------------------------------------------------------------------------------------------------------- dissector */

/* Where TCP thinks that a message ends which it could not reassemble, it passes only the rest of the segment. */
static bool
may_lack_head(const kafka_direction *direction, uint64_t position)
{
    const kafka_framer *framer = kafka_order_framer(direction);

    return position > framer->position && (position <= framer->message_end || kafka_order_has_wrapped(direction, position));
}

/* Without reassembly, TCP leaves out the end of the previous message, but not from the sequence number. */
static bool
is_rest_of_segment(const kafka_direction *direction, const struct tcpinfo *tcp, tvbuff_t *tvb)
{
    return !kafka_tcp_preferences.reassembles && direction->is_followed &&
           tcp->nxtseq - tcp->seq > tvb_reported_length(tvb) + (tcp->flags & TH_FIN ? 1 : 0);
}

static void
receive_from_tcp(kafka_call *call, const struct tcpinfo *tcp)
{
    kafka_direction *direction = call->direction;
    const kafka_chunk chunk = kafka_chunk_of(call);

    receive_early_segments(call);
    if (direction->content == KAFKA_CONTENT_UNKNOWN)
        direction->content = KAFKA_CONTENT_KAFKA;
    ensure_started(direction, (uint32_t)call->position);
    call->position = kafka_position_of(direction, (uint32_t)call->position);
    if (direction->is_followed && may_lack_head(direction, call->position))
        return; /* the postdissector has the whole segment */
    if (tcp->is_reassembled && (kafka_order_has_hole(direction) || kafka_is_flagged_by_tcp(call->pinfo)))
        call->source = NULL; /* TCP may not repeat this reassembly on a later pass */
    if (direction->segments == 0 && tcp->flags & TH_ACK) /* its TCP header was not found in the frame */
        kafka_acknowledge(direction->peer, kafka_raw_sequence(direction->peer, tcp->lastackseq));
    if (direction->peer->order)
        kafka_order_acknowledge(direction->peer, call);
    if (direction->content == KAFKA_CONTENT_KAFKA)
        kafka_probe_ciphertext(direction, call->pinfo, (uint32_t)call->position, chunk.data, chunk.captured);

    if (passed.frame != call->pinfo->num || passed.direction != direction)
        passed.new_bytes = 0;
    passed.frame = call->pinfo->num;
    passed.direction = direction;
    passed.new_bytes += kafka_order_add(direction, call, call->position, &chunk);
    passed.end = (uint32_t)call->position + chunk.length;
    if (!kafka_order_has_wrapped(direction, kafka_order_framer(direction)->message_end))
        kafka_ask_for_reassembly(kafka_order_framer(direction), call);
}

/* This frame's ACK may show that a request which the record layer is waiting for has lost a segment. */
static void
receive_from_carrier(kafka_call *call)
{
    if (call->direction->connection->tls_reader && call->direction->peer->order)
        kafka_order_acknowledge(call->direction->peer, call);
    kafka_receive_in_order(call);
}

int
kafka_dissect_stream(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    int captured = (int)tvb_captured_length(tvb);

    if (pinfo->flags.in_error_pkt || captured == 0) /* ICMP quotes bytes that were sent before */
        return 0;

    kafka_direction *direction = kafka_direction_of(pinfo);
    const struct tcpinfo *tcp = direction->tcp && kafka_is_over_tcp(pinfo) ? (const struct tcpinfo *)data : NULL;
    if (tcp && direction->content != KAFKA_CONTENT_KAFKA && kafka_is_text_protocol(direction, tvb, pinfo, tcp->seq))
        return 0;
    if (tcp && is_rest_of_segment(direction, tcp, tvb))
        return captured; /* the postdissector has the whole segment */
    kafka_hide_unprinted_tree(tree);

    kafka_call call = kafka_new_call(tvb, pinfo, tree, false);
    call.direction = direction;
    call.source = tvb;
    call.position = tcp ? kafka_raw_sequence(direction, tcp->seq) : 0;
    if (kafka_is_exported_pdu(direction, pinfo)) {
        kafka_match_port_of_pdu(direction->connection, pinfo);
        col_set_str(pinfo->cinfo, COL_PROTOCOL, "Kafka");
        col_set_str(pinfo->cinfo, COL_INFO, "[Part of a reassembled message]"); /* unless it completes a message */
    }
    if (PINFO_FD_VISITED(pinfo))
        kafka_replay(&call);
    else if (tcp)
        receive_from_tcp(&call, tcp);
    else
        receive_from_carrier(&call);
    return captured;
}

/* ---------------------------------------------------------------------------------------------------- postdissector */

void
kafka_set_source(kafka_call *call, tvbuff_t *frame, const kafka_tcp_segment *segment)
{
    if (segment->captured == 0 || call->direction->inner)
        return;
    call->source =
        tvb_new_subset_length(frame, (int)(segment->payload - tvb_get_ptr(frame, 0, 1)), (int)segment->length);
    call->position = kafka_payload_sequence(segment);
}

static void
receive_payload(kafka_call *call, tvbuff_t *frame, const kafka_tcp_segment *segment)
{
    kafka_direction *direction = call->direction;
    const kafka_chunk chunk = { segment->payload, segment->captured, segment->length, kafka_arrival_of(call->pinfo) };
    uint64_t position = kafka_position_of(direction, kafka_payload_sequence(segment));
    uint32_t new_bytes = passed.direction == direction ? passed.new_bytes : 0;

    if (passed.direction != direction || new_bytes != chunk.length || passed.end != (uint32_t)position + chunk.length) {
        kafka_set_source(call, frame, segment);
        call->position = position;
        new_bytes += kafka_order_add(direction, call, position, &chunk);
    }

    if (new_bytes < chunk.length && chunk.length > 1) /* a keep-alive repeats one byte */
        kafka_count_fault(&direction->faults.duplicated, chunk.length - new_bytes, chunk.arrival);
    if (new_bytes > 0 && chunk.captured < chunk.length) {
        kafka_count_fault(&direction->faults.truncated, chunk.length - chunk.captured - segment->cut_off, chunk.arrival);
        kafka_count_fault(&direction->faults.cut_off, segment->cut_off, chunk.arrival);
    }
    if (new_bytes > 0 && direction->content == KAFKA_CONTENT_TLS && !kafka_is_being_decrypted(direction))
        kafka_count_ciphertext(direction, call->pinfo, chunk.data, chunk.captured, new_bytes);
    if (segment->flags & TH_FIN) {
        kafka_order_finish(direction, call);
        if (!kafka_order_is_busy(direction))
            flush_inner(call, direction, KAFKA_INCOMPLETE_CLOSED);
    }
}

/* If a preamble comes late, the stream has started before it. A chunk without data moves the stream past its bytes. */
static void
skip_preamble(kafka_call *call, const kafka_tcp_segment *segment, uint32_t length)
{
    const kafka_chunk chunk = { NULL, 0, length, kafka_arrival_of(call->pinfo) };

    kafka_order_add(call->direction, call, kafka_position_of(call->direction, kafka_payload_sequence(segment)), &chunk);
}

static void
receive_segment(kafka_call *call, tvbuff_t *frame, const kafka_tcp_segment *whole)
{
    kafka_direction *direction = call->direction, *peer = direction->peer;
    const kafka_tcp_segment *segment = whole;
    kafka_tcp_segment rest;

    if (direction->opening->has_preamble) {
        rest = kafka_payload_in(direction, whole);
        segment = &rest;
        if (direction->order && rest.length < whole->length)
            skip_preamble(call, whole, whole->length - rest.length);
    }
    if (direction->content == KAFKA_CONTENT_UNKNOWN && peer->content == KAFKA_CONTENT_KAFKA && segment->length > 0)
        direction->content = KAFKA_CONTENT_KAFKA;
    if (segment->flags & TH_ACK) {
        if (peer->has_syn)
            ensure_started(peer, segment->acknowledgment);
        if (peer->order)
            kafka_order_acknowledge(peer, call);
    }
    if (!(segment->flags & TH_RST)) {
        ensure_started(direction, kafka_payload_sequence(segment));
        direction->is_followed = true;
        receive_payload(call, frame, segment);
        direction->held_since = kafka_order_held_since(direction);
    } else if (!direction->connection->has_ended) {
        kafka_flush_connection(call, direction->connection, KAFKA_INCOMPLETE_CLOSED);
    }
}

/* With tcp.reassemble_out_of_order, the dissector receives nothing of a connection until its first bytes are there. */
static bool
precedes_first_bytes(kafka_call *call, const kafka_tcp_segment *segment)
{
    if (!kafka_tcp_preferences.reassembles_out_of_order || segment->length == 0 ||
        !kafka_has_port(call->pinfo->destport))
        return false;
    call->pinfo->match_uint = call->pinfo->destport;
    call->direction = kafka_direction_of(call->pinfo);
    return call->direction->has_syn &&
           kafka_is_before(kafka_first_sequence(call->direction), kafka_payload_sequence(segment));
}

/* If the first part of a tunnel's preamble is lost, Kafka's dissector has had the others until one was recognized. */
static void
start_over(kafka_connection *connection, packet_info *pinfo, const kafka_tcp_segment *segment)
{
    for (unsigned i = 0; i < 2; i++) {
        kafka_order_free(&connection->directions[i]);
        connection->directions[i].content = KAFKA_CONTENT_UNKNOWN;
    }
    connection->is_dissected = false;
    kafka_cancel_reassembly(pinfo, segment);
}

/* Looks for Kafka on a connection that its dissector has not had. */
static void
watch_plaintext(kafka_call *call, const kafka_tcp_segment *segment, kafka_opening *opening)
{
    if ((segment->flags & (TH_SYN | TH_ACK)) == TH_SYN)
        kafka_watch_foreign_ports(call->pinfo, opening);
    if (!opening->has_client_hello)
        kafka_recognize_segment(call->pinfo, segment, opening, &call->direction);
}

/* Looks for Kafka in TLS that Wireshark's dissector may not decrypt. */
static void
watch_tls(kafka_call *call, const kafka_tcp_segment *segment, kafka_opening *opening)
{
    /* The responses of a redirected connection have an opening of their own. */
    kafka_hellos *hellos = call->direction ? call->direction->connection->opening->hellos : NULL;

    if (!call->direction && opening && opening->hellos) {
        hellos = opening->hellos;
        call->direction = kafka_recognize_tls_segment(call->pinfo, segment, opening);
    }
    if (hellos)
        kafka_add_server_hello(hellos, segment->payload, segment->captured);
    if (!call->direction || call->direction->connection->conversation.framing != KAFKA_FRAMING_UNKNOWN)
        return;
    /* If the first segment of the ClientHello comes late, Kafka's dissector has taken the second for plaintext. */
    if (hellos && call->direction->content == KAFKA_CONTENT_KAFKA)
        kafka_set_encrypted(call->direction);
    kafka_try_decrypting(call, segment);
}

void
kafka_follow_segment(kafka_call *call, tvbuff_t *frame, const kafka_tcp_segment *segment)
{
    kafka_connection *connection = call->direction ? call->direction->connection : NULL;
    bool is_known = connection && connection->conversation.framing != KAFKA_FRAMING_UNKNOWN &&
                    kafka_is_settled(connection->opening);
    kafka_opening *opening = NULL;

    if (passed.frame != call->pinfo->num)
        passed.direction = NULL;
    if (!is_known && (segment->length > 0 || segment->flags & TH_SYN))
        opening = kafka_read_opening(call->pinfo, segment);
    if (opening && opening->has_gap && opening->has_tunnel && opening->state == KAFKA_OPENING_AWAITING && connection &&
        connection->is_dissected && connection->conversation.requests == 0)
        start_over(connection, call->pinfo, segment);
    if (opening && kafka_has_tls_to_watch(call->pinfo, opening))
        kafka_watch_foreign_tls(call->pinfo, frame, segment, opening, connection && connection->is_dissected);
    if (opening && !(connection && connection->is_dissected))
        watch_plaintext(call, segment, opening);
    if (!is_known)
        watch_tls(call, segment, opening);

    const kafka_direction *direction = call->direction;
    bool has_content = direction && direction->tcp &&
        (direction->content != KAFKA_CONTENT_UNKNOWN || direction->peer->content != KAFKA_CONTENT_UNKNOWN);
    if (has_content || precedes_first_bytes(call, segment)) {
        call->pinfo->match_uint = call->direction->connection->matched_port;
        receive_early_segments(call);
        receive_segment(call, frame, segment);
    } else if (direction && segment->captured == 0 && kafka_new_bytes() > 0) {  /* no dissector gets such a payload */
        kafka_count_fault(&call->direction->faults.truncated, kafka_new_bytes(), kafka_arrival_of(call->pinfo));
    } else if (opening ? !opening->has_syn : segment->flags & (TH_FIN | TH_RST)) {
        kafka_keep_early_segment(call->pinfo, opening, segment);
    }
    passed.direction = NULL;
}

void
kafka_retire_streams(kafka_connection *connection)
{
    for (unsigned i = 0; i < 2; i++) {
        kafka_order_free(&connection->directions[i]);
        if (connection->directions[i].inner)
            kafka_framer_clear(connection->directions[i].inner);
    }
    kafka_free_decryption(connection);
}

void
kafka_free_streams(kafka_connection *connection)
{
    kafka_retire_streams(connection);
    for (unsigned i = 0; i < 2; i++) {
        g_free(connection->directions[i].inner);
        g_free(connection->directions[i].ciphertext);
    }
    g_free(connection->leg);
}

void
kafka_forget_streams(void)
{
    kafka_forget_parts();
    kafka_forget_early_segments();
    kafka_forget_legs();
    kafka_forget_found_keys();
    kafka_forget_master_search();
    kafka_forget_tls_sessions();
    kafka_reset_tls_effort();
    passed.direction = NULL;
}
