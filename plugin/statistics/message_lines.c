/* message_lines.c
 * tshark -z kafka,messages: a JSON line for each message
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "message_lines.h"
#include "statistics.h"

#include <stdio.h>

#include <epan/packet.h>
#include <epan/stat_tap_ui.h>
#include <epan/tap.h>
#include <epan/to_str.h>

#include "cells.h"
#include "message/message_json.h"
#include "records/item_json.h"
#include "types/json_writer.h"
#include "types/safe_text.h"

#define NAME "kafka,messages"

/* `before` is the name of a member, with its punctuation. */
static void
add_number(wmem_strbuf_t *line, const char *before, int64_t number, bool is_known)
{
    wmem_strbuf_append(line, before);
    if (is_known)
        kafka_append_json_number(line, number);
    else
        wmem_strbuf_append(line, "null");
}

static void
add_string(wmem_strbuf_t *line, const char *before, const char *text)
{
    wmem_strbuf_append(line, before);
    if (text)
        kafka_append_json_string(line, text);
    else
        wmem_strbuf_append(line, "null");
}

static void
add_place(wmem_strbuf_t *line, const packet_info *pinfo, const kafka_message_summary *message)
{
    const kafka_connection *connection = kafka_connection_of(message->conversation);
    const kafka_direction *client = connection->from_client, *broker = connection->from_broker;
    kafka_moment moment = message->last_segment;
    nstime_t when = moment.frame ? kafka_nstime(moment.ns) : pinfo->abs_ts;
    GString *text = g_string_new("");

    kafka_put_time(text, &when, true);
    add_string(line, "{\"time\":", text->str);
    add_number(line, ",\"frame\":", moment.frame ? moment.frame : pinfo->num, true);
    add_number(line, ",\"stream\":", connection->stream, true);
    add_string(line, ",\"client\":", address_to_str(pinfo->pool, &client->source));
    add_number(line, ",\"client_port\":", client->source_port, true);
    add_string(line, ",\"client_id\":", message->exchange ? kafka_parties_of(message->exchange)->client_id : NULL);
    g_string_printf(text, broker->source.type == AT_IPv6 ? "[%s]:%u" : "%s:%u",
                    address_to_str(pinfo->pool, &broker->source), broker->source_port);
    add_string(line, ",\"broker\":", text->str);
    g_string_free(text, true);
}

void
kafka_add_message_kind(wmem_strbuf_t *line, const kafka_message_summary *message)
{
    const kafka_exchange *exchange = message->exchange;
    bool has_api = exchange && !(exchange->sasl && exchange->sasl->raw);

    add_string(line, ",\"direction\":", message->is_request ? "request" : "response");
    add_string(line, ",\"api\":", message->api ? message->api->name : NULL);
    add_number(line, ",\"api_key\":", has_api ? exchange->api_key : 0, has_api);
    add_number(line, ",\"api_version\":", has_api ? exchange->api_version : 0, has_api && !message->is_legacy);
    if (!message->is_request)
        add_number(line, ",\"request_frame\":", exchange ? exchange->request_frame : 0,
                   exchange && exchange->request_frame != 0);
    if (message->is_legacy)
        wmem_strbuf_append(line, ",\"legacy\":true");
    if (message->is_second_leg)
        wmem_strbuf_append(line, ",\"second_leg\":true");
}

static tap_packet_status
print_messages(void *data _U_, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    for (const kafka_message_json *message = tapped; message; message = message->next) {
        wmem_strbuf_t *line = wmem_strbuf_new(pinfo->pool, "");
        add_place(line, pinfo, &message->summary);
        kafka_add_message_kind(line, &message->summary);
        wmem_strbuf_append_c(line, ',');

        const char *escaped = kafka_escape_separators(pinfo->pool, wmem_strbuf_get_str(line));
        fputs(escaped ? escaped : wmem_strbuf_get_str(line), stdout);
        puts(message->text + strlen("{"));
    }
    fflush(stdout); /* tshark -l does not flush with -q */
    return TAP_PACKET_DONT_REDRAW;
}

static kafka_statistic_result
start(const char *argument, void *data _U_)
{
    const char *filter = strchr(argument + strlen(NAME), ',');
    GString *error = register_tap_listener(KAFKA_JSON_TAP, NULL, filter ? filter + 1 : NULL, TL_REQUIRES_NOTHING, NULL,
                                           print_messages, NULL, NULL);

    if (error)
        kafka_refuse_statistic(argument, error->str);
    return KAFKA_STATISTIC_BEGINS; /* NOLINT(readability-redundant-control-flow): a value from 4.6 on */
}

void
kafka_register_message_lines(void)
{
    static stat_tap_ui messages = { REGISTER_STAT_GROUP_GENERIC, NULL, NAME, start, 0, NULL };

    register_stat_tap_ui(&messages, NULL);
}
