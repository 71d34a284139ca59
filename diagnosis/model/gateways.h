/* gateways.h
 * On which side of a gateway a request has waited
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_GATEWAYS_H
#define KAFKA_DIAGNOSIS_MODEL_GATEWAYS_H

#include "cluster/connections.h"
#include "conversation/twins.h"

/* Analyzers get only a client's own leg. Its "broker" is then an endpoint of the gateway. */

#define KAFKA_GATEWAY_ADVICE                                                                                          \
    "Look at the gateway at this time: its CPU use, CPU throttling of its container, swapping, garbage collections, " \
    "reloads, and any filter that waits for another service."

typedef enum {
    KAFKA_AT_GATEWAY,
    KAFKA_BEHIND_GATEWAY,       /* at the broker */
    KAFKA_BETWEEN_THEM,         /* on the gateway's own connection */
    KAFKA_BEFORE_GATEWAY,       /* at the client, which does not read its socket */
    KAFKA_AT_OR_BEHIND_GATEWAY, /* The capture does not show whether the request was forwarded. */
    KAFKA_WITHOUT_GATEWAY
} kafka_wait_place;

typedef struct {
    kafka_wait_place place;                    /* with the longest time that was not spent on purpose */
    int64_t times[KAFKA_AT_OR_BEHIND_GATEWAY]; /* by place, if `broker` is set */
    const char *gateway;                       /* its label; NULL: there is none */
    const kafka_broker *broker;                /* behind it; NULL: unknown */
    kafka_twin forwarded;                      /* the exchange with that broker; zero: none was seen */
} kafka_wait_site;

/** Divides a time in which a request has had no response. The broker may hold it for `excused` on purpose. */
kafka_wait_site kafka_site_of_wait(const kafka_connection *connection, const kafka_exchange *exchange, int64_t from,
                                   int64_t until, int64_t excused);

/** Is the gateway the last one that is known to have had the request? */
static inline bool
kafka_ends_at_gateway(const kafka_wait_site *site)
{
    return site->place == KAFKA_AT_GATEWAY || site->place == KAFKA_AT_OR_BEHIND_GATEWAY;
}

/** For the start of a sentence: "Broker 2 (10.0.0.2:9092)", "Gateway …", or "Broker … behind the gateway …". */
kafka_label kafka_name_site(const kafka_wait_site *site, const kafka_broker *endpoint);

/** A sentence of evidence, after a space, that says what the gateway's own connection shows. It may be empty. */
kafka_label kafka_describe_forwarding(const kafka_wait_site *site);

#endif
