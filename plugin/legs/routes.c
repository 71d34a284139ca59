/* routes.c
 * How the endpoints of two connections are related, and which routes are known to lead through a gateway
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "routes.h"

#include "cluster/batch_index.h"
#include "cluster/brokers.h"

static constexpr unsigned ROUTE_BITS = 12;

static bool has_routes;                  /* Clearing the table would otherwise touch all its pages at each end. */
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
kafka_addresses_between(const kafka_connection *first, const kafka_connection *second)
{
    if (kafka_have_same_server(first, second) ||
        (kafka_have_same_client(first, second) && !kafka_is_adjacent(first, second)))
        return 0;

    uint64_t front = add_address_to_hash(0, &first->from_broker->source);
    return kafka_mix(kafka_mix(0, front + 1), add_address_to_hash(0, &second->from_client->source));
}

uint64_t
kafka_route_of(const kafka_connection *first, const kafka_connection *second)
{
    uint64_t between = kafka_addresses_between(first, second);

    if (between == 0)
        return 0;

    uint64_t ports = first->from_broker->source_port << 16 | second->from_broker->source_port;
    return kafka_mix(between, ports << 32 | add_address_to_hash(0, &second->from_broker->source));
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
    has_routes = true;
    *slot_of(route) = is_known ? route : 0;
    if (!kafka_have_same_client(first, second)) {
        uint64_t between = kafka_addresses_between(first, second);
        *slot_of(between) = is_known ? between : 0;
    }

    /* NAT keeps the client's port. */
    if (first->from_client->source_port != second->from_client->source_port)
        kafka_broker_of(first)->is_gateway = is_known;
}

void
kafka_forget_routes(void)
{
    if (has_routes)
        memset(routes, 0, sizeof routes);
    has_routes = false;
}
