/* record.h
 * What is known about the beginning of a TCP connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OPENING_RECORD_H
#define KAFKA_OPENING_RECORD_H

#include "endpoints.h"
#include "first_segments.h"
#include "hellos.h"

constexpr unsigned KAFKA_TRIED_RECORDS = 3;

typedef enum {
    KAFKA_OPENING_AWAITING,  /* The client has sent nothing, or only a preamble. */
    KAFKA_OPENING_IN_HELLO,  /* The payload begins with a ClientHello that is not complete yet. */
    KAFKA_OPENING_TLS,       /* The payload is TLS, and nothing proves that it is another protocol's. */
    KAFKA_OPENING_PLAINTEXT, /* The payload begins with a zero, like the size of a request below 16 MiB. */
    KAFKA_OPENING_UNKNOWN,   /* The capture lacks the beginning of the payload. */
    KAFKA_OPENING_OTHER      /* The payload, or its TLS, is another protocol's. */
} kafka_opening_state;

/** What one side sends. */
typedef struct {
    /*
     * The sequence number after the preamble, as far as that has come. The server's preamble is the answers that
     * establish a tunnel. Without a preamble, this is the first sequence number that is known.
     */
    uint32_t start;
    bool has_preamble;
    bool has_spoken;
} kafka_opening_side;

/**
 * The record is in file scope. It is made from the segments in the order of the capture, and must survive these cases.
 *
 * Lost packets:
 * - The SYN is lost. The SYN-ACK then shows the client and its first sequence number.
 * - The whole handshake is lost. The first side that sends is taken for the client, and `is_exact` stays false. Unless
 *   its bytes show TLS or a credible preamble, the state is UNKNOWN. A later segment of either side can still show TLS
 *   or a request for a tunnel.
 * - Some of the client's first bytes are lost (`has_gap`). That shows when the server's payload acknowledges them, or
 *   when a snapshot length cuts them off. After a gap within a ClientHello, the state is TLS. After a gap that follows
 *   a finished preamble, it is UNKNOWN. Otherwise, reading resumes after the gap.
 * - The request for a tunnel is lost. The proxy's answer then shows the tunnel, and acknowledges that request.
 * - The handshake of a connection that reuses a port is lost. Because `has_connection` is set in the old record, the
 *   new kafka_connection gets a new one.
 *
 * Late packets:
 * - The client's first payload overtakes its SYN. The SYN joins the record if that payload begins right after it.
 * - The client's first segments change places. A limited number of them wait in `segments`, and they are read from
 *   `first` to the first gap. A ClientHello does not wait for a late preamble: the TLS dissector needs it at once.
 * - The proxy's answer follows the client's first payload, because the client has not waited for its tunnel. The state
 *   may then be decided while the server's preamble still grows (`awaits_answer`).
 *
 * Repeated packets:
 * - The SYN or SYN-ACK is repeated, even after payload. It agrees with `after_syn`, so the record stays. One that does
 *   not agree begins a new record for the same endpoints, which `earlier` and `later` link to the old one.
 * - The client's first segments are repeated. Their bytes are joined only once.
 * - The proxy's answer is repeated. That does not move the end of the server's preamble.
 */
typedef struct kafka_opening {
    kafka_opening_state state;
    kafka_opening_side sides[2]; /* by kafka_direction_index() */
    uint8_t client;              /* the index of the client's side; a guess without a SYN, preamble or ClientHello */
    bool has_syn;                /* or a SYN-ACK */
    bool has_gap;                /* The capture has lost bytes before the state was decided. */
    bool is_in_preamble;         /* The last part of the preamble is unfinished. */
    bool has_proxy_header;
    bool has_tunnel;
    bool has_client_hello; /* In the state IN_HELLO, the first byte is enough until `hello_frame` is set. */
    bool offers_http;      /* in ALPN. That proves nothing in the state TLS: see kafka_has_other_protocol(). */
    bool offers_http2;
    bool has_connection;           /* A kafka_connection has begun for it. */
    uint32_t early_payload_frame;  /* if the client has not waited until its tunnel was established; else 0 */
    uint32_t hello_frame;          /* that has completed the ClientHello's record header and type; 0: none */
    uint32_t hello_end;            /* the sequence number after its records, as far as their headers are known */
    uint32_t inner_preamble_ahead; /* bytes of a preamble inside TLS that the client has yet to send */
    uint16_t target_port;          /* of the tunnel */
    const char *target_host;       /* NULL: there is no tunnel, or its target is not known */
    kafka_hellos *hellos;          /* NULL: the random of a ClientHello was not captured */

    /* How many sessions were known at its last records: see kafka_has_found_key() */
    unsigned tried_sessions[KAFKA_TRIED_RECORDS];

    /* See left_connections.h */
    bool is_left;
    uint16_t left_port;       /* to which the first request went */
    uint32_t left_frame;      /* of that request */
    uint32_t awaited_request; /* the sequence number after an unfinished one, where the next must begin; 0: none */
    struct kafka_opening *next_left;

    /* Private to this folder */
    bool has_first;       /* `first` is known */
    bool is_exact;        /* the connection begins at `first` */
    bool awaits_answer;   /* the payload has begun, but the server may still send a part of the preamble */
    bool awaits_choice;   /* the client has offered HTTP, and the server has not sent its payload yet */
    bool is_newly_tls;    /* see kafka_take_new_tls() */
    uint32_t first;       /* the sequence number from which `segments` are read */
    uint32_t after_syn;   /* the client's sequence number */
    uint32_t first_frame; /* of the connection */
    uint32_t last_preamble_frame;
    kafka_first_segment *segments;
    struct kafka_opening *earlier, *later; /* with the same endpoints */
    kafka_endpoints endpoints;
    uint8_t addresses[];
} kafka_opening;

static inline bool
kafka_has_preamble(const kafka_opening *opening)
{
    return opening->sides[opening->client].has_preamble;
}

static inline uint32_t
kafka_server_port_of(const kafka_opening *opening)
{
    return opening->endpoints.ports[!opening->client];
}

static inline bool
kafka_is_undecided(const kafka_opening *opening)
{
    return opening->state == KAFKA_OPENING_AWAITING || opening->state == KAFKA_OPENING_IN_HELLO;
}

/** Are the preamble and the start of the payload final? */
static inline bool
kafka_is_settled(const kafka_opening *opening)
{
    return !kafka_is_undecided(opening) && !opening->awaits_answer;
}

/** Returns how many of `length` bytes from `sequence` on, which a side sends in this frame, are of its preamble. */
static inline uint32_t
kafka_preamble_within(const kafka_opening *opening, const kafka_opening_side *side, uint32_t frame, uint32_t sequence,
                      uint32_t length)
{
    /* Later frames may have the same sequence numbers, after those have wrapped around. */
    if (!side->has_preamble || frame > opening->last_preamble_frame || !kafka_is_before(sequence, side->start))
        return 0;
    return MIN(side->start - sequence, length);
}

#endif
