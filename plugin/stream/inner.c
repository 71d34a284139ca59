/* inner.c
 * Frames the bytes that arrive in order: the plaintext of TLS, and exported PDUs
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "inner.h"

#include "backlog.h"
#include "ciphertext.h"
#include "opening/preamble.h"
#include "origins.h"
#include "pdus.h"
#include "records/common.h"
#include "wireshark/tcp_preferences.h"
#include "wireshark/tls_dissector.h"

#define HEAD_LENGTH 32

/* The first call of Wireshark's dissector in a frame. Unless it has reassembled bytes, it has exactly one record. */
typedef struct {
    uint32_t frame;
    uint32_t length;
    uint64_t position;
    uint8_t head[HEAD_LENGTH];
} first_call;

typedef struct {
    kafka_framer framer;   /* must be first: kafka_direction has a pointer to it */
    uint32_t repeated;     /* bytes that Wireshark will pass again, because it is reassembling their message */
    uint64_t preamble_end; /* a position, like the next one */
    uint64_t decrypted_end;
    bool is_placed; /* `decrypted_end` is known. The record layer may have begun later than Wireshark. */
    first_call call;
} inner_stream;

static inner_stream *
inner_of(const kafka_direction *direction)
{
    return (inner_stream *)direction->inner;
}

static void
begin_inner(kafka_direction *direction, bool is_at_start)
{
    direction->inner = g_malloc0(sizeof(inner_stream));
    kafka_framer_init(direction->inner, direction, 0, is_at_start ? KAFKA_ALIGNED : KAFKA_SEEKING, false);
    direction->inner->has_all_bytes = is_at_start;
}

/* The framer passes over the bytes before the end of its last message. */
static void
skip_preamble(inner_stream *inner, const uint8_t *bytes, uint32_t length)
{
    if (inner->framer.position != inner->preamble_end || !inner->framer.has_all_bytes)
        return;
    inner->preamble_end += kafka_inner_preamble_length(bytes, length);
    inner->framer.message_end = inner->preamble_end;
}

/* --------------------------------------------------------------------------------------------------- from Wireshark */

bool
kafka_is_exported_pdu(const kafka_direction *direction, const packet_info *pinfo)
{
    return !direction->tcp && !pinfo->can_desegment && proto_is_frame_protocol(pinfo->layers, "exported_pdu");
}

static void
note_call(inner_stream *inner, const kafka_call *call, const kafka_chunk *chunk)
{
    if (inner->call.frame == call->pinfo->num)
        return;
    inner->call = (first_call){ .frame = call->pinfo->num, .length = chunk->captured, .position = call->position };
    memcpy(inner->call.head, chunk->data, MIN(chunk->captured, HEAD_LENGTH));
}

void
kafka_receive_in_order(kafka_call *call)
{
    kafka_direction *direction = call->direction;
    const kafka_chunk chunk = kafka_chunk_of(call);

    if (direction->is_decrypted_by_plugin)
        return;
    /* With that preference, Wireshark passes on garbage after a hole. */
    if (kafka_tcp_preferences.ignores_tls_tags && direction->inner && inner_of(direction)->is_placed)
        return;
    if (!direction->inner) {
        begin_inner(direction, true);
        if (direction->tcp && proto_is_frame_protocol(call->pinfo->layers, "tls"))
            kafka_set_encrypted(direction);
    }

    inner_stream *inner = inner_of(direction);
    kafka_framer *framer = &inner->framer;
    bool is_tls = direction->content == KAFKA_CONTENT_TLS;
    bool is_pdu = kafka_is_exported_pdu(direction, call->pinfo);
    uint32_t repeated = is_pdu ? kafka_begin_pdu(framer, call) : MIN(inner->repeated, chunk.length);
    bool may_desegment = kafka_desegments && (call->pinfo->can_desegment || is_pdu);
    framer->reassembles = may_desegment || (kafka_headers_only && (is_tls || is_pdu));
    if (!is_tls && !framer->open)
        framer->message_end = framer->position;
    call->position = framer->position - repeated;
    note_call(inner, call, &chunk);
    if (repeated < chunk.length) {
        const kafka_chunk rest = kafka_slice(&chunk, repeated, chunk.length - repeated);
        skip_preamble(inner, rest.data, rest.captured);
        kafka_framer_add(framer, call, &rest);
    }

    bool has_asked = kafka_ask_for_reassembly(framer, call);
    inner->repeated = has_asked ? framer->open->skeleton.received : 0;
    direction->is_inner_unfinished = kafka_framer_held_since(framer) != 0;
    if (is_tls)
        kafka_count_plaintext(direction, call->pinfo, has_asked ? kafka_assembly_remaining(framer->open) : 0);
}

