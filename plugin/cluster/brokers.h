/* brokers.h
 * Brokers, their advertised addresses, and the clusters that they belong to
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_BROKERS_H
#define KAFKA_CLUSTER_BROKERS_H

#include "summary/message_summary.h"

/** A host and port that clients connect to, that a broker advertises, or both. In file scope; exists once. */
typedef struct {
    const char *host;    /* IP address or host name, from kafka_keep_text() */
    const char *label;   /* "host:port" */
    const char *cluster; /* the cluster ID, from kafka_keep_text(); NULL: unknown */
    bool has_responded;  /* a Kafka response came from here */
    bool is_advertised;
    uint16_t port;
    uint32_t last_dialed; /* the last frame with a SYN to it */
    uint32_t last_active; /* the last frame in which it accepted a connection or sent data */
} kafka_broker;

/** "host:port", with brackets around an IPv6 address. */
char *kafka_endpoint_label(wmem_allocator_t *scope, const char *host, uint32_t port);

/** `host` is from kafka_keep_text(). NULL if there are too many. */
kafka_broker *kafka_broker_at(const char *host, uint16_t port);

/** The endpoint in a row; NULL if it is not a valid one, or if there are too many. */
kafka_broker *kafka_advertised_broker(const kafka_broker_row *row);

/** Learns from a response of `source` which endpoints are advertised, and which cluster they are part of. */
void kafka_update_brokers(kafka_broker *source, const kafka_message_summary *response);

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

/** Is its host "localhost" or a loopback address? */
bool kafka_is_loopback(const kafka_broker *broker);

/** Is it the port of any known endpoint? */
bool kafka_is_broker_port(uint16_t port);

#endif
