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
has_wrapped(number own, number other, bool is_newer)
{
    if (own.behind == 0)
        return false;
    return other.ahead >= MIN_UNSEEN || (own.behind > MAX_FLIGHT && (is_newer || other.behind == 0));
}

static void
anchor(number found, bool is_wrapped)
{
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

    /* After a timeout, TCP repeats the oldest byte that is not acknowledged. */
    bool is_oldest = segment->sequence == (uint32_t)direction->acknowledged;
    number sequence = compare(direction, segment->sequence, is_oldest ? 0 : direction->sent_end);
    number acknowledgment = compare(peer, segment->acknowledgment, MAX(peer->acknowledged, peer->start));
    bool is_newer = order == KAFKA_SENT_LATER;

    anchor(sequence, has_wrapped(sequence, acknowledgment, is_newer));
    /* A later segment never acknowledges less. */
    anchor(acknowledgment, has_wrapped(acknowledgment, sequence, is_newer) || (is_newer && acknowledgment.behind > 0));
}
