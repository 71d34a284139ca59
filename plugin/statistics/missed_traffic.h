/* missed_traffic.h
 * Counts the traffic that could not be read, and with tshark -z kafka,switch,live reports it at once
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_MISSED_TRAFFIC_H
#define KAFKA_STATISTICS_MISSED_TRAFFIC_H

#include "conversation/connection.h"

/*
 * With the switch live, the statistics report what they miss in lines such as this one:
 *
 *   {"type":"missed","kind":"packets","change":1}
 *
 * A later packet can withdraw a report on a connection, for which `change` is then -1. A kind applies as long as the
 * sum of its changes is positive.
 */

typedef enum {
    KAFKA_MISSED_PACKETS,         /* the capture has dropped packets of a connection */
    KAFKA_MISSED_DIRECTION,       /* it has only one direction of a connection */
    KAFKA_MISSED_SKIPPED,         /* Wireshark skips bytes of a connection, because of their IP length */
    KAFKA_MISSED_TLS,             /* a connection stays encrypted */
    KAFKA_MISSED_SNAPLEN,         /* the snapshot length has cut a packet */
    KAFKA_MISSED_MIRROR,          /* a packet was cut before it reached the capture */
    KAFKA_MISSED_TOPICS,          /* a selector may have left out a topic that has no name */
    KAFKA_MISSED_FIRST_RESPONSES, /* a request precedes the capture */
    KAFKA_MISSED_RECORDS,         /* kafka,records could not read all records of a message */
    KAFKA_MISSED_ERRORS,          /* kafka,list could not read a response to its end */
    KAFKA_MISSED_PORT,            /* a connection with requests was left to the dissector of its port */
    KAFKA_MISSED_RECORDING,       /* `kafkashark run` could not store all traffic */
    KAFKA_MISSED_OVERSIZED,       /* a request is above the preference kafka.max_message_size */
    KAFKA_MISSED_KINDS
} kafka_missed;

/** Starts the switch live. */
void kafka_start_missed_traffic(void);

/** Reports a kind that cannot be withdrawn, unless that was done before. */
void kafka_report_missed(kafka_missed kind);

/** A connection that stays encrypted, or a part of which does. */
typedef struct {
    uint16_t port;
    uint16_t target_port; /* of its tunnel; 0: there is none */
    bool is_kafka;        /* More than its port shows that. */
    const char *reason;   /* from kafka_reason_for_unread_tls() */
} kafka_unread_tls;

/** The static name of the obstacle. `connection` may be NULL. python/kafkashark/tshark/tls_reasons.py explains each. */
const char *kafka_reason_for_unread_tls(const kafka_opening *opening, const kafka_connection *connection);

/** Adds those members to a JSON line. */
void kafka_add_unread_tls(wmem_strbuf_t *line, const kafka_unread_tls *tls);

/** Reports that a connection has begun or ceased to stay encrypted for this reason. */
void kafka_report_missed_tls(const kafka_unread_tls *tls, bool applies);

/** Reports a connection of opening/left_connections.h. */
void kafka_report_missed_port(uint16_t port);

/** To be called after each segment of a connection, and at the end of the capture. */
void kafka_update_gaps(kafka_connection *connection);

/** The number of connections that lack packets or a direction, or that have skipped bytes. */
int64_t kafka_connections_with(kafka_missed gap);

#endif
