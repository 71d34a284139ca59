/* order.c
 * Puts the TCP segments of a direction in order, and passes each byte on once
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "order.h"

#include "backlog.h"
#include "ciphertext.h"
#include "conversation/sequence.h"
#include "decryption.h"
#include "late_records.h"
#include "wireshark/tcp_preferences.h"

#define MAX_RANGES 32

/* How long a hole may stay open. Without ACKs nothing else tells that it is lost. */
#define MAX_WAIT_MS         120000
#define MAX_WAIT_WITHOUT_MS 1000
#define MAX_AHEAD           131072 /* bytes of later messages, without ACKs: taps take only 5,000 from one frame */

typedef enum {
    RANGE_EXPECTED,
    RANGE_LOST,        /* given up and counted as missing; what still arrives is read by itself */
    RANGE_BEFORE_START /* the same, but not counted */
} range_kind;

/* Positions that have not been passed on yet: from that of the framer up to `end`. */
typedef struct range {
    struct range *earlier;
    uint64_t end; /* UINT64_MAX for the newest range */
    range_kind kind;
    kafka_framer framer;
    kafka_backlog backlog;
    kafka_late_records *late; /* of a hole in TLS; may be NULL */
} range;

typedef struct kafka_order {
    range *newest;
    uint64_t start;
    uint64_t drained;   /* the ACK up to which holes have been given up */
    kafka_arrival last; /* the last frame with bytes or with a new ACK */
} kafka_order;

static range *
insert_range(range **link, const kafka_framer *like, uint64_t start, uint64_t end, range_kind kind)
{
    range *added = g_new0(range, 1);

    added->earlier = *link;
    added->end = end;
    added->kind = kind;
    kafka_framer_init(&added->framer, like->direction, start, like->alignment, like->reassembles);
    return *link = added;
}

static void
remove_range(range **link)
{
    range *removed = *link;

    *link = removed->earlier;
    kafka_framer_clear(&removed->framer);
    kafka_free_late_records(removed->late);
    while (kafka_backlog_first(&removed->backlog))
        kafka_backlog_remove_first(&removed->backlog);
    g_free(removed);
}

void
kafka_order_start(kafka_direction *direction, uint32_t sequence, bool is_aligned, bool reassembles)
{
    kafka_order *order = direction->order = g_new0(kafka_order, 1);
    const kafka_framer like = { .direction = direction,
                                .alignment = is_aligned ? KAFKA_ALIGNED : KAFKA_SEEKING,
                                .reassembles = reassembles };

    order->start = direction->captured_end = kafka_position_of(direction, sequence);
    direction->start = MIN(direction->start, order->start);
    if (!is_aligned && direction->content != KAFKA_CONTENT_TLS)
        insert_range(&order->newest, &like, order->start - KAFKA_MAX_WINDOW, order->start, RANGE_BEFORE_START);
    insert_range(&order->newest, &like, order->start, UINT64_MAX, RANGE_EXPECTED);
}

void
kafka_order_free(kafka_direction *direction)
{
    while (direction->order && direction->order->newest)
        remove_range(&direction->order->newest);
    g_clear_pointer(&direction->order, g_free);
}

/* ------------------------------------------------------------------------------------------------------------ holes */

/* TLS goes to the record layer. Other content is put in order only to count the faults of the capture. */
static bool
is_kafka(const range *r)
{
    return r->framer.direction->content == KAFKA_CONTENT_KAFKA;
}

static void
pass_on(range *r, kafka_call *call, const kafka_chunk *chunk)
{
    kafka_direction *direction = r->framer.direction;

    if (is_kafka(r) && (chunk->data || chunk->length <= kafka_framer_unneeded(&r->framer))) {
        kafka_framer_add(&r->framer, call, chunk);
        return;
    }
    if (direction->content == KAFKA_CONTENT_TLS && r->kind == RANGE_EXPECTED)
        kafka_decrypt_chunk(direction, call, r->framer.position, chunk);
    else if (r->late)
        kafka_read_late_records(r->late, call, r->framer.position, chunk);
    else if (direction->is_decrypted_by_plugin && r->kind == RANGE_LOST)
        kafka_count_fault(&direction->faults.passed_over, chunk->length, chunk->arrival);
    kafka_framer_clear(&r->framer);
    r->framer.position += chunk->length;
}

