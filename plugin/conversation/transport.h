/* transport.h
 * How a message crossed the wire, and what the capture lacks of a connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_TRANSPORT_H
#define KAFKA_CONVERSATION_TRANSPORT_H

#include <epan/packet.h>
#include <stdint.h>

#include "state/clock.h"

/** Why a message is incomplete. The numbers are the values of the field kafka.incomplete. */
typedef enum {
    KAFKA_COMPLETE,
    KAFKA_INCOMPLETE_LOST,          /* a segment was not captured */
    KAFKA_INCOMPLETE_SNAPLEN,       /* a packet was truncated by the snapshot length */
    KAFKA_INCOMPLETE_CLOSED,        /* the connection was closed or reset first: not a fault of the capture */
    KAFKA_INCOMPLETE_CAPTURE_END,   /* the capture ended first */
    KAFKA_INCOMPLETE_UNREASSEMBLED, /* reassembly is turned off */
    KAFKA_INCOMPLETE_UNDECRYPTED    /* the rest is in TLS records that were not decrypted */
} kafka_incomplete;

/** How a message crossed the wire. */
typedef struct {
    kafka_arrival first; /* its first segment */
    kafka_arrival last;  /* the last of its segments in the capture */
    uint32_t size; /* bytes on the wire, with the size field; the message's tvb is shorter if records are omitted */
    kafka_incomplete incomplete;
    bool is_decrypted;  /* by the plugin's record layer, and not by Wireshark */
    bool is_unverified; /* it has bytes of a TLS record whose end, with the tag, is missing */
    uint32_t sequence;  /* the TCP sequence number of its first byte; with TLS, that of the connection */
} kafka_transport;

/** One kind of fault in a direction of a connection. */
typedef struct {
    uint64_t bytes;        /* of TCP payload; 0: no such fault */
    uint32_t first_frame;  /* where it was first noticed */
    uint32_t first_repeat; /* see kafka_arrival */
    uint32_t last_frame;
} kafka_fault;

/** The faults of the capture in one direction of a connection, as far as the first pass has come. */
typedef struct {
    kafka_fault missing;     /* sent, but never captured */
    kafka_fault late;        /* captured after bytes that follow them */
    kafka_fault duplicated;  /* captured more than once */
    kafka_fault truncated;   /* cut off by the snapshot length */
    kafka_fault cut_off;     /* before the capture: see kafka_tcp_segment */
    kafka_fault skipped;     /* captured, but not dissected: see stream/big_tcp.h */
    kafka_fault undecrypted; /* TLS that has not been decrypted since the last plaintext */
    kafka_fault passed_over; /* TLS records that were captured and stay encrypted, although later ones are read */
    bool has_wrapped_length; /* in the first frame of `skipped`; otherwise its IP length is 0 */
} kafka_capture_faults;

/** The last frames which showed that messages of a connection may be missing or unread; 0: none did. */
typedef struct {
    uint32_t requests, responses;
} kafka_losses;

static inline uint32_t
kafka_last_loss(kafka_losses losses)
{
    return MAX(losses.requests, losses.responses);
}

#endif
