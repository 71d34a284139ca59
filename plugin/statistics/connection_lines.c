/* connection_lines.c
 * tshark -z kafka,connections: a JSON line for each DNS message, and for the beginning and end of each TCP connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <epan/dissectors/packet-tcp.h>
#include <epan/to_str.h>

#include "conversation/api_versions.h"
#include "conversation/connection_table.h"
#include "message/time_range.h"
#include "message_lines.h"
#include "opening/opening.h"
#include "wireshark/dns_answers.h"
#include "wireshark/listeners.h"
#include "wireshark/output.h"
#include "wireshark/passes.h"

/* All of TCP is covered, because a connection that is refused or never answered does not show its protocol. */

typedef enum {
    UNSEEN,
    CONNECTING,
    OPEN,
    CLOSED
} phase;

typedef struct {
    uint8_t phase;
    uint8_t client;      /* by kafka_direction_index(), unless the phase is UNSEEN */
    bool has_payload[2]; /* from the server, and from the client */
    bool is_hello_printed;
} tcp_stream;

/* A packet, and who its two ends are. */
typedef struct {
    packet_info *pinfo;
    const kafka_connection *connection; /* NULL: it is not followed as one of Kafka's */
    bool is_from_client;
    uint32_t stream;
} packet;

static GArray *streams; /* tcp_stream, by tcp.stream */

static wmem_strbuf_t *
begin_line(const char *event, int64_t timestamp, kafka_moment moment)
{
    wmem_strbuf_t *line = kafka_new_json_line();
    nstime_t when = kafka_nstime(timestamp);

    kafka_add_json_text(line, "event", event);
    kafka_add_json_time(line, &when);
    kafka_add_json_number(line, "frame", moment.frame);
    kafka_add_json_number(line, "ms", (moment.ns - kafka_clock_start) / KAFKA_MILLISECOND);
    return line;
}

static wmem_strbuf_t *
begin_packet_line(const char *event, const packet_info *pinfo)
{
    return begin_line(event, kafka_nanoseconds(&pinfo->abs_ts), kafka_moment_of(kafka_arrival_of(pinfo)));
}

static void
print_event(const packet_info *pinfo, wmem_strbuf_t *line)
{
    if (kafka_is_in_time_range(kafka_nanoseconds(&pinfo->abs_ts)))
        kafka_print_json_line(line);
    else
        wmem_strbuf_destroy(line);
}

/* The connection has the broker's own address, even if the packet goes to a sidecar. */
static wmem_strbuf_t *
begin_tcp_line(const char *event, const packet *p)
{
    const packet_info *pinfo = p->pinfo;
    wmem_strbuf_t *line = begin_packet_line(event, pinfo);

    kafka_add_json_number(line, "stream", p->stream);
    kafka_add_json_text(line, "client", address_to_str(pinfo->pool, p->is_from_client ? &pinfo->src : &pinfo->dst));
    kafka_add_json_number(line, "client_port", p->is_from_client ? pinfo->srcport : pinfo->destport);
    if (p->connection) {
        kafka_add_json_text_if_any(line, "client_id", p->connection->conversation.client_id);
        kafka_add_broker(line, &p->connection->from_broker->source, p->connection->from_broker->source_port);
    } else {
        kafka_add_broker(line, p->is_from_client ? &pinfo->dst : &pinfo->src,
                         p->is_from_client ? pinfo->destport : pinfo->srcport);
    }
    return line;
}

static void
print_close(const packet *p, bool is_reset)
{
    const kafka_connection *connection = p->connection;
    wmem_strbuf_t *line = begin_tcp_line("close", p);
    bool is_by_client = connection && connection->closed_by ? connection->closed_by == KAFKA_CLIENT : p->is_from_client;
    /* A FIN follows the broker's alert, but a RST of the client must not be ascribed to the broker. */
    bool answers_alert = !is_by_client && is_reset && p->is_from_client;

    kafka_add_json_text(line, "by", is_by_client || answers_alert ? "client" : "broker");
    kafka_add_json_text(line, "flag", is_reset ? "RST" : "FIN");
    if (answers_alert)
        kafka_add_json_flag(line, "after_alert", true);
    if (connection && connection->is_second_leg)
        kafka_add_json_flag(line, "second_leg", true);
    print_event(p->pinfo, line);
}

