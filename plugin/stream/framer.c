/* framer.c
 * Cuts bytes that are in order into messages
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "framer.h"

#include "conversation/apis.h"
#include "records/common.h"

#define MAX_PENDING_CHUNKS 64
#define MIN_CUT_REQUEST    64
#define MAX_PENDING_BYTES  65536

#define WAIT UINT32_MAX /* in place of a number of consumed bytes: more are needed */

/* The origin of the bytes up to `end`. */
typedef struct {
    uint64_t end;
    kafka_arrival arrival;
    kafka_arrival clock;
} mark;

/* Contiguous bytes that are being cut: a chunk, after the pending bytes if there are any. */
typedef struct {
    kafka_framer *framer;
    kafka_call *call;
    const uint8_t *data;
    uint32_t captured;
    uint32_t length;
    uint64_t position;
    const mark *marks;
    unsigned mark_count;
    bool is_last;  /* no bytes follow it without a hole */
    tvbuff_t *tvb; /* made on demand */
} window;

/* The search for a message where a segment begins, or where another message ends. */
static const kafka_search new_search = { .is_likely = true };

bool kafka_desegments;

kafka_chunk
kafka_chunk_of(const kafka_call *call)
{
    uint32_t captured = tvb_captured_length(call->source);

    return (kafka_chunk){ tvb_get_ptr(call->source, 0, (int)captured), captured, tvb_reported_length(call->source),
                          kafka_arrival_of(call->pinfo) };
}

void
kafka_framer_init(kafka_framer *framer, kafka_direction *direction, uint64_t position, kafka_alignment alignment,
                  bool reassembles)
{
    *framer = (kafka_framer){ .direction = direction,
                              .alignment = alignment,
                              .reassembles = reassembles,
                              .position = position,
                              .message_end = position,
                              .search = new_search };
}

static void
free_pending(kafka_framer *framer)
{
    if (framer->pending) {
        g_byte_array_free(framer->pending, true);
        g_array_free(framer->marks, true);
    }
    framer->pending = NULL;
    framer->marks = NULL;
}

void
kafka_framer_clear(kafka_framer *framer)
{
    g_clear_pointer(&framer->open, kafka_assembly_free);
    free_pending(framer);
}

static void
realign(kafka_framer *framer, kafka_alignment alignment)
{
    framer->alignment = framer->has_all_bytes ? KAFKA_ALIGNED : alignment;
    framer->search = new_search;
}

/* ---------------------------------------------------------------------------------------------------------- windows */

static const mark *
mark_at(const window *w, uint32_t offset)
{
    const mark *found = w->marks;

    while (found->end <= w->position + offset)
        found++;
    return found;
}

/* How many of the `length` bytes from `offset` on are from the same chunk. */
static uint32_t
length_in_chunk(const window *w, uint32_t offset, uint32_t length)
{
    return (uint32_t)MIN(length, mark_at(w, offset)->end - w->position - offset);
}

static bool
can_wait(const window *w)
{
    return w->framer->reassembles && !w->is_last && w->captured == w->length;
}

static kafka_beginning
find_message(window *w, uint32_t offset, kafka_search *search)
{
    const kafka_direction *direction = w->framer->direction;

    if (!w->tvb)
        w->tvb = tvb_new_real_data(w->data, w->captured, (int)w->length);
    return kafka_find_message(&direction->connection->conversation, w->tvb, kafka_view_from(direction, w->call->pinfo),
                              offset, search);
}

static uint32_t
emit_continuation(const window *w, uint32_t offset, uint32_t length)
{
    for (uint32_t at = offset, step; at < MIN(offset + length, w->captured); at += step) {
        step = length_in_chunk(w, at, offset + length - at);
        kafka_emit_continuation(w->call, w->framer->direction, w->position + at, step, mark_at(w, at)->arrival);
    }
    return length;
}

/* Nothing is known about the bytes from `offset` on, nor about those that follow. */
static uint32_t
give_up(const window *w, uint32_t offset)
{
    realign(w->framer, KAFKA_SEEKING);
    return emit_continuation(w, offset, w->length - offset);
}