static void
give_up_hole(range *r, kafka_call *call, uint64_t end, kafka_arrival where)
{
    kafka_direction *direction = r->framer.direction;
    uint64_t start = r->framer.position;
    bool is_keep_alive = end - start == 1 && start == direction->order->start && !direction->has_syn;
    /* TLS has got these bytes before the connection was known as Kafka's, or it could not decrypt what follows. */
    bool is_decrypted = kafka_tcp_preferences.reassembles_out_of_order && kafka_backlog_first(&r->backlog) &&
                        kafka_last_plaintext(direction) >= where.frame;
    bool is_within_burst = kafka_backlog_first(&r->backlog) && direction->first_acknowledgment >= where.frame;
    bool precedes_capture = r->kind == RANGE_BEFORE_START || (end <= direction->first_flight_end && !is_within_burst);
    range_kind kind = precedes_capture || is_keep_alive || is_decrypted ? RANGE_BEFORE_START : RANGE_LOST;
    range *lost = insert_range(&r->earlier, &r->framer, start, end, kind);

    if (r->framer.pending)
        lost->framer.alignment = KAFKA_SEEKING;
    if (r->kind == RANGE_EXPECTED && kind == RANGE_LOST)
        kafka_count_fault(&direction->faults.missing, end - start, where);
    if (direction->content == KAFKA_CONTENT_TLS && r->kind == RANGE_EXPECTED) {
        kafka_decrypt_chunk(direction, call, end, &(kafka_chunk){ .arrival = where });
        lost->late = kafka_await_late_records(direction, end);
    }
    kafka_framer_skip(&r->framer, call, end - start);
    lost->framer.message_end = r->framer.message_end;
}

static bool
is_overdue(const range *r, const kafka_call *call, const kafka_held *held)
{
    double waited = nstime_to_msec(&call->pinfo->abs_ts) - nstime_to_msec(&held->chunk.arrival.timestamp);
    const kafka_direction *direction = r->framer.direction;

    if (r->kind != RANGE_EXPECTED || kafka_backlog_is_full(&r->backlog))
        return true;
    if (direction->acknowledged)
        return waited > MAX_WAIT_MS;
    return waited > MAX_WAIT_WITHOUT_MS ||
           direction->captured_end > MAX(held->position, r->framer.message_end) + MAX_AHEAD;
}

/* Passes on all that need not wait. Holes are lost as far as `lost_end`. */
static void
drain(range *r, kafka_call *call, uint64_t lost_end)
{
    const kafka_order *order = r->framer.direction->order;

    for (const kafka_held *held; (held = kafka_backlog_first(&r->backlog));) {
        if (held->position > r->framer.position) {
            if (held->position > lost_end && !is_overdue(r, call, held))
                return;
            give_up_hole(r, call, held->position, held->chunk.arrival);
        }
        pass_on(r, call, &held->chunk);
        kafka_backlog_remove_first(&r->backlog);
    }

    uint64_t end = r == order->newest ? r->framer.direction->fin : r->end;
    if (r->kind == RANGE_EXPECTED && r->framer.position < end && end <= lost_end)
        give_up_hole(r, call, end, order->last);
    if (r->framer.position == end)
        kafka_framer_flush(&r->framer, call, r == order->newest ? KAFKA_INCOMPLETE_CLOSED : KAFKA_INCOMPLETE_LOST);
}

/* Lists the ranges, oldest first, from the returned index to the end of `list`. Those beyond the maximum are given up,
 * and those that are used up are removed. */
