/* brokers.h
 * Brokers, their advertised addresses, and the clusters that they belong to
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_BROKERS_H
#define KAFKA_CLUSTER_BROKERS_H

#include "summary/message_summary.h"

/** A cluster. Like nodes and endpoints, it exists once and lasts as long as the capture. */
typedef struct {
    const char *id; /* NULL: not known yet */
} kafka_cluster;

/** A broker or controller, whatever its addresses are. */
typedef struct {
    const kafka_cluster *cluster;
    int32_t id;
    struct kafka_broker *advertised; /* the endpoint that was last advertised for it; NULL: none */
    struct kafka_broker *address;    /* the one at which a client has last reached it; NULL: none */

    /* See partitions.h */
    kafka_moment listed;       /* the last Metadata response that has it among the brokers */
    kafka_moment unlisted;     /* the first one since then that has it only as a replica; else zero */
    kafka_moment named_leader; /* the last one that has it as the leader of a partition */
    kafka_moment replaced;     /* the last response that has shown another leader for a partition that it led */
} kafka_node;

/** An endpoint: a host and port that clients connect to, that a broker advertises, or both. */
typedef struct kafka_broker {
    const char *host;             /* IP address or host name, from kafka_keep_text() */
    const char *label;            /* "host:port" */
    const kafka_cluster *cluster; /* NULL: the capture has not shown it; see kafka_cluster_of() */
    kafka_node *node;             /* NULL: unknown */
    struct kafka_broker *alias;   /* an address for a name, or the last name for an address; NULL: none is known */
    bool has_responded;           /* a Kafka response came from here */
    bool is_advertised;
    bool is_shared;       /* several advertised names lead to this address, as with SNI routing */
    bool is_gateway;      /* it is seen to pass requests on to another endpoint: see legs/routes.h */
    bool is_foreign;      /* another protocol is spoken here */
    bool has_unknown_tls; /* it has answered a TLS connection that may be Kafka's */
    uint16_t port;
    uint32_t last_dialed; /* the last frame with a SYN to it */
    uint32_t last_active; /* the last frame in which it accepted a connection or sent data */

    struct kafka_liveness *liveness; /* see liveness.h; NULL: it has never sent data */
} kafka_broker;

/** That label for the server of a connection, or for the target of its tunnel. It does not need the model. */
char *kafka_label_broker_of(wmem_allocator_t *scope, const kafka_connection *connection);

/** `host` is from kafka_keep_text(). */
kafka_broker *kafka_broker_at(const char *host, uint16_t port);

/** The same, without taking its port for one of Kafka's. */
kafka_broker *kafka_endpoint_at(const char *host, uint16_t port);

/** An endpoint has turned out to be the target of a redirect, so its port also carries other protocols. */
void kafka_forget_broker_port(const kafka_broker *proxy);

/** The endpoint in a row; NULL if it is not a valid one. */
kafka_broker *kafka_advertised_broker(const kafka_broker_row *row);

/** The first endpoint of the capture; kafka_table_next() finds the others. */
const kafka_broker *kafka_first_broker(void);

/** The endpoint with this host and port; NULL if there is none. */
kafka_broker *kafka_find_broker(const char *host, uint16_t port);

/** Learns from a response which endpoints are advertised, and which nodes and cluster they stand for. */
void kafka_update_brokers(kafka_connection *connection, const kafka_message_summary *response);

/**
 * The cluster of an endpoint. Until the capture shows otherwise, this is the first cluster, so that state which is kept
 * by cluster stays in one place when its ID becomes known.
 */
const kafka_cluster *kafka_cluster_of(const kafka_broker *broker);

/** The node with this ID, created if necessary. */
kafka_node *kafka_node_in(const kafka_cluster *cluster, int32_t id);

/** The client of a connection has reached its address by this endpoint, as DNS, SNI or a node ID show. */
void kafka_set_dialed(kafka_connection *connection, kafka_broker *dialed);

/** The broker of a connection has acted as this node. No effect if its node is known. */
void kafka_bind_to_node(kafka_connection *connection, kafka_node *node);

/** The endpoint that tells the broker of a connection from others: its address, unless that is shared. */
static inline kafka_broker *
kafka_broker_of(const kafka_connection *connection)
{
    return connection->broker->is_shared ? connection->dialed : connection->broker;
}

/** The cluster at the other end of a connection. */
static inline const kafka_cluster *
kafka_cluster_at(const kafka_connection *connection)
{
    return kafka_cluster_of(kafka_broker_of(connection));
}

/** The node at the other end of a connection; NULL if it is unknown. */
static inline kafka_node *
kafka_node_of(const kafka_connection *connection)
{
    return connection->dialed->node || connection->broker->is_shared ? connection->dialed->node
                                                                     : connection->broker->node;
}

/** Does the capture show that two brokers belong to different clusters? */
static inline bool
kafka_clusters_differ(const kafka_broker *a, const kafka_broker *b)
{
    return a->cluster && b->cluster && a->cluster != b->cluster;
}

/** Have all attempts to connect to a broker failed since this frame, and was there one? */
static inline bool
kafka_went_down(const kafka_broker *broker, uint32_t frame)
{
    return broker->last_dialed > frame && broker->last_active < frame;
}

/** Text that is returned by value, for use within one expression. */
typedef struct {
    char text[512];
} kafka_label;

/** For sentences: "3 (10.0.0.3:9092)", or only the ID if no endpoint of the node is known. */
kafka_label kafka_node_label(const kafka_node *node);

/** The same for an endpoint, or only its label if its node is unknown. */
kafka_label kafka_broker_label(const kafka_broker *broker);

/** Is its host "localhost" or a loopback address? */
bool kafka_is_loopback(const kafka_broker *broker);

/** Is it the port of any known endpoint? */
bool kafka_is_broker_port(uint16_t port);

/** Has a response listed a broker with that port? */
bool kafka_is_advertised_port(uint16_t port);

#endif
