/* forwarding.h
 * What became of a request behind a gateway, and how much time the gateway has added
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LEGS_FORWARDING_H
#define KAFKA_LEGS_FORWARDING_H

#include "conversation/twins.h"
#include "summary/message_summary.h"

/** Records the times of the second twin's request or response. First pass only. */
void kafka_time_forwarding(kafka_twins *twins, const kafka_message_summary *message);

/** Returns `twins` if they are one exchange on two legs, and else NULL. Later passes judge by the end of the capture.
 */
const kafka_twins *kafka_if_paired(const kafka_twins *twins, bool is_first_pass);

/** The way of a request through all gateways and NAT that the capture shows. */
typedef struct {
    const char *gateway;     /* the label of the first one; NULL: it has passed none */
    const kafka_twins *last; /* whose second twin is on the last leg */
} kafka_passage;

kafka_passage kafka_passage_of(const kafka_exchange *exchange, bool is_first_pass);

/**
 * How long gateways have held a response and its request, in nanoseconds; KAFKA_ABSENT if that is not known. The time
 * in which the broker's receive window has kept the request back does not count.
 */
int64_t kafka_gateway_time(const kafka_message_summary *response);

#endif