/* Emits a message of which the window has all that will be shown. */
static uint32_t
emit_message(const window *w, uint32_t offset, uint32_t size)
{
    uint32_t frames[MAX_PENDING_CHUNKS + KAFKA_SIZE_LENGTH + KAFKA_RESPONSE_FIXED];
    uint32_t length = MIN(size, w->length - offset);
    const mark *first = mark_at(w, offset), *last = mark_at(w, offset + length - 1);
    kafka_transport transport = { .first = first->arrival, .last = last->clock, .size = size };
    kafka_message_bytes bytes = { w->data + offset, MIN(size, w->captured - offset), .frames = frames };

    for (const mark *m = first; m <= last && bytes.frame_count < array_length(frames); m++)
        frames[bytes.frame_count++] = m->arrival.frame;
    if (bytes.captured < size)
        transport.incomplete = w->captured < w->length ? KAFKA_INCOMPLETE_SNAPLEN : KAFKA_INCOMPLETE_UNREASSEMBLED;
    w->framer->message_end = w->position + offset + size;
    w->framer->shows_rest = true;
    kafka_await_request(w->call, w->framer->direction, bytes.data, bytes.captured);
    kafka_emit_message(w->call, w->framer->direction, w->position + offset, &transport, &bytes);
    return length;
}

/* --------------------------------------------------------------------------------------------------------- messages */

static void
close_message(kafka_framer *framer, kafka_call *call, kafka_incomplete reason)
{
    if (kafka_assembly_remaining(framer->open) > 0)
        kafka_assembly_skip(framer->open, call, kafka_assembly_remaining(framer->open), reason);
    kafka_assembly_emit(framer->open, call);
    g_clear_pointer(&framer->open, kafka_assembly_free);
    framer->shows_rest = reason == KAFKA_INCOMPLETE_SNAPLEN;
}

/* A certain message overrules a tentative one if it begins with the segment, or is whole. */
static uint32_t
find_overruling(window *w)
{
    kafka_search search = new_search;
    kafka_beginning found = find_message(w, 0, &search);
    bool is_certain = found.fit == KAFKA_FITS || (found.fit == KAFKA_FITS_SO_FAR && found.offset == 0);

    return is_certain ? found.offset : UINT32_MAX;
}

static uint32_t
continue_message(window *w, uint32_t offset)
{
    kafka_framer *framer = w->framer;
    uint32_t remaining = (uint32_t)(framer->message_end - w->position - offset);
    uint32_t length = length_in_chunk(w, offset, remaining), captured = MIN(length, w->captured - offset);
    bool has_begun = !framer->open || framer->open->position < w->position;

    if (framer->alignment == KAFKA_TENTATIVE && has_begun && remaining != w->length) {
        uint32_t certain = find_overruling(w);
        if (certain < remaining) {
            g_clear_pointer(&framer->open, kafka_assembly_free);
            framer->message_end = w->position;
            realign(framer, KAFKA_ALIGNED);
            return emit_continuation(w, 0, certain);
        }
    }
    if (!framer->open)
        return framer->shows_rest ? emit_continuation(w, offset, length) : length;

    const mark *origin = mark_at(w, offset);
    if (origin->clock.frame >= framer->open->transport.last.frame)
        framer->open->transport.last = origin->clock;
    kafka_assembly_add(framer->open, w->call, w->data ? w->data + offset : NULL, captured, origin->arrival.frame);
    if (captured < length || length == remaining)
        close_message(framer, w->call, KAFKA_INCOMPLETE_SNAPLEN);
    return length;
}

/* The preference limits the size of requests. No broker limits that of responses. */
static bool
is_large_response(const window *w, uint32_t offset)
{
    const kafka_direction *direction = w->framer->direction;

    return w->captured - offset >= KAFKA_SIZE_LENGTH + KAFKA_RESPONSE_FIXED &&
           direction->connection->conversation.sure_of_server && !kafka_is_from_client(direction) &&
           kafka_waiting(&direction->connection->conversation, (int32_t)pntoh32(w->data + offset + KAFKA_SIZE_LENGTH),
                         NULL, NULL);
}

