/* path.c
 * What the network does to the segments of a direction: round trip, window and retransmissions
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "path.h"

#include <epan/dissectors/packet-tcp.h>
#include <wsutil/pint.h>

#define MIN_SYN_TIMEOUT (400 * KAFKA_MILLISECOND) /* Windows repeats a SYN after 500 ms, others after a second */
#define MAX_ACK_DELAY   KAFKA_SECOND              /* twice what RFC 9293, 3.8.6.3 allows */
#define MAX_STALLS      512                       /* that are kept for a direction */

#define ETHERNET_MSS 1460
#define MIN_MSS      536

/* RFC 9293, 3.2; RFC 7323, 2.2, 2.3 and 3.2; RFC 2018, 3 */
#define OPTION_MSS          2
#define OPTION_WINDOW_SCALE 3
#define OPTION_SACK         5
#define OPTION_TIMESTAMPS   8
#define MAX_WINDOW_SHIFT    14
#define SACK_BLOCK          8

static void
wait_from_now(kafka_direction *direction)
{
    direction->path.oldest = (kafka_stall){ .position = direction->acknowledged, .since = kafka_now };
    direction->path.is_lacking = direction->path.may_be_lacking = false;
}

/* -------------------------------------------------------------------------------------------------- acknowledgments */

static void
keep_repaired(kafka_path *path)
{
    if (!path->stalls)
        path->stalls = g_array_new(false, false, sizeof(kafka_stall));
    if (path->stalls->len == MAX_STALLS)
        g_array_remove_range(path->stalls, 0, MAX_STALLS / 4);
    path->oldest.repaired = kafka_now.frame;
    g_array_append_val(path->stalls, path->oldest);
}

static void
read_window(kafka_direction *direction, const kafka_tcp_segment *segment)
{
    kafka_path *path = &direction->path;
    const kafka_path *receiver = &direction->peer->path;

    if (path->window_closed.frame != 0 &&
        path->oldest.attempts == 0) /* the sender has waited for the reader until now */
        wait_from_now(direction);
    if (path->window_closed.frame != 0) {
        path->longest_stall = MAX(path->longest_stall, kafka_now.ns - path->window_closed.ns);
        if (path->window_closed.ns - path->last_closed > KAFKA_MIN_TIMEOUT)
            path->first_closed = path->window_closed.ns;
        path->last_closed = kafka_now.ns;
    }
    if (segment->window > 0 || segment->flags & (TH_SYN | TH_FIN))
        path->window_closed = (kafka_moment){ 0 };
    else if (path->window_closed.frame == 0)
        path->window_closed = kafka_now;
    if (path->has_syn && receiver->has_syn && !(segment->flags & TH_SYN))
        path->largest_window =
            MAX(path->largest_window, (uint32_t)segment->window << (path->offers_scaling ? receiver->window_shift : 0));
}

/* A block below the ACK reports a duplicate (RFC 2883), not a hole; its position here is beyond all bytes. */
static void
read_sack(kafka_direction *direction, const kafka_tcp_segment *segment)
{
    kafka_path *path = &direction->path;
    unsigned length;
    const uint8_t *blocks = kafka_tcp_option(segment, OPTION_SACK, &length);

    for (unsigned at = 0; blocks && at + SACK_BLOCK <= length; at += SACK_BLOCK) {
        uint64_t start = direction->acknowledged + (uint32_t)(pntoh32(blocks + at) - segment->acknowledgment);
        uint64_t end = start + (uint32_t)(pntoh32(blocks + at + 4) - pntoh32(blocks + at));
        if (start <= direction->acknowledged || end <= start || end > direction->sent_end + 1)
            continue;
        path->sacked_end = MAX(path->sacked_end, end);
        path->is_lacking = true;
        if (path->oldest.overtaking == 0)
            path->oldest.overtaking = (uint32_t)(end - start);
    }
}

void
kafka_path_acknowledge(kafka_direction *acknowledged, const kafka_tcp_segment *segment, uint64_t before)
{
    kafka_path *path = &acknowledged->path;

    if (segment->flags & TH_RST || segment->acknowledgment != (uint32_t)acknowledged->acknowledged)
        return;
    read_window(acknowledged, segment);
    path->last_ack = kafka_now.ns;
    if (acknowledged->acknowledged > before) {
        if (path->timed_end != 0 && acknowledged->acknowledged >= path->timed_end) {
            int64_t sample = MAX(kafka_now.ns - path->timed_at, 1);
            path->round_trip = path->round_trip == 0 ? sample : MIN(path->round_trip, sample);
            path->timed_end = 0;
        }
        if (path->oldest.attempts > 0)
            keep_repaired(path);
        wait_from_now(acknowledged);
    } else if (path->unseen_end > before && path->unseen_end - path->unseen_length <= before) {
        path->is_lacking = true;
    }
    if (acknowledged->acknowledged < acknowledged->sent_end)
        read_sack(acknowledged, segment);
}

