/* legs.h
 * Connections that a capture has twice: before and after NAT or a proxy
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_LEGS_H
#define KAFKA_MESSAGE_LEGS_H

#include "context.h"

/*
 * The twin of a request is an identical one on a connection with other endpoints, sent at most a second earlier and not
 * yet answered. Two clients with the same configuration also send twins, so a second leg needs one of these proofs:
 * - the twin has the same client port and TCP sequence number (NAT);
 * - the twin was redirected to a proxy, and the later request leaves the proxy's host without a redirect (a sidecar);
 * - it has the same record batch, between other addresses or with a producer ID;
 * - the later request was always answered first, at least twice (a proxy). Instances of one application start with the
 *   same requests, so these count only if the later one comes from the host that the twin went to;
 * - the host that the twin went to sends the later request after a PROXY header, or repeats for another host a request
 *   that is not among those first ones;
 * - another connection has shown that the same host passes on requests between the same two servers.
 *
 * Two connections have no twins, and their proofs are void, once their responses differ in the base offsets or in the
 * cluster ID. Nor have one client's connections to brokers that are known to be in different clusters.
 */

/** Compares a message with those of other connections, once its summary is complete. First pass only. */
void kafka_compare_legs(const kafka_dissection *m, const kafka_transport *transport);

/**
 * Is there such a proof for the message's connection, and do most of its requests have a twin? A response gets the same
 * answer as its request, whatever was learned in between.
 */
bool kafka_is_second_leg(const kafka_dissection *m);

/** The ID of the connection that a second leg repeats. Only for a connection that has had such a message. */
uint64_t kafka_first_leg_of(const kafka_connection *second);

/** Forgets all requests when a capture is closed. */
void kafka_forget_legs(void);

#endif
