/* follow_stream.c
 * Follow Kafka Stream: the messages of a connection as indented JSON
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <epan/follow.h>
#include <epan/to_str.h>

#include "follow_stream.h"
#include "message_lines.h"
#include "types/json_line.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"

#define INDENT  2  /* spaces for a level */
#define DEEPEST 32 /* levels; what is nested deeper stays on one line */

static register_follow_t *tcp; /* Follow TCP Stream */

static void
begin_line(GString *text, unsigned depth)
{
    g_string_append_c(text, '\n');
    for (unsigned i = 0; i < INDENT * depth; i++)
        g_string_append_c(text, ' ');
}

/* Returns the closing quote. */
static const char *
append_string(GString *text, const char *quote)
{
    const char *end = quote + 1;

    while (*end && *end != '"')
        end += *end == '\\' && end[1] ? 2 : 1;
    end -= !*end;
    g_string_append_len(text, quote, end + 1 - quote);
    return end;
}

/* Empty objects, and arrays of numbers or strings, stay on one line. */
static bool
needs_lines(const char *bracket)
{
    return bracket[0] == '{' ? bracket[1] != '}' : bracket[1] == '{' || bracket[1] == '[';
}

static GString *
indent(const char *json)
{
    GString *text = g_string_new("");
    unsigned depth = 0, inline_depth = 0; /* open brackets with and without lines of their own */

    for (const char *at = json; *at; at++) {
        if (*at == '"') {
            at = append_string(text, at);
            continue;
        }
        if (*at == '}' || *at == ']') {
            if (inline_depth > 0)
                inline_depth--;
            else if (depth > 0)
                begin_line(text, --depth);
        }
        g_string_append_c(text, *at);
        if (*at == '{' || *at == '[') {
            if (inline_depth == 0 && depth < DEEPEST && needs_lines(at))
                begin_line(text, ++depth);
            else
                inline_depth++;
        } else if (*at == ',' && inline_depth == 0) {
            begin_line(text, depth);
        } else if (*at == ',' || *at == ':') {
            g_string_append_c(text, ' ');
        }
    }
    return g_string_append_c(text, '\n');
}

GString *
kafka_followed_text(packet_info *pinfo, const kafka_message_json *message)
{
    const kafka_message_summary *summary = &message->summary;
    wmem_strbuf_t *json = wmem_strbuf_new(pinfo->pool, "{");

    kafka_add_json_number(json, "frame", summary->last_segment.frame ? summary->last_segment.frame : pinfo->num);
    kafka_add_message_kind(json, summary);
    wmem_strbuf_append_c(json, ',');
    wmem_strbuf_append(json, message->text + strlen("{"));
    return indent(wmem_strbuf_get_str(json));
}

static void
add_message(follow_info_t *follow, packet_info *pinfo, const kafka_message_json *message)
{
    follow_record_t *record = g_new0(follow_record_t, 1);
    GString *text = kafka_followed_text(pinfo, message);
    size_t length = text->len;

    record->data = g_byte_array_new_take((uint8_t *)g_string_free(text, false), length);
    record->is_server = !message->summary.is_request;
    record->packet_num = pinfo->num;
    record->abs_ts = pinfo->abs_ts;
    follow->bytes_written[record->is_server] += record->data->len;
    follow->payload = g_list_prepend(follow->payload, record);
}

static tap_packet_status
add_messages(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    follow_info_t *follow = data;
    const kafka_message_json *message = tapped;

    if (follow->client_port == 0) {
        const kafka_connection *connection = kafka_connection_of(message->summary.conversation);
        follow->client_port = connection->from_client->source_port;
        follow->server_port = connection->from_broker->source_port;
        copy_address(&follow->client_ip, &connection->from_client->source);
        copy_address(&follow->server_ip, &connection->from_broker->source);
    }
    for (; message; message = message->next)
        if (message->text) /* -z kafka,only may have ruled it out */
            add_message(follow, pinfo, message);
    return TAP_PACKET_DONT_REDRAW;
}

static char *
filter_of_pdus(const address *source, const address *destination, int source_port, int destination_port)
{
    const char *ip = source->type == AT_IPv6 ? "ipv6" : "ip";
    char from[WS_INET6_ADDRSTRLEN], to[WS_INET6_ADDRSTRLEN];

    address_to_str_buf(source, from, sizeof from);
    address_to_str_buf(destination, to, sizeof to);
    return g_strdup_printf(
        "%s.src eq %s and exported_pdu.src_port eq %d and %s.dst eq %s and exported_pdu.dst_port eq %d", ip, from,
        source_port, ip, to, destination_port);
}

/* Selects a connection in TCP, or in a file of Export PDUs, which has no TCP fields. */
static char *
filter_by_endpoints(address *one, address *other, int port_of_one, int port_of_other)
{
    char *in_tcp = get_follow_address_func(tcp)(one, other, port_of_one, port_of_other);
    char *forward = filter_of_pdus(one, other, port_of_one, port_of_other);
    char *reverse = filter_of_pdus(other, one, port_of_other, port_of_one);
    char *filter = g_strdup_printf("(%s) or (%s) or (%s)", in_tcp, forward, reverse);

    g_free(in_tcp);
    g_free(forward);
    g_free(reverse);
    return filter;
}

static char *
filter_by_packet(epan_dissect_t *edt, packet_info *pinfo, unsigned *stream, unsigned *substream)
{
    if (proto_is_frame_protocol(pinfo->layers, "tcp"))
        return get_follow_conv_func(tcp)(edt, pinfo, stream, substream);
    if (pinfo->src.type != AT_IPv4 && pinfo->src.type != AT_IPv6)
        return NULL;
    *stream = kafka_tcp_conversation_of(pinfo).stream;
    return filter_by_endpoints(&pinfo->src, &pinfo->dst, (int)pinfo->srcport, (int)pinfo->destport);
}

void
kafka_register_follow_stream(void)
{
    tcp = get_follow_by_name("TCP");
    register_follow_stream(proto_kafka, KAFKA_JSON_TAP, filter_by_packet, get_follow_index_func(tcp),
                           filter_by_endpoints, get_follow_port_to_display(tcp),
                           KAFKA_FOLLOW_CALLBACKS(add_messages, tcp));
}
