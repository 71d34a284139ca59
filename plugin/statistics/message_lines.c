/* message_lines.c
 * tshark -z kafka,messages: a JSON line for each message
 *
 * Two options are internal. label=TEXT adds the key `label`, which tells the lines of several filters apart. marked
 * puts the byte 0x1e before and after the records of each batch.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "message_lines.h"

#include "cluster/brokers.h"
#include "statistics.h"

#include <stdio.h>

#include <epan/to_str.h>

#include "cells.h"
#include "conversation/layout.h"
#include "lookahead.h"
#include "message/selection.h"
#include "summary/time_parts.h"
#include "types/endpoints.h"
#include "types/json_line.h"
#include "types/line.h"
#include "wireshark/output.h"

#define LABEL  ",label="
#define MARKED ",marked"
#define MARK   '\x1e' /* ASCII's record separator, which is not valid anywhere in JSON */

typedef struct {
    char *label;    /* a JSON string; NULL: none */
    bool is_marked; /* the records of each batch stand between two marks, so that a program need not parse them */
} listener;

void
kafka_add_json_time(wmem_strbuf_t *line, const nstime_t *when)
{
    GString *text = g_string_new("");

    kafka_put_time(text, when, true);
    kafka_add_json_text(line, "time", text->str);
    g_string_free(text, true);
}

void
kafka_add_time_and_frame(wmem_strbuf_t *line, const packet_info *pinfo, const kafka_message_summary *message)
{
    kafka_moment moment = message->last_segment;
    nstime_t when = moment.frame ? kafka_nstime(kafka_timestamp_of(moment)) : pinfo->abs_ts;

    kafka_add_json_time(line, &when);
    kafka_add_json_number(line, "frame", moment.frame ? moment.frame : pinfo->num);
}

void
kafka_add_broker(wmem_strbuf_t *line, const address *host, uint32_t port)
{
    char name[MAX_ADDR_STR_LEN];

    address_to_str_buf(host, name, sizeof name);
    char *label = kafka_endpoint_label(NULL, name, port);
    kafka_add_json_text(line, "broker", label);
    wmem_free(NULL, label);
}

void
kafka_add_broker_of(wmem_strbuf_t *line, const kafka_connection *connection)
{
    if (!connection->opening->target_host) {
        kafka_add_broker(line, &connection->from_broker->source, connection->from_broker->source_port);
        return;
    }

    char *target = kafka_label_broker_of(NULL, connection);
    kafka_add_json_text(line, "broker", target);
    wmem_free(NULL, target);
}

void
kafka_add_connection(wmem_strbuf_t *line, const kafka_connection *connection, const kafka_exchange *exchange)
{
    const kafka_direction *client = connection->from_client;
    char host[MAX_ADDR_STR_LEN];

    address_to_str_buf(&client->source, host, sizeof host);
    kafka_add_json_number(line, "stream", connection->stream);
    kafka_add_json_text(line, "client", host);
    kafka_add_json_number(line, "client_port", client->source_port);
    kafka_add_json_text(line, "client_id", exchange ? kafka_parties_of(exchange)->client_id : NULL);
    kafka_add_broker_of(line, connection);
}

void
kafka_add_api(wmem_strbuf_t *line, const kafka_api *api, const kafka_exchange *exchange, bool is_legacy)
{
    bool has_api = exchange && !kafka_has_raw_tokens(exchange);

    kafka_add_json_text(line, "api", api ? api->name : NULL);
    kafka_add_json_number_or_null(line, "api_key", has_api ? kafka_sent_key(exchange) : 0, has_api);
    kafka_add_json_number_or_null(line, "api_version", has_api ? exchange->api_version : 0, has_api && !is_legacy);
    if (has_api && exchange->is_probable)
        kafka_add_json_flag(line, "probable_api", true);
}

void
kafka_add_assumed_version(wmem_strbuf_t *line, const kafka_api *api, const kafka_exchange *exchange, bool is_request)
{
    if (api && kafka_is_assumed(exchange, is_request))
        kafka_add_json_number(line, "assumed_version", kafka_layout_of(api, is_request, exchange->api_version).version);
}

void
kafka_add_message_kind(wmem_strbuf_t *line, const kafka_message_summary *message)
{
    const kafka_exchange *exchange = message->exchange;

    kafka_add_json_text(line, "direction", message->is_request ? "request" : "response");
    kafka_add_api(line, message->api, exchange, message->is_legacy);
    kafka_add_assumed_version(line, message->api, exchange, message->is_request);
    if (!message->is_request)
        kafka_add_json_number_or_null(line, "request_frame", exchange ? exchange->request_frame : 0,
                                      exchange && exchange->request_frame != 0);
    if (G_UNLIKELY(kafka_overlay_apis) && message->api)
        kafka_add_json_text_if_any(line, "schema_file", kafka_schema_file_of(message));
    if (message->is_legacy)
        kafka_add_json_flag(line, "legacy", true);
    if (kafka_is_second_leg_in_hindsight(message))
        kafka_add_json_flag(line, "second_leg", true);
}

void
kafka_add_milliseconds(wmem_strbuf_t *line, const char *name, int64_t duration)
{
    GString *text = g_string_new("");

    kafka_put_milliseconds(text, MAX(duration, 0), true);
    kafka_add_json(line, name, text->str);
    g_string_free(text, true);
}

