/* host_names.c
 * Host names and their addresses, from the DNS answers in the capture
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "host_names.h"

#include "cluster/names.h"

/* Only this many names of an address are tried. An address with more is a router, and not a single broker. */
#define MAX_NAMES 256

#define SAME_LOOKUP (500 * KAFKA_MILLISECOND) /* a resolver tries its search domains one after another */

/* FNV-1a */
#define HASH_BASIS UINT64_C(14695981039346656037)
#define HASH_PRIME UINT64_C(1099511628211)

/* The DNS answers that give an address for a name. */
typedef struct {
    const char *ip_address;
    kafka_moment first, last;
} binding;

static kafka_table addresses = KAFKA_TABLE_OF(bool, "IP addresses");
static kafka_table names = KAFKA_TABLE_OF(binding, "host names", .has_owners = true); /* by address and name */
static kafka_table newest = KAFKA_TABLE_OF(binding, "host names");                    /* by name and IP version */

/*
 * The host names whose lookups are followed. The key is the hash of the name in lower case, so an answer can be looked
 * up without storing its name.
 */
static kafka_table watched = KAFKA_TABLE_OF(kafka_lookups, "host names", .lifetime = KAFKA_LASTING);

static kafka_key
newest_key(const char *name, const char *ip_address)
{
    return (kafka_key){ name, NULL, kafka_is_ipv6(ip_address) };
}

/* `name` is from kafka_keep_text(). */
static void
add_address(const char *name, const char *ip_address)
{
    const char *kept = kafka_keep_text(ip_address);
    const void *host = kafka_table_get(&addresses, (kafka_key){ .first = kept });
    binding *known = kafka_table_get(&names, (kafka_key){ kafka_owner_of(host), name, 0 });

    if (!known->ip_address)
        *known = (binding){ .ip_address = kept, .first = kafka_now };
    known->last = kafka_now;
    *(binding *)kafka_table_get(&newest, newest_key(name, ip_address)) = *known;
}

static uint64_t
extend_hash(uint64_t hash, char letter)
{
    return (hash ^ (uint8_t)g_ascii_tolower(letter)) * HASH_PRIME;
}

const kafka_lookups *
kafka_lookups_of(const kafka_broker *endpoint)
{
    uint64_t hash = HASH_BASIS;

    for (const char *at = endpoint->host; *at && strcmp(at, ".") != 0; at++)
        hash = extend_hash(hash, *at);

    kafka_lookups *lookups = kafka_table_get(&watched, (kafka_key){ .number = (int64_t)hash });
    lookups->endpoint = endpoint;
    return lookups;
}

static void
add_success(kafka_lookups *lookups)
{
    if (lookups->current.lookups > lookups->longest.lookups)
        lookups->longest = lookups->current;
    lookups->current = (kafka_dns_failures){ 0 };
    lookups->has_resolved = true;
}

static void
add_failure(kafka_lookups *lookups, uint8_t code, bool is_exact)
{
    kafka_dns_failures *failures = &lookups->current;

    if (failures->lookups > 0 && lookups->endpoint->last_dialed > failures->last.frame) /* the answer is missing */
        add_success(lookups);
    if (failures->lookups == 0)
        failures->first = kafka_now;
    failures->lookups += failures->lookups == 0 || kafka_now.ns - failures->last.ns >= SAME_LOOKUP;
    failures->last = kafka_now;
    failures->code = code;
    failures->is_exact |= is_exact;
}

/*
 * A resolver may append a search domain to a name. So an answer for a.b.c counts for the watched names a, a.b and
 * a.b.c. Only a query for an A record can count as failed, because most names have no AAAA record.
 */
void
kafka_add_dns_answer(const kafka_dns_answer *answer)
{
    const char *name = answer->count > 0 ? kafka_keep_text(answer->name) : NULL;
    uint64_t hash = HASH_BASIS;

    for (unsigned i = 0; i < answer->count; i++)
        add_address(name, answer->addresses[i]);
    if (kafka_table_size(&watched) == 0 || (answer->count == 0 && answer->type != KAFKA_DNS_A))
        return;
    for (const char *at = answer->name; *at; at++) {
        hash = extend_hash(hash, *at);

        kafka_lookups *lookups =
            at[1] == '.' || !at[1] ? kafka_table_find(&watched, (kafka_key){ .number = (int64_t)hash }) : NULL;
        if (lookups && answer->count > 0)
            add_success(lookups);
        else if (lookups)
            add_failure(lookups, answer->code, !at[1]);
    }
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

/* Addresses that take turns in the answers have not replaced each other. */
kafka_move
kafka_move_from(const kafka_broker *endpoint)
{
    const kafka_broker *name = endpoint->alias;
    const void *host = name ? kafka_table_find(&addresses, (kafka_key){ .first = endpoint->host }) : NULL;
    const binding *old = host ? kafka_table_find(&names, (kafka_key){ kafka_owner_of(host), name->host, 0 }) : NULL;
    const binding *current = old ? kafka_table_find(&newest, newest_key(name->host, endpoint->host)) : NULL;
    const kafka_broker *successor = current && current->first.frame > old->last.frame
                                        ? kafka_find_broker(current->ip_address, endpoint->port)
                                        : NULL;

    if (!successor || !successor->has_responded || successor->last_active < endpoint->last_active)
        return (kafka_move){ 0 };
    return (kafka_move){ name, successor, current->first };
}

bool
kafka_is_elsewhere(const kafka_broker *advertised, const kafka_broker *endpoint)
{
    const void *host = kafka_table_find(&addresses, (kafka_key){ .first = endpoint->host });

    if (advertised->alias == endpoint ||
        (host && kafka_table_find(&names, (kafka_key){ kafka_owner_of(host), advertised->host, 0 })))
        return false;
    return advertised->alias || kafka_table_find(&newest, (kafka_key){ advertised->host, NULL, false }) ||
           kafka_table_find(&newest, (kafka_key){ advertised->host, NULL, true });
}
