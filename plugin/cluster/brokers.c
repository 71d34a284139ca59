/* brokers.c
 * Brokers, their advertised addresses, and the clusters that they belong to
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "brokers.h"

#include "names.h"
#include "table.h"

static kafka_table brokers = KAFKA_TABLE_OF(kafka_broker);
static kafka_table ports = KAFKA_TABLE_OF(bool);

char *
kafka_endpoint_label(wmem_allocator_t *scope, const char *host, uint32_t port)
{
    return wmem_strdup_printf(scope, strchr(host, ':') ? "[%s]:%u" : "%s:%u", host, port);
}

kafka_broker *
kafka_broker_at(const char *host, uint16_t port)
{
    kafka_broker *broker = (kafka_broker *)kafka_table_get(&brokers, (kafka_key){ host, NULL, port });

    if (broker && !broker->host) {
        broker->host = host;
        broker->port = port;
        broker->label = kafka_endpoint_label(wmem_file_scope(), host, port);
        kafka_table_get(&ports, (kafka_key){ .number = port });
    }
    return broker;
}

kafka_broker *
kafka_advertised_broker(const kafka_broker_row *row)
{
    if (row->host.length == 0 || row->port <= 0 || row->port > UINT16_MAX)
        return NULL;
    return kafka_broker_at(kafka_keep_name(row->host), (uint16_t)row->port);
}

void
kafka_update_brokers(kafka_broker *source, const kafka_message_summary *response)
{
    source->has_responded = true;
    if (!response->brokers || response->is_malformed)
        return;

    const char *cluster = kafka_keep_name(kafka_string_in(response, KAFKA_CLUSTER_ID));
    if (cluster)
        source->cluster = cluster;
    for (const kafka_broker_row *row = response->brokers; row; row = row->next) {
        kafka_broker *broker = kafka_advertised_broker(row);
        if (!broker)
            continue;
        broker->is_advertised = true;
        if (!broker->cluster) /* what an endpoint says about itself takes precedence */
            broker->cluster = source->cluster;
    }
}

bool
kafka_is_loopback(const kafka_broker *broker)
{
    return strcmp(broker->host, "localhost") == 0 || strcmp(broker->host, "::1") == 0 ||
           g_str_has_prefix(broker->host, "127.");
}

bool
kafka_is_broker_port(uint16_t port)
{
    return kafka_table_find(&ports, (kafka_key){ .number = port }) != NULL;
}
