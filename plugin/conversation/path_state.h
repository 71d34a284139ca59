/* path_state.h
 * What a direction of a connection keeps for path.h
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_PATH_STATE_H
#define KAFKA_CONVERSATION_PATH_STATE_H

#include "state/clock.h"

/** What a segment is to its direction. A SYN counts as payload. */
typedef enum {
    KAFKA_EMPTY_SEGMENT,     /* it has no payload, or it is a reset */
    KAFKA_NEW_SEGMENT,       /* all of its bytes follow the earlier ones */
    KAFKA_TIMED_OUT_SEGMENT, /* retransmitted because no ACK came */
    KAFKA_REQUESTED_SEGMENT, /* retransmitted because the receiver has reported a hole with SACK */
    KAFKA_LATE_SEGMENT,      /* it was overtaken, in the network or in the capture */
    KAFKA_COPIED_SEGMENT,    /* the capture has it again, from another interface or from the other end */
    KAFKA_KEEP_ALIVE_SEGMENT /* or a window probe: it repeats one byte */
} kafka_segment_kind;

/** The receiver waits for a byte that has to be sent again. */
typedef struct {
    uint64_t position;
    kafka_moment since;       /* when it became the oldest unacknowledged byte */
    kafka_moment first, last; /* its retransmissions */
    unsigned attempts;        /* their number */
    uint32_t first_length, last_length;
    uint32_t overtaking; /* bytes that the receiver first reported beyond it with SACK; 0: none */
    uint32_t repaired;   /* the frame that acknowledges it; 0: none yet */
} kafka_stall;

/** Initially zero. */
typedef struct {
    kafka_segment_kind latest;  /* of the direction's last segment */
    bool has_ticked;            /* that segment has a newer timestamp than all before it, so it is no mere copy */
    int64_t round_trip;         /* the shortest, from the point of capture to the receiver and back; 0: unknown */
    uint64_t retransmissions;   /* segments that the receiver lacked */
    kafka_stall oldest;         /* the oldest byte in flight, which has stalled if `attempts` or `is_lacking` is set */
    bool is_lacking;            /* the receiver has reported a hole at that byte */
    uint64_t unseen_end;        /* after the last bytes that were skipped on the way to the point of capture */
    uint32_t last_repeated;     /* the sequence number of the last retransmission */
    uint32_t unseen_length;     /* their number */
    uint32_t largest_window;    /* that the receiver has offered, in bytes; 0: unknown, because a SYN is missing */
    int64_t longest_stall;      /* for which bytes have waited for retransmissions or a zero window */
    kafka_moment window_closed; /* the first zero window of the receiver, while it lasts; else zero */
    int64_t first_closed;       /* when it closed, after it had last stayed open for a while */
    int64_t last_closed;        /* the last time at which that window is known to have been closed; 0: never */

    /* Private */
    bool has_syn, offers_scaling;
    uint8_t window_shift;           /* of the windows that this direction's sender offers */
    uint16_t mss;                   /* that this direction's sender accepts; 0: unknown */
    bool has_timestamp, is_ticking; /* anonymizers may give all segments the same timestamp */
    uint32_t timestamp;             /* the sender's highest (RFC 7323, 3) */
    uint64_t timed_end, sacked_end, resent_end;
    int64_t timed_at, last_ack;
    int64_t last_sent;   /* the last segment that was new or retransmitted */
    bool may_be_lacking; /* the skipped bytes were probably sent before the receiver's last ACK */
    GArray *stalls;      /* the latest kafka_stall that were repaired, oldest first; NULL: none */
} kafka_path;

#endif
