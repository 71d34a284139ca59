/* byte_lines.c
 * tshark -z kafka,bytes: the reassembled and decrypted bytes of each message, as JSON lines
 *
 * The internal statistic kafka,bytes is for the pytest fixture, which keeps one tshark running, and passes it a
 * recording piece by piece. A frame without TCP ends each piece. The answer to that frame is a line of the type "end",
 * after which the output is flushed.
 * Each connection has a client address of its own, by which the lines identify it.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <stdio.h>

#include <epan/to_str.h>

#include "conversation/apis.h"
#include "conversation/connection_table.h"
#include "conversation/tls_coverage.h"
#include "conversation/topic_ids.h"
#include "message/tap.h"
#include "types/json_line.h"
#include "types/labels.h"

static wmem_strbuf_t *
begin_line(const char *type, const kafka_connection *connection)
{
    wmem_strbuf_t *line = kafka_new_typed_line(type);
    char client[MAX_ADDR_STR_LEN];

    address_to_str_buf(&connection->from_client->source, client, sizeof client);
    kafka_add_json_text(line, "client", client);
    return line;
}

/* Adds an object with the known names of the message's topic IDs. */
static void
add_topic_names(wmem_strbuf_t *line, const kafka_message_summary *message)
{
    kafka_add_json(line, "topics", "{");
    for (const kafka_topic_row *topic = message->topics; topic; topic = topic->next) {
        if (!topic->id || !kafka_is_topic_id(topic->id))
            continue;

        char id[KAFKA_UUID_TEXT];
        kafka_format_uuid(id, topic->id);
        kafka_add_json_text_if_any(line, id, kafka_stated_topic_name(topic->id));
    }
    wmem_strbuf_append_c(line, '}');
}

/* Raw SASL tokens and responses without a request get no line, because they cannot be decoded by themselves. */
static void
print_message(const kafka_message_summary *message, kafka_info *info _U_, const kafka_reader *r, const char *title _U_)
{
    const kafka_exchange *exchange = message->exchange;

    if (message->is_oversized)
        kafka_print_json_line(begin_line("unreadable", kafka_connection_of(message->conversation)));
    if (!message->conversation || !exchange || exchange->request_frame == 0 || kafka_has_raw_tokens(exchange))
        return;
    if (!message->is_request && exchange->no_response) /* The client does not wait for it, so it may miss its block. */
        return;

    const kafka_connection *connection = kafka_connection_of(message->conversation);
    unsigned length = tvb_captured_length(r->tvb);
    if (message->incomplete || length != KAFKA_SIZE_LENGTH + (uint32_t)message->size) {
        kafka_print_json_line(begin_line("unreadable", connection));
        return;
    }

    wmem_strbuf_t *line = begin_line(message->is_request ? "request" : "response", connection);
    kafka_add_json_number(line, "number", exchange->number);
    kafka_add_json_number(line, "seconds", r->pinfo->abs_ts.secs);
    kafka_add_json_number(line, "nanoseconds", r->pinfo->abs_ts.nsecs);
    kafka_add_json_text(line, "api", message->api ? message->api->name : NULL);
    kafka_add_json_text(line, "client_id", kafka_parties_of(exchange)->client_id);
    add_topic_names(line, message);
    kafka_append_base64(kafka_add_json_name(line, "bytes"), tvb_get_ptr(r->tvb, 0, (int)length), length);
    kafka_print_json_line(line);
}

/* Prints a line if bytes of the connection were not decrypted, or if it is in the middle of a request. */
static void
print_state(const kafka_connection *connection)
{
    const kafka_direction *client = connection->from_client;
    bool is_unfinished = client->inner ? client->is_inner_unfinished : client->held_since != 0;

    if (kafka_encrypted_bytes(client).bytes > 0 || kafka_encrypted_bytes(client->peer).bytes > 0)
        kafka_print_json_line(begin_line("unreadable", connection));
    else if (is_unfinished)
        kafka_print_json_line(begin_line("unfinished", connection));
}

static tap_packet_status
end_piece(void *data _U_, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped _U_, tap_flags_t flags _U_)
{
    if (pinfo->ptype == PT_TCP)
        return TAP_PACKET_DONT_REDRAW;

    GPtrArray *connections = kafka_list_connections();
    for (unsigned i = 0; i < connections->len; i++)
        print_state(connections->pdata[i]);
    g_ptr_array_unref(connections);
    kafka_print_json_line(kafka_new_typed_line("end"));
    fflush(stdout);
    return TAP_PACKET_DONT_REDRAW;
}

void
kafka_start_byte_lines(const char *argument, const char *rest)
{
    if (kafka_list_message)
        kafka_refuse_statistic(argument, "it can be given only once, and not with kafka,list");
    kafka_list_message = print_message;
    kafka_listen(argument, rest, "frame", (void *)&kafka_list_message, TL_REQUIRES_NOTHING, end_piece, NULL);
}