/* A message with an impossible size extends to the next one that is found. */
static uint32_t
take_bad_size(window *w, uint32_t offset)
{
    kafka_beginning next = find_message(w, offset + KAFKA_SIZE_LENGTH, &(kafka_search){ .is_likely = false });
    bool is_found = next.fit >= KAFKA_FITS_SO_FAR;

    realign(w->framer, is_found ? KAFKA_ALIGNED : KAFKA_SEEKING);
    return emit_message(w, offset, (is_found ? next.offset : w->length) - offset);
}

static uint32_t
take_message(window *w, uint32_t offset)
{
    kafka_framer *framer = w->framer;

    if (w->captured - offset < KAFKA_SIZE_LENGTH && w->is_last) { /* too little of a message to show */
        realign(framer, KAFKA_SEEKING);
        return w->length - offset;
    }
    if (w->captured - offset < KAFKA_SIZE_LENGTH)
        return can_wait(w) ? WAIT : give_up(w, offset);

    uint32_t declared = pntoh32(w->data + offset), size = KAFKA_SIZE_LENGTH + declared;
    if (declared > INT32_MAX - KAFKA_SIZE_LENGTH ||
        (kafka_impossible_size((int32_t)declared) && !is_large_response(w, offset)))
        return take_bad_size(w, offset);
    if (size <= w->length - offset || w->captured < w->length || !framer->reassembles)
        return emit_message(w, offset, size);
    framer->open = kafka_assembly_new(framer->direction, w->position + offset, size, mark_at(w, offset)->arrival);
    framer->message_end = w->position + offset + size;
    return 0;
}

/* It is not known where a message begins, but one may at `offset`. */
static uint32_t
seek(window *w, uint32_t offset)
{
    kafka_framer *framer = w->framer;
    uint32_t length = w->length - offset;

    framer->alignment = KAFKA_SEEKING;
    if (framer->search.is_likely && w->captured - offset >= KAFKA_SIZE_LENGTH &&
        !kafka_impossible_size((int32_t)pntoh32(w->data + offset)))
        kafka_await_request(w->call, framer->direction, w->data + offset, w->captured - offset);

    kafka_beginning found = find_message(w, offset, &framer->search);
    if (found.fit >= KAFKA_FITS_SO_FAR) {
        realign(framer, KAFKA_ALIGNED);
        return emit_continuation(w, offset, found.offset - offset);
    }
    if (found.offset > offset) {
        kafka_advance_search(&framer->search, found.offset - offset, length);
        return emit_continuation(w, offset, found.offset - offset);
    }

    bool is_followed = kafka_has_response_header(w->tvb, kafka_end_by_size(w->tvb, offset));
    if (can_wait(w) && !is_followed && w->mark_count < MAX_PENDING_CHUNKS && length < MAX_PENDING_BYTES)
        return WAIT;
    /* Before a hole, a doubtful message can never be confirmed. Only a request says enough about itself. */
    bool is_hopeless =
        w->is_last && kafka_end_by_size(w->tvb, offset) > w->length &&
        (length < MIN_CUT_REQUEST || kafka_fit_request(w->tvb, w->call->pinfo, offset) == KAFKA_FITS_NOT);
    if (!framer->search.is_likely || is_hopeless ||
        !(is_followed || kafka_has_credible_header(&framer->direction->connection->conversation, w->tvb, offset)))
        return give_up(w, offset);
    realign(framer, KAFKA_TENTATIVE);
    return take_message(w, offset);
}

/* Consumes the window. What has to wait becomes the pending bytes. */
static void
cut_window(window *w)
{
    kafka_framer *framer = w->framer;
    GByteArray *pending = NULL;
    GArray *marks = NULL;

    for (uint32_t offset = 0, step; offset < w->length && !pending; offset += step) {
        if (w->position + offset < framer->message_end)
            step = continue_message(w, offset);
        else if (offset >= w->captured)
            step = give_up(w, offset);
        else
            step = framer->alignment == KAFKA_ALIGNED ? take_message(w, offset) : seek(w, offset);
        if (step == WAIT) {
            const mark *first = mark_at(w, offset);
            pending = g_byte_array_append(g_byte_array_new(), w->data + offset, w->length - offset);
            marks = g_array_append_vals(g_array_new(false, false, sizeof(mark)), first,
                                        w->mark_count - (unsigned)(first - w->marks));
        }
    }
    if (w->tvb)
        tvb_free(w->tvb);
    free_pending(framer);
    framer->pending = pending;
    framer->marks = marks;
}