/* --------------------------------------------------------------------------------------------------------- segments */

static void
read_syn(kafka_path *path, const kafka_tcp_segment *segment)
{
    unsigned length;
    const uint8_t *shift = kafka_tcp_option(segment, OPTION_WINDOW_SCALE, &length);

    path->has_syn = segment->has_all_options;
    path->offers_scaling = shift && length == 1;
    path->window_shift = path->offers_scaling ? MIN(*shift, MAX_WINDOW_SHIFT) : 0;

    const uint8_t *mss = kafka_tcp_option(segment, OPTION_MSS, &length);
    path->mss = mss && length == 2 ? MAX(pntoh16(mss), MIN_MSS) : 0;
}

kafka_timestamp_order
kafka_order_by_timestamp(const kafka_direction *direction, const kafka_tcp_segment *segment)
{
    unsigned length;
    const uint8_t *values = kafka_tcp_option(segment, OPTION_TIMESTAMPS, &length);

    if (!values || length != 2 * sizeof(uint32_t) || !direction->path.has_timestamp)
        return KAFKA_SENT_AT_ANY_TIME;

    int32_t ticks = (int32_t)(pntoh32(values) - direction->path.timestamp);
    if (ticks == 0)
        return KAFKA_SENT_AT_ANY_TIME;
    return ticks > 0 ? KAFKA_SENT_LATER : KAFKA_SENT_EARLIER;
}

/* False if the timestamp shows that the segment has left its sender no later than an earlier one of the capture. */
static bool
read_timestamp(kafka_path *path, const kafka_tcp_segment *segment)
{
    unsigned length;
    const uint8_t *values = kafka_tcp_option(segment, OPTION_TIMESTAMPS, &length);

    path->has_ticked = false;
    if (!values || length != 2 * sizeof(uint32_t))
        return true;
    if (path->has_timestamp && (int32_t)(pntoh32(values) - path->timestamp) <= 0)
        return !path->is_ticking;
    path->is_ticking = path->has_ticked = path->has_timestamp;
    path->has_timestamp = true;
    path->timestamp = pntoh32(values);
    return true;
}

/*
 * In merged captures of both ends, each segment appears again after the one-way delay, and both parts of the round trip
 * are long. A timeout is longer than the round trip.
 */
static int64_t
shortest_timeout(const kafka_direction *direction)
{
    int64_t shorter = MIN(direction->path.round_trip, direction->peer->path.round_trip);

    return CLAMP(MIN(kafka_round_trip(direction), 4 * shorter), KAFKA_MIN_TIMEOUT, MAX_ACK_DELAY);
}

/* `is_fresh`: see read_timestamp(). */
static kafka_segment_kind
classify(const kafka_direction *direction, const kafka_tcp_segment *segment, uint64_t position, bool is_fresh)
{
    const kafka_path *path = &direction->path;
    const kafka_stall *stall = &path->oldest;
    uint64_t end = position + segment->length;

    if (segment->flags & TH_SYN) {
        if (path->last_sent == 0)
            return KAFKA_NEW_SEGMENT;
        return is_fresh && kafka_now.ns - path->last_sent >= MIN_SYN_TIMEOUT ? KAFKA_TIMED_OUT_SEGMENT
                                                                             : KAFKA_COPIED_SEGMENT;
    }
    if (segment->length == 0)
        return KAFKA_EMPTY_SEGMENT;
    if (position >= MAX(direction->sent_end, direction->acknowledged))
        return KAFKA_NEW_SEGMENT;
    if (segment->length == 1)
        return KAFKA_KEEP_ALIVE_SEGMENT;

    bool is_oldest = position <= direction->acknowledged && end > direction->acknowledged;
    int64_t since = !is_oldest ? path->last_sent : stall->attempts > 0 ? stall->last.ns : stall->since.ns;
    if (is_fresh && kafka_now.ns - since >= shortest_timeout(direction))
        return KAFKA_TIMED_OUT_SEGMENT;
    if (end > direction->acknowledged && position < path->sacked_end && position >= path->resent_end)
        return KAFKA_REQUESTED_SEGMENT;
    return end > direction->sent_end || (position < path->unseen_end && end > path->unseen_end - path->unseen_length)
               ? KAFKA_LATE_SEGMENT
               : KAFKA_COPIED_SEGMENT;
}