static void
add_response_time(wmem_strbuf_t *line, const packet_info *pinfo, const kafka_message_summary *message)
{
    int64_t elapsed = kafka_response_time(message->exchange, pinfo->num, &pinfo->abs_ts);

    if (elapsed == KAFKA_ABSENT)
        kafka_add_json(line, "response_ms", "null");
    else
        kafka_add_milliseconds(line, "response_ms", elapsed);
}

void
kafka_add_times(wmem_strbuf_t *line, const packet_info *pinfo, const kafka_message_summary *message)
{
    const kafka_moment *first = &message->first_segment, *last = &message->last_segment;

    if (!message->is_request)
        add_response_time(line, pinfo, message);
    if (last->ns > first->ns && !kafka_clock_steps_between(first->frame, last->frame))
        kafka_add_milliseconds(line, message->is_request ? "send_ms" : "receive_ms", last->ns - first->ns);
    if (message->has_times && message->times[KAFKA_RETRANSMIT_TIME] > 0)
        kafka_add_milliseconds(line, "retransmit_ms", message->times[KAFKA_RETRANSMIT_TIME]);
}

/* The groups that a message names, or else the one of its request. */
static void
add_groups(wmem_strbuf_t *line, wmem_allocator_t *pool, const kafka_message_summary *message)
{
    const char *of_request = message->exchange ? kafka_parties_of(message->exchange)->group_id : NULL, *last = NULL;

    for (const kafka_field *field = message->fields; field; field = field->next) {
        if (field->role != KAFKA_GROUP_ID || field->value.length <= 0)
            continue;
        const char *group = kafka_span_text(pool, kafka_span_of(message, field));
        if (!last)
            kafka_add_json(line, "groups", "[");
        if (g_strcmp0(group, last) != 0)
            kafka_add_json_text(line, NULL, last = group);
    }
    if (!last && of_request) {
        kafka_add_json(line, "groups", "[");
        kafka_add_json_text(line, NULL, last = of_request);
    }
    if (last)
        wmem_strbuf_append_c(line, ']');
}

/* Bytes and strings look the same in JSON, but the commands have to conceal the bytes of a private API. */
static void
add_byte_fields(wmem_strbuf_t *line, const kafka_message_summary *message)
{
    const kafka_message *body = message->is_request ? message->api->request : message->api->response;
    bool has_any = false;

    for (unsigned i = 0; i < body->field_count; i++) {
        if (body->fields[i].hfinfo.type != FT_BYTES)
            continue;
        if (!has_any)
            kafka_add_json(line, "byte_fields", "[");
        kafka_add_json_text(line, NULL, body->fields[i].hfinfo.name);
        has_any = true;
    }
    if (has_any)
        wmem_strbuf_append_c(line, ']');
}

void
kafka_print_members(wmem_strbuf_t *line, wmem_allocator_t *pool, const char *object, wmem_array_t *marks)
{
    size_t start = strlen("{");

    wmem_strbuf_append_c(line, ',');
    fputs(kafka_finish_json(pool, line), stdout);
    for (unsigned i = 0; marks && i < wmem_array_get_count(marks); i++) {
        start += fwrite(object + start, 1, *(size_t *)wmem_array_index(marks, i) - start, stdout);
        putchar(MARK);
    }
    fwrite(object + start, 1, strlen(object + start) - strlen("}"), stdout);
}

void
kafka_begin_message_line(const packet_info *pinfo, const kafka_message_json *message, bool is_marked)
{
    wmem_strbuf_t *line = wmem_strbuf_new(pinfo->pool, "{");

    kafka_add_time_and_frame(line, pinfo, &message->summary);
    kafka_add_connection(line, kafka_connection_of(message->summary.conversation), message->summary.exchange);
    kafka_add_message_kind(line, &message->summary);
    kafka_add_times(line, pinfo, &message->summary);
    add_groups(line, pinfo->pool, &message->summary);
    if (kafka_is_private(message->summary.api))
        add_byte_fields(line, &message->summary);
    kafka_print_members(line, pinfo->pool, message->text, is_marked ? message->record_bounds : NULL);
}

/* A listener with a label gets every message that was described. Otherwise an unselected one is at most context. */
static tap_packet_status
print_messages(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    const listener *self = data;

    for (const kafka_message_json *message = tapped; message; message = message->next) {
        bool is_selected = self->label || kafka_select_message(pinfo->pool, message);
        if (!message->text || !(is_selected || kafka_selection.names[KAFKA_AS_CONTEXT].given))
            continue;
        kafka_begin_message_line(pinfo, message, self->is_marked);
        if (self->label || !is_selected)
            fprintf(stdout, ",\"label\":%s", self->label ? self->label : "\"context\"");
        puts("}");
    }
    kafka_flush_lines();
    return TAP_PACKET_DONT_REDRAW;
}

void
kafka_start_message_lines(const char *argument, const char *rest)
{
    listener *self = wmem_new0(wmem_epan_scope(), listener);

    self->is_marked = kafka_take_prefix(&rest, MARKED);
    if (kafka_take_prefix(&rest, LABEL)) {
        wmem_strbuf_t *label = wmem_strbuf_new(wmem_epan_scope(), "");
        kafka_append_quoted(label, (const uint8_t *)rest, strcspn(rest, ","), SIZE_MAX);
        self->label = wmem_strbuf_finalize(label);
    }
    kafka_listen(argument, rest, KAFKA_JSON_TAP, self, TL_REQUIRES_NOTHING, print_messages, NULL);
}
