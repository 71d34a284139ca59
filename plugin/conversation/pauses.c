/* pauses.c
 * Anchors the sequence numbers of a connection anew after a pause in the capture
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "pauses.h"

#include "sequence.h"

static constexpr uint64_t MAX_FLIGHT = 16 << 20; /* bytes; Linux's send buffer has at most 4 MiB by default */
static constexpr uint64_t KEEP_ALIVE = 2;        /* A keep-alive and a FIN each shift a number by one. */
static constexpr uint64_t MIN_UNSEEN = 1024;     /* bytes: it takes more to request or to acknowledge 4 GiB */
static constexpr int64_t MIN_WRAP_TIME = 10 * KAFKA_SECOND; /* for 4 GiB, if a retransmission would look the same */

/* One of the two numbers of a segment, compared with what is known of its direction. */
typedef struct {
    kafka_direction *direction;
    uint64_t position;
    uint64_t ahead, behind; /* in bytes; at least one is 0 */
} number;

/* Nothing is unusual about a number from `expected` up to the end of what was sent. */
static number
compare(kafka_direction *direction, uint32_t value, uint64_t expected)
{
    uint64_t position = kafka_position_of(direction, value);
    uint64_t end = kafka_end_of_sent(direction);

    return (number){ direction, position, position - MIN(position, end),
                     position + KEEP_ALIVE < expected ? expected - position : 0 };
}

/* If both numbers are behind, the segment is rather a copy, from a capture whose clock differs. */
static bool
has_wrapped(number own, number other, bool is_newer, int64_t pause)
{
    if (own.behind == 0)
        return false;
    if (own.behind > MAX_FLIGHT)
        return is_newer || other.behind == 0;
    return other.ahead >= MIN_UNSEEN && other.direction->segments > 0 && pause >= MIN_WRAP_TIME;
}

/* After a timeout, TCP repeats the oldest byte for which it has received no ACK, or else its last segment. */
static bool
is_like_retransmission(const kafka_direction *direction, const kafka_tcp_segment *segment)
{
    return segment->sequence == (uint32_t)direction->acknowledged ||
           segment->sequence == direction->path.last_repeated ||
           segment->sequence + segment->length == (uint32_t)direction->sent_end;
}

/* The next responses lack their requests, as at the start of a capture. */
static void
note_lost_requests(kafka_conversation *conversation)
{
    conversation->resumed_frame = kafka_now.frame;
    conversation->requests_before_pause = conversation->requests;
    conversation->lacks_current_id = true;
}

static void
anchor(number found, bool is_wrapped)
{
    if (kafka_is_from_client(found.direction) && (is_wrapped || found.ahead >= MIN_UNSEEN))
        note_lost_requests(&found.direction->connection->conversation);
    if (is_wrapped)
        kafka_skip_to(found.direction, found.position + KAFKA_SEQUENCE_SPACE);
    else if (found.ahead > KAFKA_MAX_UNSEEN)
        kafka_skip_to(found.direction, found.position);
}

void
kafka_anchor_after_pause(kafka_direction *direction, const kafka_tcp_segment *segment)
{
    kafka_direction *peer = direction->peer;

    if ((segment->flags & (TH_SYN | TH_RST | TH_ACK)) != TH_ACK || direction->start == 0 || peer->start == 0 ||
        direction->connection->has_ended)
        return;

    kafka_timestamp_order order = kafka_order_by_timestamp(direction, segment);
    if (order == KAFKA_SENT_EARLIER)
        return;

    /* The receiver may lack bytes that were sent before the capture began. */
    uint64_t last_acknowledged = peer->acknowledged != 0 ? peer->acknowledged : peer->start - MAX_FLIGHT;
    number acknowledgment = compare(peer, segment->acknowledgment, last_acknowledged);
    number sequence =
        compare(direction, segment->sequence, is_like_retransmission(direction, segment) ? 0 : direction->sent_end);
    int64_t pause = kafka_now.ns - direction->last_segment;
    bool is_newer = order == KAFKA_SENT_LATER;
    bool has_gone_back = is_newer && acknowledgment.behind > 0; /* A later segment never acknowledges less. */

    anchor(sequence, has_wrapped(sequence, acknowledgment, is_newer, pause));
    anchor(acknowledgment, has_gone_back || has_wrapped(acknowledgment, sequence, is_newer, pause));
}
