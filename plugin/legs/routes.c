/* routes.c
 * How the endpoints of two connections are related, and which routes are known to lead through a gateway
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "routes.h"

#include "cluster/brokers.h"

static constexpr unsigned ROUTE_BITS = 8;

static uint64_t routes[1 << ROUTE_BITS]; /* by hash; a new route displaces the one in its slot */

static bool
is_loopback(const address *host)
{
    static const uint8_t ipv6[16] = { [15] = 1 };

    return host->type == AT_IPv4 ? *(const uint8_t *)host->data == 127
                                 : host->type == AT_IPv6 && memcmp(host->data, ipv6, sizeof ipv6) == 0;
}

/* Only a redirect leads from another address to a loopback address. That shows before the broker's first segment. */
bool
kafka_is_redirected(const kafka_connection *connection)
{
    return connection->redirect ||
           (is_loopback(&connection->from_broker->source) && !is_loopback(&connection->from_client->source));
}

/* A redirect spares only the connections of its proxy. At a broker, Istio's proxy connects from a loopback address. */
bool
kafka_is_of_sidecar(const kafka_connection *first, const kafka_connection *second)
{
    if (kafka_have_same_client(first, second))
        return kafka_is_redirected(first) && !kafka_is_redirected(second);
    return is_loopback(&second->from_client->source) && !is_loopback(&first->from_client->source) &&
           (kafka_is_redirected(first) || kafka_have_same_server(first, second));
}

bool
kafka_is_adjacent(const kafka_connection *first, const kafka_connection *second)
{
    return !kafka_have_same_server(first, second) &&
           (is_loopback(&first->from_broker->source) ||
            addresses_equal(&first->from_broker->source, &second->from_client->source));
}

bool
kafka_is_host_between(const kafka_connection *first, const kafka_connection *second)
{
    return kafka_is_adjacent(first, second) && !is_loopback(&first->from_broker->source) &&
           !kafka_have_same_client(first, second);
}

uint64_t
kafka_route_of(const kafka_connection *first, const kafka_connection *second)
{
    if (kafka_have_same_server(first, second) ||
        (kafka_have_same_client(first, second) && !kafka_is_adjacent(first, second)))
        return 0;

    unsigned hosts = add_address_to_hash(0, &first->from_broker->source);
    hosts = add_address_to_hash(hosts, &second->from_client->source);
    hosts = add_address_to_hash(hosts, &second->from_broker->source);

    uint32_t ports = first->from_broker->source_port << 16 | second->from_broker->source_port;
    return ((uint64_t)hosts << 32 | ports) * UINT64_C(0x9e3779b97f4a7c15);
}

static uint64_t *
slot_of(uint64_t route)
{
    return &routes[route >> (64 - ROUTE_BITS)];
}

bool
kafka_is_known_route(uint64_t route)
{
    return route != 0 && *slot_of(route) == route;
}

void
kafka_set_route(const kafka_connection *first, const kafka_connection *second, bool is_known)
{
    uint64_t route = kafka_route_of(first, second);

    if (route == 0 || kafka_is_known_route(route) == is_known)
        return;
    *slot_of(route) = is_known ? route : 0;

    /* NAT keeps the client's port. */
    if (first->from_client->source_port != second->from_client->source_port)
        kafka_broker_of(first)->is_gateway = is_known;
}

void
kafka_forget_routes(void)
{
    memset(routes, 0, sizeof routes);
}
