/* fallbacks.c
 * Hosts that are refused over one IP version, and seem to go on over the other one
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "harm.h"

/*
 * Nothing on the wire ties the two addresses of a host together. But a client that has both tries the other one after
 * its backoff, so most of its refusals are followed by a working connection, always from the same address.
 */
#define MAX_FALLBACK (2 * KAFKA_SECOND) /* twice the Java client's reconnect.backoff.max.ms */

/* The refused connections of a host to an endpoint. */
typedef struct refusals {
    struct refusals *next_pending;
    bool is_pending; /* no connection has followed the last one yet */
    int64_t last;
    uint64_t count, followed;
    const char *other_host; /* whose connections have followed them */
} refusals;

static kafka_table refused = KAFKA_TABLE_OF(refusals, "hosts", .lifetime = KAFKA_LASTING);   /* and endpoints */
static kafka_table pending = KAFKA_TABLE_OF(refusals *, "ports", .lifetime = KAFKA_LASTING); /* and IP versions */

kafka_key
kafka_family_key(const kafka_broker *endpoint, bool is_other)
{
    return (kafka_key){ .number = 2 * endpoint->port + (kafka_is_ipv6(endpoint->host) != is_other) };
}

void
kafka_note_refused_dial(const kafka_connection *connection)
{
    refusals *known = kafka_table_get(&refused, (kafka_key){ connection->host, connection->broker, 0 });

    known->count++;
    known->last = connection->opened.ns;
    if (known->is_pending)
        return;

    refusals **first = kafka_table_get(&pending, kafka_family_key(connection->broker, false));
    known->is_pending = true;
    known->next_pending = *first;
    *first = known;
}

void
kafka_note_served_dial(const kafka_connection *connection)
{
    refusals **link = kafka_table_find(&pending, kafka_family_key(connection->broker, true));

    while (link && *link && connection->opened.frame != 0) {
        refusals *known = *link;
        int64_t delay = connection->opened.ns - known->last;
        bool is_fallback =
            delay >= 0 && delay <= MAX_FALLBACK && (!known->other_host || known->other_host == connection->host);

        if (is_fallback) {
            known->followed++;
            known->other_host = connection->host;
        }
        known->is_pending = !is_fallback && delay <= MAX_FALLBACK;
        if (known->is_pending)
            link = &known->next_pending;
        else
            *link = known->next_pending;
    }
}

const char *
kafka_probable_other_address(const char *host, const kafka_broker *endpoint)
{
    const refusals *known = kafka_table_find(&refused, (kafka_key){ host, endpoint, 0 });

    return known && known->followed > known->count / 2 ? known->other_host : NULL;
}