static void
cut_pending(kafka_framer *framer, kafka_call *call, uint32_t truncated, bool is_last)
{
    uint32_t length = framer->pending->len + truncated;

    cut_window(&(window){ framer, call, framer->pending->data, framer->pending->len, length, framer->position - length,
                          (const mark *)framer->marks->data, framer->marks->len, is_last, NULL });
}

/* ------------------------------------------------------------------------------------------------------------------ */

void
kafka_framer_add(kafka_framer *framer, kafka_call *call, const kafka_chunk *chunk)
{
    if (chunk->arrival.frame >= framer->clock.frame)
        framer->clock = chunk->arrival;
    framer->position += chunk->length;

    const mark origin = { framer->position, chunk->arrival, framer->clock };
    if (framer->pending) {
        g_byte_array_append(framer->pending, chunk->data, chunk->captured);
        g_array_append_val(framer->marks, origin);
        cut_pending(framer, call, chunk->length - chunk->captured, false);
    } else {
        cut_window(&(window){ framer, call, chunk->data, chunk->captured, chunk->length,
                              framer->position - chunk->length, &origin, 1, false, NULL });
    }
}

void
kafka_framer_skip(kafka_framer *framer, kafka_call *call, uint64_t length)
{
    if (framer->pending)
        cut_pending(framer, call, 0, true);
    framer->position += length;
    framer->clock.frame = 0;
    if (framer->open && framer->position < framer->message_end)
        kafka_assembly_skip(framer->open, call, (uint32_t)length, KAFKA_INCOMPLETE_LOST);
    else if (framer->open)
        close_message(framer, call, KAFKA_INCOMPLETE_LOST);
    if (framer->position > framer->message_end)
        realign(framer, KAFKA_SEEKING);
}

void
kafka_framer_flush(kafka_framer *framer, kafka_call *call, kafka_incomplete reason)
{
    if (framer->pending)
        cut_pending(framer, call, 0, true);
    if (framer->open)
        close_message(framer, call, reason);
}

bool
kafka_ask_for_reassembly(const kafka_framer *framer, kafka_call *call)
{
    const kafka_assembly *open = framer->open;
    bool can_reassemble = !kafka_headers_only && call->pinfo->can_desegment && call->source && !call->is_disordered;

    if (!open || !can_reassemble || framer->alignment != KAFKA_ALIGNED)
        return false;

    bool begins_here = open->position >= call->position && open->transport.first.frame == call->pinfo->num;
    if (!begins_here)
        return false;
    kafka_emit_reassembly(call, open->position, open->transport.size);
    return true;
}

uint64_t
kafka_framer_oldest_position(const kafka_framer *framer)
{
    if (framer->open)
        return framer->open->position;
    return framer->position - (framer->pending ? framer->pending->len : 0);
}

uint32_t
kafka_framer_unneeded(const kafka_framer *framer)
{
    return framer->open && framer->alignment == KAFKA_ALIGNED ? kafka_skeleton_unneeded(&framer->open->skeleton) : 0;
}

bool
kafka_framer_holds_request(const kafka_framer *framer, int32_t correlation_id)
{
    const GByteArray *bytes = framer->open ? framer->open->skeleton.bytes : framer->pending;
    const unsigned end = KAFKA_SIZE_LENGTH + KAFKA_REQUEST_FIXED;

    if (framer->direction->connection->conversation.framing == KAFKA_FRAMING_LEGACY)
        return framer->open != NULL;
    return bytes && bytes->len >= end && (int32_t)pntoh32(bytes->data + end - sizeof(int32_t)) == correlation_id;
}

uint32_t
kafka_framer_held_since(const kafka_framer *framer)
{
    if (framer->open)
        return framer->open->transport.first.frame;
    return framer->pending ? g_array_index(framer->marks, mark, 0).arrival.frame : 0;
}
