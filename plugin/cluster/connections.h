/* connections.h
 * A connection between a client and a broker: its TCP state and its outstanding requests
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_CONNECTIONS_H
#define KAFKA_CLUSTER_CONNECTIONS_H

#include "brokers.h"
#include "conversation/sequence.h"
#include "names.h"

/** Maximum number of outstanding requests that are kept for a connection; beyond it, the oldest ones are dropped. */
#define KAFKA_MAX_OUTSTANDING 4096

/** The header of a batch in a request. */
typedef struct {
    const kafka_topic *topic;
    int32_t partition, count;
    uint32_t crc, bytes;
    int64_t first_timestamp, max_timestamp;
    kafka_producer producer;
} kafka_sent_batch;

/** An offset that a request commits. */
typedef struct {
    const kafka_topic *topic;
    int32_t partition;
    int64_t offset;
} kafka_sent_offset;

/** What is kept of a request until its response arrives. */
typedef struct kafka_request {
    struct kafka_request *next;
    const kafka_exchange *exchange; /* held while the request is outstanding */
    const char *member;             /* member ID, or instance ID of a static member; NULL: none */
    const kafka_topic *topic;       /* of its first partition; NULL: none */
    int32_t partition;
    int64_t records;
    kafka_sent_batch *batches;  /* see kafka_batch_in() */
    kafka_sent_offset *offsets; /* see kafka_offset_in() */
    unsigned batch_count, offset_count;
    int64_t allowed; /* once it is answered: see kafka_allowed_time(); includes a throttle that delays the response */
    kafka_moment began; /* its first segment */
    kafka_moment sent;  /* its last segment */
    int32_t size;
    int32_t wait_ms;            /* how long the broker may hold it on purpose; KAFKA_ABSENT: unknown or unlimited */
    int32_t generation;         /* or member epoch; 0: none */
    int32_t session_timeout_ms; /* 0: none */
    bool is_static_member;
    bool has_acks_all;
    bool is_misread;      /* another layout than that of its version fits it */
    bool only_closes;     /* it ends a fetch session, and fetches nothing */
    bool is_cut_by_close; /* the connection or the capture ended before all of it was sent */
} kafka_request;

/** What may be kept of a connection beyond the current frame. Zero: none. */
typedef struct {
    uint64_t id;
    const kafka_client *client;
    const char *host;           /* see kafka_connection */
    const kafka_broker *broker; /* see kafka_broker_of() */
    uint32_t stream;
    bool has_incomplete;
} kafka_connection_ref;

/** What a response has changed in its group. */
typedef struct {
    unsigned members;   /* size of a new generation, in the first response that shows it; else 0 */
    int64_t generation; /* whose rebalance this response completes; 0: none, or the group's first generation */
} kafka_group_change;

/** What the model has learned from a response, for statistics on any pass. */
typedef struct kafka_learned {
    kafka_group_change change;
    int64_t commit_lag; /* of the group, from the observer; or KAFKA_ABSENT */
    unsigned topic_count;
    int64_t topic_lags[]; /* in the fetch session, by topic row; may be KAFKA_ABSENT */
} kafka_learned;

/** Attaches an empty one to an exchange that has none. */
kafka_learned *kafka_new_learned(const kafka_exchange *exchange, unsigned topic_count);

static inline kafka_connection_ref
kafka_ref(const kafka_connection *connection)
{
    return (kafka_connection_ref){ .id = connection->id,
                                   .client = connection->client,
                                   .host = connection->host,
                                   .broker = kafka_broker_of(connection),
                                   .stream = connection->stream,
                                   .has_incomplete = connection->has_incomplete };
}

/** The connection, unless it has been closed; else NULL. */
const kafka_connection *kafka_open_connection(kafka_connection_ref ref);

/**
 * Could bytes from the broker be missing after this frame, on the connection or, once that is gone, of its client?
 * They could also if another part of a joined file has begun since.
 */
bool kafka_has_gap_after(kafka_connection_ref ref, uint32_t frame);

/** The losses of the connection or, once that is gone, those of its client. */
kafka_losses kafka_losses_at(kafka_connection_ref ref);

/** Applies a segment, after conversation/sequence.h has. */
void kafka_update_connection(kafka_direction *direction, const kafka_tcp_segment *segment, uint32_t new_bytes);

/** Fills `request`, and keeps a copy if a response is expected. */
void kafka_add_request(kafka_connection *connection, const kafka_message_summary *message, kafka_request *request);

/** Removes the request of a response, and all older ones, since brokers respond in order. False if it is unknown. */
bool kafka_take_request(kafka_connection *connection, const kafka_message_summary *response, kafka_request *request);

/** The batch that a row of the current response is about; NULL if it is unknown. `request` is the one that it answers.
 */
const kafka_sent_batch *kafka_batch_in(const kafka_request *request, const kafka_partition_row *row);

/** The same for the offset that a group's request has for the partition; KAFKA_ABSENT if it is unknown. */
int64_t kafka_offset_in(const kafka_request *request, const kafka_partition_row *row);

/** Does the coordinator hold the request until other members of the group have sent theirs? */
bool kafka_waits_for_group(const kafka_exchange *exchange);

/** The `wait_ms` of a request that has an exchange. */
int32_t kafka_allowed_wait(const kafka_message_summary *message);

/**
 * How long the oldest outstanding request may wait by design: its own wait, and the time until the broker reads it. A
 * broker handles the requests of a connection one by one, and reads none while the client is throttled (KIP-219).
 */
int64_t kafka_allowed_time(const kafka_connection *connection, const kafka_request *request);

/** The same for an answered request whose queue time is known: the queue may hold a response to an unknown request. */
int64_t kafka_allowed_with_queue(const kafka_request *request, const kafka_message_summary *response);

/** In nanoseconds; 0 if there is none. */
int64_t kafka_throttle_time(const kafka_message_summary *response);

/** Frees the outstanding requests of a connection that has ended. */
void kafka_drop_requests(kafka_connection *connection);

/** The oldest outstanding request, unless the broker has sent anything that could be its response; else NULL. */
const kafka_request *kafka_unanswered_request(const kafka_connection *connection);

/** The same if the broker reacted to that request by closing the connection; else NULL. */
const kafka_request *kafka_rejected_request(const kafka_connection *connection);

/** Is a SASL token without a Kafka header the last message, and has the broker reacted by closing the connection? */
bool kafka_is_closed_at_token(const kafka_connection *connection);

#endif