static unsigned
list_ranges(kafka_order *order, kafka_call *call, range *list[MAX_RANGES])
{
    unsigned count = 0;

    for (range **link = &order->newest; *link;) {
        if (count < MAX_RANGES && (*link)->framer.position < (*link)->end) {
            count++;
            list[MAX_RANGES - count] = *link;
            link = &(*link)->earlier;
        } else {
            drain(*link, call, UINT64_MAX);
            kafka_framer_flush(&(*link)->framer, call, KAFKA_INCOMPLETE_LOST);
            remove_range(link);
        }
    }
    return MAX_RANGES - count;
}

static void
drain_all(kafka_order *order, kafka_call *call, uint64_t lost_end)
{
    range *list[MAX_RANGES];

    for (unsigned i = list_ranges(order, call, list); i < MAX_RANGES; i++)
        drain(list[i], call, lost_end);
}

/* --------------------------------------------------------------------------------------------------------- segments */

/*
 * A segment after a hole need not wait if it begins with a whole message, so that a single pass shows the message on
 * its own frame. Whoever sets tcp.reassemble_out_of_order prefers the order of the stream.
 */
static bool
can_overtake(const kafka_direction *direction, const kafka_call *call, uint64_t position, kafka_chunk chunk)
{
    if (direction->content != KAFKA_CONTENT_KAFKA || kafka_tcp_preferences.reassembles_out_of_order ||
        position < direction->captured_end)
        return false;

    tvbuff_t *tvb = tvb_new_real_data(chunk.data, chunk.captured, (int)chunk.length);
    bool can = kafka_begins_with_message(&direction->connection->conversation, tvb, call->pinfo);
    tvb_free(tvb);
    return can;
}

static uint32_t
add_to_range(range *r, kafka_call *call, uint64_t position, kafka_chunk chunk)
{
    kafka_direction *direction = r->framer.direction;
    uint32_t added = chunk.length;

    if (position == r->framer.position && !kafka_backlog_first(&r->backlog)) {
        pass_on(r, call, &chunk);
    } else {
        if ((direction->content == KAFKA_CONTENT_TLS && !kafka_may_decrypt(direction, call->pinfo)) ||
            position + chunk.length <= r->framer.position + kafka_framer_unneeded(&r->framer))
            chunk.data = NULL;
        call->is_disordered = true;
        added = kafka_backlog_add(&r->backlog, position, &chunk);
    }
    if (position < direction->captured_end)
        kafka_count_fault(&direction->faults.late, added, chunk.arrival);
    if (r->kind == RANGE_LOST)
        direction->faults.missing.bytes -= added;
    return added;
}

uint32_t
kafka_order_add(kafka_direction *direction, kafka_call *call, uint64_t position, const kafka_chunk *chunk)
{
    kafka_order *order = direction->order;
    uint64_t end = position + chunk->length;
    range *list[MAX_RANGES];
    uint32_t added = 0;

    order->last = chunk->arrival;
    if (chunk->length == 0)
        return 0;
    direction->sent_end = MAX(direction->sent_end, end);

    uint64_t boundary = MAX(position, order->newest->framer.message_end);
    if (position > order->newest->framer.position && position > direction->acknowledged && boundary < end &&
        can_overtake(direction, call, boundary, kafka_slice(chunk, boundary - position, end - boundary))) {
        order->newest->end = boundary;
        insert_range(&order->newest, &order->newest->framer, boundary, UINT64_MAX, RANGE_EXPECTED);
        order->newest->framer.alignment = KAFKA_ALIGNED;
    }

    bool can_wait = !is_kafka(order->newest) || (order->newest->framer.reassembles && chunk->captured == chunk->length);
    for (unsigned i = list_ranges(order, call, list); i < MAX_RANGES; i++) {
        uint64_t from = MAX(position, list[i]->framer.position), to = MIN(end, list[i]->end);
        if (from < to)
            added += add_to_range(list[i], call, from, kafka_slice(chunk, from - position, to - from));
        drain(list[i], call, can_wait ? direction->acknowledged : MAX(direction->acknowledged, position));
    }
    direction->captured_end = MAX(direction->captured_end, end);
    return added;
}

