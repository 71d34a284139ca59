/* sequence.h
 * The sequence numbers, acknowledgments and flags of a connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_SEQUENCE_H
#define KAFKA_CONVERSATION_SEQUENCE_H

#include <epan/dissectors/packet-tcp.h>

#include "path.h"

/* This needs nothing of TCP's own analysis. Functions that change a connection are for the first pass. */

#define KAFKA_SEQUENCE_SPACE (UINT64_C(1) << 32)
#define KAFKA_MAX_WINDOW     (UINT64_C(1) << 30) /* RFC 7323; a segment that seems older follows a long gap */
#define KAFKA_MAX_UNSEEN     (UINT64_C(1) << 26) /* an empty segment or an ACK further ahead of the data is ignored */

#define KAFKA_MIN_SYN_WAIT KAFKA_SECOND /* TCP's first retransmission timeout; a younger SYN may still be answered */

/** The position of a sequence number on the wire. The first one that a direction is asked for becomes its start. */
uint64_t kafka_position_of(kafka_direction *direction, uint32_t sequence);

/** The position after the bytes that are known to have been sent, whether captured or not. A FIN may count as one. */
static inline uint64_t
kafka_end_of_sent(const kafka_direction *direction)
{
    return MAX(direction->sent_end, direction->acknowledged);
}

/** The position of the first byte that is known and is not of a preamble. */
static inline uint64_t
kafka_start_of_payload(const kafka_direction *direction)
{
    const kafka_opening_side *side = direction->opening;

    if (!side->has_preamble || !kafka_is_before((uint32_t)direction->start, side->start))
        return direction->start;
    return MIN(direction->start + (side->start - (uint32_t)direction->start), kafka_end_of_sent(direction));
}

/** The number of bytes between those two positions. */
static inline uint64_t
kafka_bytes_sent(const kafka_direction *direction)
{
    return kafka_end_of_sent(direction) - kafka_start_of_payload(direction);
}

/** The number of bytes that have been sent and not acknowledged; 0 if no ACK was seen. */
static inline uint64_t
kafka_bytes_in_flight(const kafka_direction *direction)
{
    return direction->acknowledged ? direction->sent_end - MIN(direction->acknowledged, direction->sent_end) : 0;
}

/** The sequence number of a segment's first byte of payload. */
static inline uint32_t
kafka_payload_sequence(const kafka_tcp_segment *segment)
{
    return segment->sequence + (segment->flags & TH_SYN ? 1 : 0);
}

/** First pass: the current segment of a direction, without its bytes of a preamble. */
static inline kafka_tcp_segment
kafka_payload_in(const kafka_direction *direction, const kafka_tcp_segment *segment)
{
    return kafka_rest_of_segment(segment, kafka_preamble_within(direction->connection->opening, direction->opening,
                                                                kafka_now.frame, kafka_payload_sequence(segment),
                                                                segment->length));
}

/** The wire's sequence number for one that TCP passes to dissectors, which may be relative. */
uint32_t kafka_raw_sequence(const kafka_direction *direction, uint32_t sequence);

/** Is the stream read from its first byte after the preamble, and is the sequence number of that byte known? */
bool kafka_has_first_sequence(const kafka_direction *direction);

/** That sequence number, as it is on the wire. */
uint32_t kafka_first_sequence(const kafka_direction *direction);

/** Does this sequence number, as TCP passes it, follow the SYN and the preamble? */
bool kafka_follows_syn(const kafka_direction *direction, uint32_t sequence);

/** The sender has got as far as a position, and the bytes since the last known ones were not captured. */
void kafka_skip_to(kafka_direction *direction, uint64_t position);

/** The receiver has all bytes of a direction before `sequence`. */
void kafka_acknowledge(kafka_direction *direction, uint32_t sequence);

/** Applies the numbers of a segment, before its payload is read. Returns how many bytes follow all earlier ones. */
uint32_t kafka_apply_numbers(kafka_direction *direction, const kafka_tcp_segment *segment);

/** Applies its flags, after the messages that end in it. `new_bytes` is the result of kafka_apply_numbers(). */
void kafka_apply_flags(kafka_direction *direction, const kafka_tcp_segment *segment, uint32_t new_bytes,
                       kafka_moment now);

/** Do the flags and numbers of a segment show that it is from a later connection with the same ports? */
bool kafka_is_of_later_connection(const kafka_direction *direction, const kafka_tcp_segment *segment);

/** Has `kafkashark run` made this segment for a Kafka connection? */
bool kafka_is_recorded_segment(const kafka_tcp_segment *segment);

/** Does the segment have pasted bytes that do not fit the size or header which the command has added to them? */
bool kafka_is_pasted_misfit_segment(const kafka_tcp_segment *segment);

/** Does the segment have a pasted response whose size field, as the command reads it, may be something else? */
bool kafka_is_pasted_doubt_segment(const kafka_tcp_segment *segment);

/** Has `kafkashark run` made this segment for a connection to a schema registry? */
bool kafka_is_recorded_registry_segment(const kafka_tcp_segment *segment);

#endif
