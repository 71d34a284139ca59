/* unknown_listeners.c
 * Reports the endpoints that may belong to a selected broker, although the capture does not show it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "unknown_listeners.h"

#include "types/json_line.h"
#include "wireshark/needs.h"

static void
print_listener(const kafka_broker *broker)
{
    wmem_strbuf_t *line = kafka_new_typed_line("unknown_listener");

    kafka_add_json_text(line, "broker", broker->label);
    kafka_print_json_line(line);
}

void
kafka_print_unknown_listeners(const char *selector, bool (*is_selected)(const kafka_broker *))
{
    bool is_node_id = selector[strspn(selector, G_CSET_DIGITS)] == '\0';
    bool has_address_or_port = g_hostname_is_ip_address(selector) || strchr(selector, ':');

    if (has_address_or_port || !kafka_statistic_needs(KAFKA_NEEDS_FACTS))
        return;

    GHashTable *selected_hosts = g_hash_table_new(NULL, NULL);
    GHashTable *hosts_of_nodes = g_hash_table_new(NULL, NULL);
    for (const kafka_broker *broker = kafka_first_broker(); broker; broker = kafka_table_next(broker)) {
        if (is_selected(broker))
            g_hash_table_add(selected_hosts, (void *)broker->host);
        if (broker->node)
            g_hash_table_add(hosts_of_nodes, (void *)broker->host);
    }
    for (const kafka_broker *broker = kafka_first_broker(); broker; broker = kafka_table_next(broker)) {
        if (!broker->has_responded || broker->node || is_selected(broker))
            continue;
        bool may_be_any_node = !g_hash_table_contains(hosts_of_nodes, broker->host);
        if (g_hash_table_contains(selected_hosts, broker->host) || (is_node_id && may_be_any_node))
            print_listener(broker);
    }
    g_hash_table_unref(selected_hosts);
    g_hash_table_unref(hosts_of_nodes);
}