/* -------------------------------------------------------------------------------------------- from the record layer */

static bool
is_same_record(const first_call *call, const kafka_tls_piece *text)
{
    return call->frame == text->arrival.frame && call->length == text->captured && !text->is_unverified &&
           memcmp(call->head, text->bytes, MIN(text->captured, HEAD_LENGTH)) == 0;
}

/* Finds the position of the plaintext. Returns false if that is not known yet, but Wireshark has the same bytes. */
static bool
find_position(inner_stream *inner, const kafka_direction *direction, packet_info *pinfo, const kafka_tls_piece *text,
              uint64_t *position)
{
    if (direction->is_decrypted_by_plugin || (inner->is_placed && text->skipped != KAFKA_UNKNOWN_LOSS)) {
        *position = inner->decrypted_end + text->skipped;
        return true;
    }
    if (is_same_record(&inner->call, text)) {
        *position = inner->call.position;
        return true;
    }
    *position = inner->framer.position + KAFKA_UNKNOWN_LOSS;
    return text->arrival.frame > inner->call.frame &&
           !(text->arrival.frame == pinfo->num && kafka_has_decrypted_record(pinfo));
}

static bool
is_held_by_wireshark(const inner_stream *inner, uint64_t position, const kafka_tls_piece *text)
{
    const kafka_framer *framer = &inner->framer;

    return inner->repeated > 0 && framer->open && position == framer->position &&
           position + text->length < framer->message_end && !text->is_unverified;
}

static void
lose_until(kafka_framer *framer, kafka_call *call, uint64_t position)
{
    if (position <= framer->position)
        return;
    framer->has_all_bytes = false;
    kafka_framer_skip(framer, call, position - framer->position);
}

void
kafka_frame_text(kafka_framer *framer, kafka_call *call, uint64_t position, const kafka_tls_piece *text)
{
    const kafka_chunk chunk = { text->bytes, text->captured, text->is_truncated ? text->length : text->captured,
                                text->arrival };

    lose_until(framer, call, position);

    uint64_t known = framer->position - position;
    if (known < chunk.length) {
        const kafka_chunk rest = kafka_slice(&chunk, known, chunk.length - known);
        if (chunk.captured != chunk.length)
            framer->has_all_bytes = false;
        kafka_framer_add(framer, call, &rest);
    }
    lose_until(framer, call, position + text->length);
}

kafka_tls_piece
kafka_piece_of(const kafka_direction *direction, const kafka_chunk *chunk)
{
    return (kafka_tls_piece){ .bytes = chunk->data,
                              .captured = chunk->data ? chunk->captured : 0,
                              .length = chunk->length,
                              .arrival = chunk->arrival,
                              .is_from_client = kafka_is_from_client(direction) };
}

void
kafka_receive_decrypted(kafka_direction *direction, const kafka_call *call, const kafka_tls_piece *text)
{
    if (!direction->inner) {
        begin_inner(direction, text->is_first);
        direction->is_decrypted_by_plugin = true;
    }

    inner_stream *inner = inner_of(direction);
    uint64_t position;
    inner->is_placed = find_position(inner, direction, call->pinfo, text, &position);
    if (!inner->is_placed)
        return;
    inner->decrypted_end = position + text->length;
    kafka_add_origin(direction, position, text, kafka_framer_oldest_position(&inner->framer));
    if (inner->decrypted_end <= inner->framer.position)
        return;

    if (!direction->is_decrypted_by_plugin && is_held_by_wireshark(inner, position, text)) {
        inner->repeated += text->length;
    } else {
        direction->is_decrypted_by_plugin = true;
        inner->framer.reassembles = kafka_desegments || kafka_headers_only;
    }

    kafka_call without_source = *call;
    without_source.source = NULL;
    if (position == inner->framer.position)
        skip_preamble(inner, text->bytes, text->captured);
    kafka_frame_text(&inner->framer, &without_source, position, text);
    direction->is_inner_unfinished = kafka_framer_held_since(&inner->framer) != 0;
}

bool
kafka_can_take_over(const kafka_direction *direction)
{
    return !direction->inner || direction->is_decrypted_by_plugin || inner_of(direction)->is_placed;
}

bool
kafka_take_over(kafka_direction *direction)
{
    if (!kafka_can_take_over(direction))
        return false;
    if (!direction->inner)
        begin_inner(direction, false);
    direction->is_decrypted_by_plugin = true;
    return true;
}