/* TCP also repeats a segment before its timeout, to probe for a loss (RFC 8985, 7). Only its timestamp shows that. */
static void
print_if_retransmitted(const packet *p, const kafka_path *path)
{
    bool is_probe = path->latest == KAFKA_COPIED_SEGMENT && path->has_ticked;

    if (!is_probe && path->latest != KAFKA_TIMED_OUT_SEGMENT && path->latest != KAFKA_REQUESTED_SEGMENT)
        return;

    wmem_strbuf_t *line = begin_tcp_line("retransmit", p);
    kafka_add_json_text(line, "by", p->is_from_client ? "client" : "broker");
    if (is_probe)
        kafka_add_json_flag(line, "probe", true);
    print_event(p->pinfo, line);
}

/* A TLS handshake that gets no reply shows only in its ClientHello. */
static void
print_if_client_hello(const packet *p, tcp_stream *stream)
{
    const kafka_opening *opening = kafka_find_opening(p->pinfo);

    if (!opening || opening->hello_frame != p->pinfo->num)
        return;
    stream->is_hello_printed = true;
    print_event(p->pinfo, begin_tcp_line("client_hello", p));
}

/* If the connection is left to another protocol, Kafka's dissector does not get the client's first request. */
static void
print_greeting(const packet *p, const kafka_tcp_segment *segment)
{
    uint32_t length = p->connection && p->connection->is_dissected ? 0 : kafka_greeting_id_length(segment);

    if (length > 0) {
        wmem_strbuf_t *line = begin_tcp_line("api_versions", p);
        kafka_append_quoted(kafka_add_json_name(line, "client_id"), segment->payload + KAFKA_CLIENT_ID_AT, length,
                            SIZE_MAX);
        print_event(p->pinfo, line);
    }
}

/* Names a protocol that the server's first bytes show, and that is commonly found in the place of Kafka's. */
static void
print_reply(const packet *p, const kafka_tcp_segment *segment)
{
    static const char *const protocols[][2] = {
        { "HTTP/", "HTTP" }, { "SSH-", "SSH" }, { "\x15\x03", "TLS alert" }, { "\x16\x03", "TLS" }
    };

    for (unsigned i = 0; i < array_length(protocols); i++) {
        size_t length = strlen(protocols[i][0]);
        if (segment->captured >= length && memcmp(segment->payload, protocols[i][0], length) == 0) {
            wmem_strbuf_t *line = begin_tcp_line("reply", p);
            kafka_add_json_text(line, "protocol", protocols[i][1]);
            print_event(p->pinfo, line);
        }
    }
}

/* Returns false if the segment has only a preamble. */
static bool
print_first_payload(const packet *p)
{
    kafka_tcp_segment segment;

    if (!kafka_find_tcp_segment(p->pinfo, &segment))
        return true;

    const kafka_tcp_segment payload = kafka_without_preamble(kafka_find_opening(p->pinfo), p->pinfo, &segment);
    if (payload.length == 0)
        return false;
    if (p->is_from_client)
        print_greeting(p, &payload);
    else
        print_reply(p, &payload);
    return true;
}

