/* connections.h
 * A connection between a client and a broker: its TCP state and its outstanding requests
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_CONNECTIONS_H
#define KAFKA_CLUSTER_CONNECTIONS_H

#include "brokers.h"
#include "fetch_sessions.h"
#include "tls_state.h"

/** Maximum number of outstanding requests that are kept for a connection; beyond it, the oldest ones are dropped. */
#define KAFKA_MAX_OUTSTANDING 4096

/** What is kept of a request until its response arrives. */
typedef struct kafka_request {
    struct kafka_request *next;
    const kafka_exchange *exchange;
    const char *member; /* member ID, or instance ID of a static member; NULL: none */
    kafka_moment began; /* its first segment */
    kafka_moment sent;  /* its last segment */
    int32_t size;
    int32_t wait_ms;            /* how long the broker may hold it on purpose; KAFKA_ABSENT: unknown or unlimited */
    int32_t generation;         /* or member epoch; 0: none */
    int32_t session_timeout_ms; /* 0: none */
    bool is_static_member;
    bool is_cut_by_close; /* the connection or the capture ended before all of it was sent */
} kafka_request;

typedef enum {
    KAFKA_NOBODY,
    KAFKA_CLIENT,
    KAFKA_BROKER
} kafka_side;

/** What one side has sent. */
typedef struct {
    bool has_sequence;            /* are `next` and `acknowledged` valid? */
    uint32_t next;                /* the sequence number after the last byte known to be sent */
    uint32_t acknowledged;        /* by the other side */
    uint64_t bytes;               /* sent, each counted once, whether captured or not */
    uint64_t segments;            /* captured, with or without payload */
    kafka_moment last_data;       /* the last segment with new payload */
    uint32_t last_acknowledgment; /* the last frame that acknowledged new bytes */
    bool has_finished;            /* it has sent a FIN */
} kafka_sender;

/** In file scope. It exists from the first segment on, so there may never be a Kafka message on it. */
typedef struct kafka_connection {
    kafka_conversation *conversation; /* NULL: nothing was passed to the Kafka dissector */
    kafka_client *client;             /* of the last request */
    const char *client_id;            /* the same, as in kafka_parties */
    kafka_broker *broker;
    address client_address, broker_address;
    uint32_t client_port;
    uint32_t stream; /* tcp.stream */

    kafka_moment opened; /* the first SYN, if it was captured */
    kafka_moment closed; /* the first FIN or RST */
    kafka_side closed_by;
    bool is_established; /* the broker has sent something other than a reset */
    bool is_reset;       /* it was closed with RST */
    bool has_ended;      /* it was reset, or both sides have closed it */
    bool has_incomplete; /* a message was not captured completely */
    bool is_second_leg;  /* see kafka_transport */
    kafka_sender from_client, from_broker;
    uint64_t copied_segments; /* that repeat the previous one of their direction at once */
    kafka_tls_state tls;
    bool ends_with_alert; /* the client's last segment with payload is a TLS alert */

    uint64_t messages; /* including those that are not analyzed */
    uint64_t requests, responses;
    kafka_request *outstanding; /* the oldest one; NULL: none */
    kafka_request *newest;
    unsigned outstanding_count;
    kafka_moment last_response;
    uint64_t explained_bytes; /* from the broker, until it began to owe the oldest outstanding response */
    uint32_t last_gap;        /* the last frame that showed bytes of the broker to be missing or unread; 0: none */

    kafka_fetch_session session;
    void *analyzer_state;
} kafka_connection;

/** The connection with this tcp.stream; NULL if there is none. */
kafka_connection *kafka_find_connection(uint32_t stream);

/** Creates the connection of a packet, or corrects which side is the broker. NULL if there are too many. */
kafka_connection *kafka_add_connection(packet_info *pinfo, uint32_t stream, bool is_from_client);

/** The first connection of the capture; kafka_table_next() finds the others. */
kafka_connection *kafka_first_connection(void);

/** Has the client sent this packet? */
static inline bool
kafka_is_from_client(const kafka_connection *connection, const packet_info *pinfo)
{
    return pinfo->destport == connection->broker->port &&
           (pinfo->srcport != pinfo->destport || addresses_equal(&pinfo->dst, &connection->broker_address));
}

/** Applies a segment. Returns how many of its bytes follow all earlier ones. */
uint32_t kafka_update_connection(kafka_connection *connection, const kafka_tcp_segment *segment, bool is_from_client,
                                 kafka_moment now);

/** Fills `request`, and keeps a copy if a response is expected. */
void kafka_add_request(kafka_connection *connection, const kafka_message_summary *message, kafka_request *request);

/** Removes the request of a response, and all older ones, since brokers respond in order. False if it is unknown. */
bool kafka_take_request(kafka_connection *connection, const kafka_message_summary *response, kafka_request *request);

/** Frees the outstanding requests of a connection that has ended. */
void kafka_drop_requests(kafka_connection *connection);

/** The oldest outstanding request, unless the broker has sent anything that could be its response; else NULL. */
const kafka_request *kafka_unanswered_request(const kafka_connection *connection);

/** The same if the broker reacted to that request by closing the connection; else NULL. */
const kafka_request *kafka_rejected_request(const kafka_connection *connection);

#endif