/* A retransmission is a loss if the receiver lacks its bytes: it waits for them, or has asked for them. */
static void
count_loss(kafka_direction *direction, uint64_t position, uint32_t length)
{
    kafka_path *path = &direction->path;
    kafka_stall *stall = &path->oldest;
    bool is_oldest = position <= direction->acknowledged;

    if (position + length <= direction->acknowledged || !(is_oldest || position < path->sacked_end))
        return;
    path->retransmissions++;
    path->resent_end = MAX(path->resent_end, position + length);
    if (!is_oldest)
        return;
    if (stall->attempts++ == 0) {
        stall->first = kafka_now;
        stall->first_length = length;
    }
    stall->last = kafka_now;
    stall->last_length = length;
    path->longest_stall = MAX(path->longest_stall, kafka_now.ns - stall->since.ns);
}

void
kafka_path_send(kafka_direction *direction, const kafka_tcp_segment *segment, uint64_t position)
{
    kafka_path *path = &direction->path;
    uint64_t known = MAX(direction->sent_end, direction->acknowledged), end = position + segment->length;

    path->latest = classify(direction, segment, position, read_timestamp(path, segment));
    if (segment->flags & TH_SYN)
        read_syn(path, segment);
    if (end > known && direction->acknowledged == known)
        wait_from_now(direction);
    /* One byte may be a FIN. What a recording at the socket lacks has never been lost. */
    if (position > known + 1 && path->unseen_end <= direction->acknowledged && !direction->connection->is_synthetic) {
        path->unseen_end = position;
        path->unseen_length = (uint32_t)(position - known);
        path->may_be_lacking = segment->length == 0 && known == direction->acknowledged &&
                               kafka_now.ns - path->last_ack <= kafka_round_trip(direction) + KAFKA_MIN_TIMEOUT;
    }
    if (path->latest == KAFKA_TIMED_OUT_SEGMENT || path->latest == KAFKA_REQUESTED_SEGMENT) {
        path->last_sent = kafka_now.ns;
        path->last_repeated = segment->sequence;
        if (segment->length > 0)
            count_loss(direction, position, segment->length);
    } else if (path->latest == KAFKA_NEW_SEGMENT) {
        path->last_sent = kafka_now.ns;
    }
    /* A retransmission can only lengthen a sample, and the shortest one counts. */
    if (path->latest == KAFKA_NEW_SEGMENT && path->timed_end == 0) {
        path->timed_end = end;
        path->timed_at = kafka_now.ns;
    }
}

/* ---------------------------------------------------------------------------------------------------------- results */

uint32_t
kafka_packets_in(const kafka_direction *direction, uint32_t length)
{
    uint32_t own = direction->path.mss, peer = direction->peer->path.mss;
    uint32_t mss = own && peer ? MIN(own, peer) : ETHERNET_MSS;

    return length / mss + (length % mss > 0);
}

int64_t
kafka_round_trip(const kafka_direction *direction)
{
    int64_t there = direction->path.round_trip, back = direction->peer->path.round_trip;

    return there > 0 && back > 0 ? there + back : 0;
}

const kafka_stall *
kafka_repaired_stall(const kafka_direction *direction)
{
    const GArray *stalls = direction->path.stalls;
    const kafka_stall *latest = stalls ? &g_array_index(stalls, kafka_stall, stalls->len - 1) : NULL;

    return latest && latest->repaired == kafka_now.frame && direction->path.oldest.since.ns == kafka_now.ns ? latest
                                                                                                            : NULL;
}

static int64_t
overlap(const kafka_stall *stall, uint64_t end, int64_t from, int64_t until)
{
    if (stall->attempts == 0 || stall->position >= end)
        return 0;
    return kafka_overlap(from, until, stall->since.ns, stall->last.ns);
}

int64_t
kafka_stalled_time(const kafka_direction *direction, uint64_t end, int64_t from, int64_t until)
{
    const GArray *stalls = direction->path.stalls;
    int64_t total = overlap(&direction->path.oldest, end, from, until);

    for (unsigned i = stalls ? stalls->len : 0; i > 0 && g_array_index(stalls, kafka_stall, i - 1).last.ns > from; i--)
        total += overlap(&g_array_index(stalls, kafka_stall, i - 1), end, from, until);
    return total;
}

uint64_t
kafka_bytes_lost_in_network(const kafka_direction *direction)
{
    const kafka_path *path = &direction->path;
    int64_t end = direction->connection->has_ended ? direction->connection->closed.ns : kafka_now.ns;
    bool is_lacking = path->is_lacking || (path->may_be_lacking && end - path->oldest.since.ns >= MAX_ACK_DELAY);

    return is_lacking && path->unseen_end > direction->acknowledged ? direction->sent_end - direction->acknowledged : 0;
}

bool
kafka_is_repairing(const kafka_direction *direction)
{
    const GArray *stalls = direction->path.stalls;

    return direction->path.is_lacking ||
           (stalls && g_array_index(stalls, kafka_stall, stalls->len - 1).repaired == direction->last_acknowledgment);
}

void
kafka_free_path(kafka_path *path)
{
    g_clear_pointer(&path->stalls, g_array_unref);
}