static tap_packet_status
add_segment(void *data _U_, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    const tcp_info_t *tcp = tapped;
    const kafka_direction *direction = pinfo->flags.in_error_pkt ? NULL : kafka_find_direction(pinfo);
    packet p = { pinfo, direction ? direction->connection : NULL, false, tcp->th_stream };
    bool is_syn = (tcp->th_flags & (TH_SYN | TH_ACK)) == TH_SYN, is_reset = tcp->th_flags & TH_RST;
    bool has_payload = tcp->th_have_seglen && tcp->th_seglen > 0;

    if (direction)
        p.stream = p.connection->stream;
    if (p.stream >= streams->len)
        g_array_set_size(streams, p.stream + 1);

    tcp_stream *stream = &g_array_index(streams, tcp_stream, p.stream);
    bool begins = is_syn && (stream->phase == UNSEEN || stream->phase == CLOSED);
    if (begins)
        *stream = (tcp_stream){ CONNECTING, (uint8_t)kafka_direction_index(pinfo), { false, false }, false };
    if (!direction && (stream->phase == CLOSED || stream->phase == UNSEEN))
        return TAP_PACKET_DONT_REDRAW;
    p.is_from_client = direction ? kafka_is_from_client(direction) : kafka_direction_index(pinfo) == stream->client;
    if (begins)
        print_event(pinfo, begin_tcp_line("connect", &p));
    /*
     * A server that still knows the ports answers a SYN with a bare ACK, and the client resets that. The reset ends the
     * attempt, because newer releases of Wireshark give the next SYN another stream.
     */
    if (stream->phase == CONNECTING && !(p.is_from_client && is_reset)) {
        bool is_answer = p.is_from_client ? !is_syn : has_payload || tcp->th_flags & (TH_SYN | TH_FIN | TH_RST);
        if (!is_answer) {
            kafka_flush_lines();
            return TAP_PACKET_DONT_REDRAW;
        }
        stream->phase = is_reset ? CLOSED : OPEN;
        print_event(pinfo, begin_tcp_line(is_reset ? "refuse" : "accept", &p));
    }
    if (direction && has_payload && kafka_is_only_pass)
        print_if_retransmitted(&p, &direction->path);
    if (stream->phase == OPEN && has_payload && !stream->has_payload[p.is_from_client])
        stream->has_payload[p.is_from_client] = print_first_payload(&p);
    if (stream->phase == OPEN && has_payload && p.is_from_client && !stream->is_hello_printed)
        print_if_client_hello(&p, stream);
    if (stream->phase != CLOSED && tcp->th_flags & (TH_FIN | TH_RST)) {
        stream->phase = CLOSED;
        print_close(&p, is_reset);
    }
    kafka_flush_lines();
    return TAP_PACKET_DONT_REDRAW;
}

static tap_packet_status
add_dns(void *data _U_, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped _U_, tap_flags_t flags _U_)
{
    kafka_dns_answer dns;
    bool is_query = kafka_read_dns_query(pinfo, &dns);

    if (!is_query && !kafka_read_dns_answer(pinfo, &dns))
        return TAP_PACKET_DONT_REDRAW;

    wmem_strbuf_t *line = begin_packet_line(is_query ? "query" : "answer", pinfo);
    kafka_add_json_text(line, "client", address_to_str(pinfo->pool, is_query ? &pinfo->src : &pinfo->dst));
    kafka_add_json_text(line, "server", address_to_str(pinfo->pool, is_query ? &pinfo->dst : &pinfo->src));
    kafka_add_json_number(line, "id", dns.id);
    kafka_add_json_text(line, "name", dns.name);
    kafka_add_json_number(line, "type", dns.type);
    if (!is_query) {
        kafka_add_json_number(line, "rcode", dns.code);
        kafka_add_json(line, "addresses", "[");
        for (unsigned i = 0; i < dns.count; i++)
            kafka_add_json_text(line, NULL, dns.addresses[i]);
        wmem_strbuf_append_c(line, ']');
    }
    print_event(pinfo, line);
    kafka_flush_lines();
    return TAP_PACKET_DONT_REDRAW;
}

static void
print_end(void *data _U_)
{
    if (kafka_now.frame != 0)
        kafka_print_json_line(begin_line("end", kafka_timestamp_of(kafka_now), kafka_now));
}

void
kafka_start_connection_lines(const char *argument, const char *rest _U_)
{
    if (!streams) {
        streams = g_array_new(false, true, sizeof(tcp_stream));
        kafka_listen_to_tcp(streams, NULL, add_segment);
        kafka_listen(argument, "", "dns", streams, TL_REQUIRES_NOTHING, add_dns, print_end);
    }
}
