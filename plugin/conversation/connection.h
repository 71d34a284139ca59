/* connection.h
 * A TCP connection, as the stream layer, the analysis and the statistics share it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_CONNECTION_H
#define KAFKA_CONVERSATION_CONNECTION_H

#include "conversation.h"
#include "opening/record.h"
#include "path_state.h"
#include "state/table.h"
#include "tls_state.h"
#include "transport.h"
#include "wireshark/tcp_state.h"

/*
 * A "position" numbers a byte of a stream. It has 64 bits and never wraps. In TCP its low half is the sequence number
 * on the wire; inside TLS it counts decrypted bytes.
 */

/** What TCP carries in a direction. */
typedef enum {
    KAFKA_CONTENT_UNKNOWN,
    KAFKA_CONTENT_KAFKA,
    KAFKA_CONTENT_TLS,
    KAFKA_CONTENT_TEXT, /* see stream/other_protocols.h */
    KAFKA_CONTENT_ALERT /* the TLS alert with which a broker answers plaintext */
} kafka_content;

typedef enum {
    KAFKA_NOBODY,
    KAFKA_CLIENT,
    KAFKA_BROKER
} kafka_side;

/** What one side sends. */
typedef struct kafka_direction {
    struct kafka_connection *connection;
    struct kafka_direction *peer;
    address source;
    uint32_t source_port;
    const kafka_tcp_flow *tcp; /* NULL: there is no TCP, as in exported PDUs */
    const kafka_opening_side *opening;

    /* Positions: see sequence.h */
    uint64_t start;               /* of the first byte that is known; 0: none is */
    uint64_t sent_end;            /* after the last byte that is known to have been sent, whether captured or not */
    uint64_t acknowledged;        /* by the peer; 0: no ACK was seen */
    uint64_t first_flight_end;    /* bytes before it may have been sent before the capture began; 0: none */
    uint64_t fin;                 /* 0: none was seen */
    uint64_t segments;            /* captured, with or without payload */
    int64_t last_segment;         /* the time of the last one, or else of the connection's first */
    kafka_moment last_data;       /* the last segment with new payload */
    kafka_moment closing_alert;   /* the first of the TLS alerts with which its payload ends; frame 0: none */
    uint32_t last_acknowledgment; /* the last frame that acknowledged new bytes */
    uint32_t last_unseen;         /* the last frame that showed bytes to be sent, but not captured so far; 0: none */
    bool has_sent_syn;            /* in this capture */
    bool is_closed;               /* by a FIN of its sender, or by a RST */
    kafka_path path;

    /* Of the stream layer */
    kafka_content content;
    bool has_syn;                  /* the stream is read from its first byte after the preamble */
    bool is_followed;              /* the postdissector finds its segments */
    bool is_inner_unfinished;      /* the last bytes that `inner` has received end in the middle of a message */
    bool is_decrypted_by_plugin;   /* and no longer by Wireshark: see stream/inner.h */
    uint32_t first_acknowledgment; /* the frame of the peer's first ACK; 0: none */
    uint32_t held_since;           /* first pass: the frame where an unfinished message begins; 0: none */
    uint64_t captured_end;         /* the position after the highest byte that was captured; 0: `order` has not begun */
    struct kafka_order *order;     /* of its TCP segments; NULL: none was seen, or the connection is retired */
    struct kafka_framer *inner;    /* for bytes that TLS or another protocol delivers in order; NULL: none */
    struct kafka_ciphertext *ciphertext;
    GArray *origins; /* see stream/origins.h */
    kafka_capture_faults faults;
    bool may_hide_records; /* in a message that lacks its beginning, or in a response that lacks its request */
} kafka_direction;

/**
 * It exists from the first segment on, so there may never be a Kafka message on it. In a single pass it is freed after
 * it has ended: state that outlives a frame refers to it by its ID. See connection_table.h.
 */
