/* direction.h
 * The two byte streams of a connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_DIRECTION_H
#define KAFKA_STREAM_DIRECTION_H

#include <epan/dissectors/packet-tcp.h>

#include "conversation/conversation.h"
#include "conversation/transport.h"

/*
 * A "position" numbers a byte of a stream. It has 64 bits and never wraps. In TCP its low half is the sequence number
 * on the wire; inside TLS it counts decrypted bytes.
 */

/** What TCP carries in a direction. */
typedef enum {
    KAFKA_CONTENT_UNKNOWN,
    KAFKA_CONTENT_KAFKA,
    KAFKA_CONTENT_TLS,
    KAFKA_CONTENT_TEXT, /* see other_protocols.h */
    KAFKA_CONTENT_ALERT /* the TLS alert with which a broker answers plaintext */
} kafka_content;

/** One direction of a connection, in file scope. */
typedef struct kafka_direction {
    kafka_conversation *conversation;
    struct kafka_direction *peer;
    kafka_capture_faults *faults;
    address source;
    uint32_t source_port;
    uint32_t matched_port; /* the port that led to the dissector: pinfo->match_uint */
    const tcp_flow_t *tcp; /* NULL: there is no TCP, as in exported PDUs */
    kafka_content content;
    bool has_syn;                /* the stream is read from its first byte */
    bool is_followed;            /* the postdissector finds its segments */
    bool is_closed;              /* by a FIN of its sender, or by a RST */
    uint32_t after_proxy_header; /* sequence number after a header of the PROXY protocol; 0: there is none */
    struct kafka_order *order;   /* of its TCP segments; NULL: none was seen */
    struct kafka_framer *inner;  /* for bytes that TLS or another protocol delivers in order; NULL: none */
    uint32_t inner_repeated;     /* bytes that it will pass again, because it is reassembling their message */
    struct kafka_ciphertext *ciphertext;
    struct kafka_leg *leg;
} kafka_direction;

/** The direction of a packet; both directions are created if necessary. */
kafka_direction *kafka_direction_of(packet_info *pinfo);

/** The same, but NULL if the packet's connection has never reached Kafka's dissector. */
kafka_direction *kafka_find_direction(packet_info *pinfo);

/** All directions of the capture, in the order of their creation; NULL if there are none. */
wmem_list_t *kafka_all_directions(void);

/** `pinfo` if it has the addresses and ports of `direction`, or else a copy in its pool that has them. */
packet_info *kafka_view_from(const kafka_direction *direction, packet_info *pinfo);

/** The wire's sequence number for one that TCP passes to dissectors, which may be relative. */
uint32_t kafka_raw_sequence(const kafka_direction *direction, uint32_t sequence);

/** Does this sequence number, as TCP passes it, follow the SYN? */
bool kafka_follows_syn(const kafka_direction *direction, uint32_t sequence);

/** Adds bytes to a fault of the capture. */
void kafka_count_fault(kafka_fault *fault, uint64_t bytes, uint32_t frame);

/** Forgets all directions when a capture is closed. */
void kafka_forget_directions(void);

#endif
