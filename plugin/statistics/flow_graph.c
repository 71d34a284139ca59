/* flow_graph.c
 * The Flow Graph of Kafka messages, with a lane for each client and each broker
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <epan/to_str.h>

#include "cluster/brokers.h"
#include "message/places.h"
#include "summary/message_summary.h"
#include "types/endpoints.h"
#include "types/safe_text.h"
#include "wireshark/builtin.h"
#include "wireshark/internals.h"
#include "wireshark/sequence_analysis.h"

#define NAMED_LANES       (KAFKA_FLOW_LANES - 2) /* the last two are for all other clients and brokers */
#define LONGEST_CLIENT_ID 200                    /* bytes; those of Kafka Streams differ only at their end */
#define LONGEST_LABEL     36                     /* bytes; about 40 characters fit between neighboring lanes */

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

/* Appends a part of a label if there is room for all of it. */
static bool
add_if_fits(kafka_line *label, const char *part)
{
    bool fits = label->length + strlen(part) <= LONGEST_LABEL;

    if (fits)
        kafka_append(label, part);
    return fits;
}

/* The topics and partitions as in the Info column, or else the number of records. */
static void
add_contents(kafka_line *label, wmem_allocator_t *pool, const kafka_message_summary *message)
{
    kafka_line places;
    const kafka_info_scope scope = { .message = message, .pool = pool, .line = &places, .entry = KAFKA_ALL_ENTRIES };
    int64_t records = 0;

    kafka_begin_line(&places, "");
    if (kafka_append_places(&scope, KAFKA_ALL_PLACES, "") && add_if_fits(label, kafka_line_text(&places)))
        return;
    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        if (row->records && row->records->is_count_partial)
            return;
        records += row->records ? kafka_delivered_records(row->records) : 0;
    }
    if (records > 0)
        add_if_fits(label, wmem_strdup_printf(pool, " %" PRId64 " record%s", records, plurality(records, "", "s")));
}

/*
 * The API and what tells the message from its neighbors, the most important first. The group, transaction and client
 * are the same on many arrows, so only the comment has them. The arrow's head shows the direction.
 */
static const char *
write_label(kafka_line *label, wmem_allocator_t *pool, const kafka_message_summary *message)
{
    static const struct {
        kafka_role role;
        int64_t min, max;
        const char *text; /* if it ends with a space, the number follows */
    } parts[] = {
        { KAFKA_THROTTLE_TIME, 1, INT64_MAX, " throttled" },
        { KAFKA_TRANSACTION_RESULT, 0, 0, " ABORT" },
        { KAFKA_TRANSACTION_RESULT, 1, 1, " COMMIT" },
        { KAFKA_VOTE_GRANTED, 0, 0, " refused" },
        { KAFKA_VOTE_GRANTED, 1, 1, " granted" },
        { KAFKA_GENERATION_ID, 0, INT64_MAX, " generation " },
        { KAFKA_MEMBER_EPOCH, 0, INT64_MAX, " epoch " },
        { KAFKA_PRODUCER_EPOCH, 0, INT64_MAX, " epoch " },
    };

    kafka_begin_line(label, message->api->name);
    if (message->is_malformed) {
        kafka_append(label, " [malformed]");
        return kafka_line_text(label);
    }
    if (message->errors) {
        const char *name = kafka_error_name(message, message->errors->code);
        if (!name)
            kafka_append_number(label, " error ", message->errors->code);
        else if (!add_if_fits(label, wmem_strconcat(pool, " ", name, NULL)))
            kafka_begin_line(label, name); /* the request's arrow has the API */
        return kafka_line_text(label);
    }
    for (unsigned i = 0; i < array_length(parts); i++) {
        const kafka_field *field = kafka_find_field(message->fields, parts[i].role);
        while (field && (field->value.number < parts[i].min || field->value.number > parts[i].max))
            field = kafka_find_field(field->next, parts[i].role);
        if (field && g_str_has_suffix(parts[i].text, " "))
            add_if_fits(label, wmem_strdup_printf(pool, "%s%" PRId64, parts[i].text, field->value.number));
        else if (field)
            add_if_fits(label, parts[i].text);
    }
    add_contents(label, pool, message);
    return kafka_line_text(label);
}

/* A copy for Wireshark, without secrets and separators of lines. */
static char *
safe_copy(wmem_allocator_t *pool, const char *original)
{
    const char *concealed = kafka_conceal_secrets(pool, original);
    const char *text = concealed ? concealed : original;
    const char *escaped = kafka_escape_separators(pool, text);

    return g_strdup(escaped ? escaped : text);
}

static void
set_texts(kafka_flow_arrow *arrow, packet_info *pinfo, const kafka_message_summary *message)
{
    const char *info = message->info ? message->info : col_get_text(pinfo->cinfo, COL_INFO);
    kafka_line label;

    arrow->comment = safe_copy(pinfo->pool, info ? info : "");
    arrow->label =
        message->api ? safe_copy(pinfo->pool, write_label(&label, pinfo->pool, message)) : g_strdup(arrow->comment);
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
    if (KAFKA_USES_INTERNALS)
        register_seq_analysis("kafka", "Kafka Flows", proto_kafka, "kafka", TL_REQUIRES_COLUMNS, add_arrow);
}