typedef struct kafka_connection {
    kafka_conversation conversation;            /* must be first: see kafka_connection_of() */
    kafka_direction directions[2];              /* by kafka_direction_index() */
    kafka_direction *from_client, *from_broker; /* a guess unless conversation.sure_of_server is set */
    kafka_owner owner;                          /* of table entries that end with the connection */
    kafka_opening *opening;                     /* of a redirect: that of its requests */
    uint64_t id;                                /* unique in the capture, from 1 */
    uint32_t stream;                            /* tcp.stream */
    uint32_t syn_port;                          /* to which the SYN went; 0: unknown */
    uint32_t matched_port;                      /* that led to the dissector: pinfo->match_uint */
    bool is_dissected;                          /* Kafka's dissector has received bytes of it */
    struct kafka_connection *redirect; /* see connection_table.h; NULL: both directions are in one TCP stream */

    /* Of TCP: see sequence.h */
    kafka_moment opened;      /* the first SYN, if it was captured */
    kafka_moment closed;      /* the first FIN or RST */
    kafka_side closed_by;     /* its sender, or the side whose TLS alert has preceded it */
    bool begins_with_syn;     /* the first segment that the table has seen of it is a SYN or a SYN-ACK */
    bool is_synthetic;        /* `kafkashark run` has recorded it at a socket, and has made up its TCP headers */
    bool is_partly_recorded;  /* it is synthetic, and `kafkashark run` could not store all of the program's traffic */
    bool is_established;      /* the broker has sent something other than a reset */
    bool is_reset;            /* it was closed with RST */
    bool has_ended;           /* it was reset, or both sides have closed it */
    uint32_t last_gap;        /* the last frame that showed bytes of the broker to be missing or unread; 0: none */
    uint64_t copied_segments; /* that repeat the previous one of their direction at once */
    kafka_tls_state tls;
    struct kafka_tls_reader *tls_reader; /* NULL: there are no secrets, or no bytes that may be TLS */
    struct kafka_early_text *early_text; /* see stream/early_text.h; NULL: no plaintext waits for a sign of Kafka */
    bool is_decrypted;                   /* the plugin has the key of each side that has sent a whole record */
    struct kafka_leg *leg;               /* see legs/evidence.h */
    uint8_t counted_gaps;                /* see statistics/missed_traffic.h */
    bool has_missed_parts;               /* see statistics/missed_parts.h */

    /* Of the cluster model: see cluster/connections.h */
    struct kafka_client *client; /* of the last request; NULL: the model has not seen the connection */
    const char *host;            /* its client's address, which may be the client's `other_host` */
    struct kafka_broker *broker; /* the address and port that the client has connected to, or its tunnel's target */
    struct kafka_broker *dialed; /* the same, or the host name that the client has asked for with SNI */
    const kafka_direction *broker_side; /* `from_broker` when these were set */
    const char *client_id;              /* as in kafka_parties */
    bool has_incomplete;                /* a message was not captured completely */
    bool is_second_leg;                 /* see kafka_message_summary */
    bool is_proxy_header_refused;       /* it was closed because of a PROXY header, here or on its second leg */
    bool is_foreign;                    /* it carries another protocol */
    bool is_concluded;                  /* analyzers have seen its end */
    uint64_t messages;                  /* including those that are not analyzed */
    uint64_t requests, responses;
    uint64_t legacy_requests;          /* of Kafka 0.7, which are not analyzed, and are not among `requests` */
    struct kafka_request *outstanding; /* the oldest one; NULL: none */
    struct kafka_request *newest;
    unsigned outstanding_count;
    uint64_t untracked;        /* outstanding requests that were dropped at KAFKA_MAX_OUTSTANDING */
    unsigned fetch_generation; /* counts full Fetch requests: see cluster/fetch_sessions.h */
    kafka_moment last_response;
    uint32_t last_unread;     /* the frame of the last response that was sent in full, but not read to its end */
    int64_t busy_until;       /* when the broker reads the next request */
    uint64_t explained_bytes; /* from the broker, until it began to owe the oldest outstanding response */
    void *analyzer_state;

    kafka_moment first_seen, last_seen; /* its first and its last packet */

    /* Private to connection_table.c */
    struct kafka_connection *earlier, *later; /* with the same addresses and ports */
    struct kafka_connection *joined;          /* of a `redirect`: the connection that it stands for */
    uint32_t detached_frame; /* from which the endpoints of a proxy serve another connection; 0: none */
    bool has_later_stream;   /* TCP has begun another stream within it, at a copy of its SYN. */
    GList link;
    GQueue *queue;             /* that has the link; NULL: it is retired */
    kafka_endpoints endpoints; /* the key of the table */
    uint8_t addresses[];
} kafka_connection;

/** The connection that has a conversation. */
static inline kafka_connection *
kafka_connection_of(const kafka_conversation *conversation)
{
    return (kafka_connection *)conversation;
}

/** The key of a table entry that ends with the connection. */
static inline kafka_key
kafka_key_of_connection(const kafka_connection *connection)
{
    return (kafka_key){ .first = &connection->owner };
}

/** The direction of a packet of the connection. */
static inline kafka_direction *
kafka_direction_in(kafka_connection *connection, const packet_info *pinfo)
{
    if (G_LIKELY(!connection->redirect))
        return &connection->directions[kafka_direction_index(pinfo)];

    kafka_direction *client = connection->from_client;
    return pinfo->srcport == client->source_port && addresses_equal(&pinfo->src, &client->source) ? client
                                                                                                  : client->peer;
}

static inline bool
kafka_is_from_client(const kafka_direction *direction)
{
    return direction == direction->connection->from_client;
}

/**
 * Has the client sent a ClientHello since this object exists? On an unknown port, it may begin only with the first
 * decrypted request. Nothing is then known about the handshake, as in a capture that lacks it.
 */
static inline bool
kafka_has_seen_hello(const kafka_connection *connection)
{
    const kafka_opening *opening = connection->opening;

    return opening->hello_frame >= connection->first_seen.frame &&
           connection->from_client->opening == &opening->sides[opening->client];
}

/** For a connection with TLS. If it has no ClientHello, its handshake has preceded the capture. */
static inline bool
kafka_is_past_tls_handshake(const kafka_connection *connection)
{
    return connection->conversation.requests > 0 || !kafka_has_seen_hello(connection) ||
           connection->tls.has_application_data;
}

/** Does a packet of the conversation go to the server? */
static inline bool
kafka_to_server(const kafka_conversation *conversation, const packet_info *pinfo)
{
    return kafka_is_from_client(kafka_direction_in(kafka_connection_of(conversation), pinfo));
}

/** Sets the server: the packet's destination if `receiver`, else its source. That of a redirect stays. */
void kafka_set_server(kafka_conversation *conversation, const packet_info *pinfo, bool receiver);

/** Does the packet have the addresses and ports of this direction? */
bool kafka_is_in_direction(const kafka_direction *direction, const packet_info *pinfo);

/** `pinfo` if it has the addresses and ports of `direction`, or else a copy in its pool that has them. */
packet_info *kafka_view_from(const kafka_direction *direction, packet_info *pinfo);

/** Adds bytes to a fault of the capture. */
void kafka_count_fault(kafka_fault *fault, uint64_t bytes, kafka_arrival where);

/** Why a response has no request: that was not captured, or its segments came out of order. */
const char *kafka_missing_request(const kafka_conversation *conversation);

#endif
