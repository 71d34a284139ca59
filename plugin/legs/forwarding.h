/* forwarding.h
 * What became of a request behind a gateway, and how much time the gateway has added
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LEGS_FORWARDING_H
#define KAFKA_LEGS_FORWARDING_H

#include "conversation/twins.h"
#include "summary/message_summary.h"

/** Records the times of the second twin's request or response. First pass only, like the next function. */
void kafka_time_forwarding(kafka_twins *twins, const kafka_message_summary *message);

/** Records what has held up the first twin's response. */
void kafka_time_delivery(kafka_twins *twins, const kafka_message_summary *response);

/** Returns `twins` if they are one exchange on two legs, and else NULL. Later passes judge by the end of the capture.
 */
const kafka_twins *kafka_if_paired(const kafka_twins *twins, bool is_first_pass);

/** The way of a request through all gateways and NAT that the capture shows. */
typedef struct {
    const char *gateway;      /* the label of the first one; NULL: it has passed none */
    const kafka_twins *first; /* whose first twin is the exchange itself */
    const kafka_twins *last;  /* whose second twin is on the last leg */
} kafka_passage;

kafka_passage kafka_passage_of(const kafka_exchange *exchange, bool is_first_pass);

/** Where a request and its response have spent a period, in nanoseconds. The members add up to its length. */
typedef struct {
    int64_t at_gateway;
    int64_t at_broker; /* including the time for which its closed window has kept the request back */
    int64_t between;   /* in the setup of the gateway's own connection, and in its transfers and retransmissions */
    int64_t at_client; /* Its closed window has kept the response back. */
} kafka_shares;

/** Divides a period that ends at the latest when the client's response begins. The passage must have a gateway. */
kafka_shares kafka_divide_time(const kafka_passage *passage, int64_t from, int64_t until);

/** The share of gateways in the time until a response has begun; KAFKA_ABSENT if it is not known. */
int64_t kafka_gateway_time(const kafka_message_summary *response);

#endif
