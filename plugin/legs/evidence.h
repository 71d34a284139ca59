/* evidence.h
 * What proves that a connection is the second leg of another one, and what refutes that
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LEGS_EVIDENCE_H
#define KAFKA_LEGS_EVIDENCE_H

#include "conversation/twins.h"
#include "recent_requests.h"

/*
 * Two clients with the same configuration also send twins (recent_requests.h), so a second leg needs one of these
 * proofs:
 * - the twin has the same client port and TCP sequence number (NAT);
 * - the twin was redirected to a proxy, and the later request leaves the proxy's host without a redirect (a sidecar);
 * - it has the same record batch, between other addresses or with a producer ID;
 * - the later request was always answered first, at least twice (a proxy). Instances of one application start with the
 *   same requests, so these count only if the later one comes from the host that the twin went to;
 * - the host that the twin went to sends the later request after a PROXY header, or repeats for another host a request
 *   that is not among those first ones;
 * - another host sends another server the very same request, of a kind that is meant for one broker;
 * - another connection has shown that the same host passes on requests between the same two servers.
 *
 * The last four do not hold for a pair of connections once the twin was answered first. Two connections have no twins,
 * and all their proofs are void, once their responses differ in the base offsets or in the cluster ID.
 */

/** Applies a request of `second` that has a twin. Returns whether it counts as work, as in kafka_twins. */
bool kafka_add_twin(kafka_connection *second, const kafka_message_summary *request, const kafka_repetition *found);

/** Applies the second twin's response. `number` is that of its request. */
void kafka_compare_order(kafka_connection *second, kafka_twins *twins, unsigned number);

/** Applies the two responses, once both are there. */
void kafka_compare_origins(kafka_twins *twins);

/** Applies a SASL token without a Kafka header from the server of `first`. */
void kafka_compare_server_token(const kafka_connection *first);

/** Is there such a proof for a connection, and do most of its `requests` have a twin? */
bool kafka_repeats_connection(const kafka_connection *connection, unsigned requests);

/** The ID of the connection that a second leg repeats. Only for a connection that has had such a message. */
uint64_t kafka_first_leg_of(const kafka_connection *second);

/** The open or recently closed second leg that has last repeated a request of `first`; NULL if there is none. */
const kafka_connection *kafka_second_leg_of(const kafka_connection *first);

#endif