void
kafka_order_acknowledge(kafka_direction *direction, kafka_call *call)
{
    kafka_order *order = direction->order;

    if (direction->acknowledged <= order->drained)
        return;
    order->drained = direction->acknowledged;
    order->last = kafka_arrival_of(call->pinfo);
    if (direction->fin || kafka_order_has_hole(direction))
        drain_all(order, call, direction->acknowledged);
}

void
kafka_order_finish(kafka_direction *direction, kafka_call *call)
{
    drain_all(direction->order, call, direction->acknowledged);
}

/* The end of the bytes that are known to have been sent. A single one may be a FIN that was not captured. */
static uint64_t
known_end(const kafka_direction *direction)
{
    uint64_t end = kafka_end_of_sent(direction), next = direction->order->newest->framer.position;

    if (direction->fin)
        return direction->fin;
    return end > next + 1 ? end : next;
}

void
kafka_order_flush(kafka_direction *direction, kafka_call *call, kafka_incomplete reason)
{
    kafka_order *order = direction->order;

    drain_all(order, call, UINT64_MAX);
    if (known_end(direction) > order->newest->framer.position)
        give_up_hole(order->newest, call, known_end(direction), order->last);
    for (range *r = order->newest->earlier; r; r = r->earlier)
        kafka_framer_flush(&r->framer, call, KAFKA_INCOMPLETE_LOST);
    kafka_framer_flush(&order->newest->framer, call, reason);
}

void
kafka_order_release(kafka_direction *direction, kafka_call *call, int32_t correlation_id)
{
    kafka_order *order = direction->order;

    /* A response acknowledges its request, so with ACKs the holes that remain are in later requests. */
    if (direction->acknowledged <= order->start)
        drain_all(order, call, UINT64_MAX);
    for (range *r = order->newest; r; r = r->earlier) {
        /* Some clients give all requests the ID 0. */
        if (!kafka_framer_holds_request(&r->framer, correlation_id) ||
            (correlation_id == 0 && direction->acknowledged < r->framer.message_end))
            continue;
        drain(r, call, r->framer.message_end);
        if (kafka_framer_holds_request(&r->framer, correlation_id))
            kafka_framer_flush(&r->framer, call, KAFKA_INCOMPLETE_LOST);
    }
}

bool
kafka_order_has_hole(const kafka_direction *direction)
{
    for (const range *r = direction->order->newest; r; r = r->earlier) {
        bool lacks_end = r->kind == RANGE_EXPECTED && r->end != UINT64_MAX && r->framer.position < r->end;
        if (r->backlog.chunks || lacks_end)
            return true;
    }
    return false;
}

bool
kafka_order_is_busy(const kafka_direction *direction)
{
    const kafka_order *order = direction->order;

    if (known_end(direction) > order->newest->framer.position)
        return true;
    for (const range *r = order->newest; r; r = r->earlier)
        if (kafka_framer_is_busy(&r->framer))
            return true;
    return kafka_order_has_hole(direction);
}

uint32_t
kafka_order_held_since(const kafka_direction *direction)
{
    const range *newest = direction->order->newest;
    const kafka_held *held = kafka_backlog_first(&newest->backlog);

    return held && !kafka_framer_is_busy(&newest->framer) ? held->chunk.arrival.frame
                                                          : kafka_framer_held_since(&newest->framer);
}

const kafka_framer *
kafka_order_framer(const kafka_direction *direction)
{
    return &direction->order->newest->framer;
}

bool
kafka_order_has_wrapped(const kafka_direction *direction, uint64_t position)
{
    return position - direction->order->start >= KAFKA_SEQUENCE_SPACE - KAFKA_MAX_UNSEEN;
}
