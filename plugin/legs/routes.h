/* routes.h
 * How the endpoints of two connections are related, and which routes are known to lead through a gateway
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LEGS_ROUTES_H
#define KAFKA_LEGS_ROUTES_H

#include "conversation/connection.h"

/*
 * A "gateway" is any proxy that ends a client's connection and opens one of its own. In all functions, `first` has had
 * a request that `second` then repeats.
 */

static inline bool
kafka_have_same_server(const kafka_connection *first, const kafka_connection *second)
{
    return first->from_broker->source_port == second->from_broker->source_port &&
           addresses_equal(&first->from_broker->source, &second->from_broker->source);
}

/** Compares only the hosts. */
static inline bool
kafka_have_same_client(const kafka_connection *first, const kafka_connection *second)
{
    return addresses_equal(&first->from_client->source, &second->from_client->source);
}

/** Does the connection go to a local proxy instead of the address that its client has dialed? */
bool kafka_is_redirected(const kafka_connection *connection);

/** Was `first` redirected to a proxy, while `second` leaves the host of that proxy without a redirect? */
bool kafka_is_of_sidecar(const kafka_connection *first, const kafka_connection *second);

/** Does `second` go to another server, from the host where `first` ends? A loopback address may be any such host. */
bool kafka_is_adjacent(const kafka_connection *first, const kafka_connection *second);

/** Are they adjacent at a host that has an address of its own, and is not that of the first client? */
bool kafka_is_host_between(const kafka_connection *first, const kafka_connection *second);

/** A hash of both servers and of the host between them; 0 if the endpoints do not look like those of a gateway. */
uint64_t kafka_route_of(const kafka_connection *first, const kafka_connection *second);

/** A hash of the address that `first` goes to and of the one that `second` comes from; 0 if they have no route. */
uint64_t kafka_addresses_between(const kafka_connection *first, const kafka_connection *second);

/** Has a pair of connections shown that a gateway forwards requests on this route, or between these addresses? */
bool kafka_is_known_route(uint64_t route);

/** Records or withdraws that for the route of the two connections, if they have one. */
void kafka_set_route(const kafka_connection *first, const kafka_connection *second, bool is_known);

/** To be called when a capture is closed. */
void kafka_forget_routes(void);

#endif
