/* subjects.c
 * Whom findings and episodes are about, and which of them belong together
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "subjects.h"

/* A name whose address is unknown may stand for any address with its port. */
static bool
may_be_same(const kafka_broker *a, const kafka_broker *b)
{
    if (a == b || a->alias == b || b->alias == a || (a->node && a->node == b->node))
        return true;
    return a->port == b->port && !a->alias && !b->alias && a->is_advertised != b->is_advertised &&
           !g_hostname_is_ip_address(a->is_advertised ? a->host : b->host);
}

bool
kafka_subjects_match(const kafka_subject *a, const kafka_subject *b)
{
    bool by_host = a->client && b->client && (!a->client->id || !b->client->id);
    const void *pairs[][2] = {
        { by_host ? (const void *)a->client->host : a->client, by_host ? (const void *)b->client->host : b->client },
        { a->topic, b->topic },
        { a->group, b->group },
    };
    bool is_shared = a->broker && b->broker;

    for (unsigned i = 0; i < array_length(pairs); i++) {
        if (pairs[i][0] && pairs[i][1] && pairs[i][0] != pairs[i][1])
            return false;
        is_shared |= pairs[i][0] && pairs[i][1];
    }
    return is_shared && (!a->broker || !b->broker || may_be_same(a->broker, b->broker));
}
