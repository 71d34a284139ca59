/* host_names.c
 * Host names and their addresses, from the DNS answers in the capture
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "host_names.h"

#include "names.h"

#define MAX_NAMES 256 /* of an address that are tried; a router in front of many brokers has no single one anyway */

static kafka_table addresses = KAFKA_TABLE_OF(bool, "IP addresses");
static kafka_table names = KAFKA_TABLE_OF(bool, "host names", .has_owners = true); /* by address and name */
static kafka_table resolved = KAFKA_TABLE_OF(bool, "host names");

void
kafka_add_address(const char *name, const char *ip_address)
{
    const char *kept = kafka_keep_name(kafka_span_from(name));
    const void *host = kafka_table_get(&addresses, (kafka_key){ .first = kafka_keep_text(ip_address) });

    kafka_table_add(&names, (kafka_key){ kafka_owner_of(host), kept, 0 });
    kafka_table_add(&resolved, (kafka_key){ .first = kept });
}

kafka_broker *
kafka_name_of_address(kafka_broker *endpoint)
{
    const void *host =
        endpoint->is_advertised ? NULL : kafka_table_find(&addresses, (kafka_key){ .first = endpoint->host });
    const void *name = host ? kafka_first_owned(&names, kafka_owner_of(host)) : NULL;
    kafka_broker *only = NULL;

    for (unsigned i = 0; name && i < MAX_NAMES; i++, name = kafka_next_owned(name)) {
        kafka_broker *named = kafka_find_broker(kafka_key_of(name)->second, endpoint->port);
        if (!named || !named->is_advertised)
            continue;
        if (only)
            return endpoint;
        only = named;
    }
    return only ? only : endpoint;
}

bool
kafka_is_elsewhere(const kafka_broker *advertised, const kafka_broker *endpoint)
{
    const void *host = kafka_table_find(&addresses, (kafka_key){ .first = endpoint->host });

    if (advertised->alias == endpoint ||
        (host && kafka_table_find(&names, (kafka_key){ kafka_owner_of(host), advertised->host, 0 })))
        return false;
    return advertised->alias || kafka_table_find(&resolved, (kafka_key){ .first = advertised->host });
}
