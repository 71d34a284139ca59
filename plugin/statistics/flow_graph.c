/* flow_graph.c
 * The Flow Graph of Kafka messages, with a lane for each client and each broker
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <epan/to_str.h>

#include "cluster/brokers.h"
#include "summary/message_summary.h"
#include "types/safe_text.h"
#include "wireshark/builtin.h"
#include "wireshark/sequence_analysis.h"

#define NAMED_LANES       (KAFKA_FLOW_LANES - 2) /* the last two are for all other clients and brokers */
#define LONGEST_CLIENT_ID 200                    /* bytes; those of Kafka Streams differ only at their end */

/* The set of the lanes' names. Wireshark tells a listener of a new graph only by its empty list of arrows. */
static wmem_map_t *
lanes_of(const kafka_flow_graph *graph)
{
    static wmem_map_t *graphs;

    if (!graphs)
        graphs = wmem_map_new_autoreset(wmem_epan_scope(), wmem_file_scope(), g_direct_hash, g_direct_equal);

    wmem_map_t *lanes = wmem_map_lookup(graphs, graph);
    if (!lanes || g_queue_is_empty(graph->arrows)) {
        lanes = wmem_map_new(wmem_file_scope(), wmem_str_hash, g_str_equal);
        wmem_map_insert(graphs, graph, lanes);
    }
    return lanes;
}

/* Wireshark draws a lane for each address, and a text is an address too. */
static void
set_lane(address *end, wmem_map_t *lanes, const char *name, const char *others)
{
    if (!wmem_map_contains(lanes, name)) {
        if (wmem_map_size(lanes) < NAMED_LANES)
            wmem_map_insert(lanes, wmem_strdup(wmem_file_scope(), name), NULL);
        else
            name = others;
    }
    free_address(end);
    alloc_address_wmem(NULL, end, AT_STRINGZ, (int)strlen(name) + 1, name);
}

static const char *
client_name(wmem_allocator_t *pool, const kafka_message_summary *message, const address *host)
{
    const kafka_exchange *exchange = message->exchange;
    const char *id =
        exchange && exchange->request_frame ? kafka_parties_of(exchange)->client_id : message->conversation->client_id;

    return wmem_strdup_printf(pool, "%s (%s)",
                              id && *id ? kafka_span_label(pool, kafka_span_from(id), LONGEST_CLIENT_ID) : "Client",
                              address_to_str(pool, host));
}

static void
set_ends(kafka_flow_arrow *arrow, wmem_map_t *lanes, wmem_allocator_t *pool, const kafka_message_summary *message)
{
    const kafka_connection *connection = kafka_connection_of(message->conversation);
    const kafka_direction *client = connection->from_client, *broker = connection->from_broker;
    const char *endpoint = kafka_endpoint_label(pool, address_to_str(pool, &broker->source), broker->source_port);
    bool is_request = message->is_request;

    set_lane(is_request ? &arrow->source : &arrow->destination, lanes, client_name(pool, message, &client->source),
             "Other clients");
    set_lane(is_request ? &arrow->destination : &arrow->source, lanes, wmem_strdup_printf(pool, "Broker %s", endpoint),
             "Other brokers");
    arrow->source_port = (uint16_t)(is_request ? client : broker)->source_port;
    arrow->destination_port = (uint16_t)(is_request ? broker : client)->source_port;
}

/* There is little room on an arrow, so its label has no version, and its head shows the direction. */
static void
set_texts(kafka_flow_arrow *arrow, packet_info *pinfo, const kafka_message_summary *message)
{
    const char *info = message->info ? message->info : col_get_text(pinfo->cinfo, COL_INFO);
    const char *concealed = info ? kafka_conceal_secrets(pinfo->pool, info) : "";
    const char *text = concealed ? concealed : info;
    const char *escaped = kafka_escape_separators(pinfo->pool, text);

    arrow->comment = g_strdup(escaped ? escaped : text);
    arrow->label =
        message->api && message->info
            ? g_strconcat(message->api->name, arrow->comment + MIN(message->title_length, strlen(arrow->comment)), NULL)
            : g_strdup(arrow->comment);
}

static tap_packet_status
add_arrow(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    kafka_flow_graph *graph = data;
    const kafka_message_summary *message = tapped;
    kafka_flow_arrow *arrow = message->conversation ? sequence_analysis_create_sai_with_addresses(pinfo, graph) : NULL;

    if (!arrow)
        return TAP_PACKET_DONT_REDRAW;
    arrow->frame = pinfo->num;
    arrow->is_displayed = true;
    arrow->line_width = 1;
    set_ends(arrow, lanes_of(graph), pinfo->pool, message);
    set_texts(arrow, pinfo, message);
    sequence_analysis_use_color_filter(pinfo, arrow);
    g_queue_push_tail(graph->arrows, arrow);
    return TAP_PACKET_REDRAW;
}

void
kafka_register_flow_graph(void)
{
    register_seq_analysis("kafka", "Kafka Flows", proto_kafka, "kafka", TL_REQUIRES_COLUMNS, add_arrow);
}
