/* missed_traffic.h
 * Counts the traffic that could not be read, and with tshark -z kafka,switch,live reports it at once
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_MISSED_TRAFFIC_H
#define KAFKA_STATISTICS_MISSED_TRAFFIC_H

#include "observer/missed.h"
#include "tls/explanations.h"

/*
 * With the switch live, the statistics report what they miss in lines such as this one:
 *
 *   {"type":"missed","kind":"packets","change":1}
 *
 * A later packet can withdraw a report on a connection, for which `change` is then -1. A kind applies as long as the
 * sum of its changes is positive.
 */

/** Starts the switch live. */
void kafka_start_missed_traffic(void);

/** Reports a kind that cannot be withdrawn, unless that was done before. */
void kafka_report_missed(kafka_missed kind);

/** Has a kind been reported? */
bool kafka_is_missed(kafka_missed kind);

/** A connection that stays encrypted, or a part of which does. */
typedef struct {
    uint16_t port;
    uint16_t target_port; /* of its tunnel; 0: there is none */
    bool is_kafka;        /* More than its port shows that. */
    const kafka_tls_explanation *reason;
} kafka_unread_tls;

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
