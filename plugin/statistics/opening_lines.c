/* opening_lines.c
 * tshark -z kafka,openings: how each TCP connection begins, as JSON lines at the end of the capture
 *
 * The internal statistic kafka,openings is for `kafkashark run`, which must find the keys of a connection before it can
 * be decrypted. A connection gets a line if its SYN was captured. `client_payload` and `server_payload` are the first
 * bytes after the preamble, up to any gap. They and `client_random` are hexadecimal. `target_port` is that of a tunnel.
 * `key_name` is the name of the connection's master secret in the key log, if only a search has found that secret.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <epan/dissectors/packet-tcp.h>
#include <epan/to_str.h>

#include "opening/opening.h"
#include "tls/sessions.h"
#include "types/json_line.h"
#include "wireshark/listeners.h"

#define MAX_BYTES 76 /* a hello of TLS, up to the end of its session ID */

typedef struct {
    uint8_t bytes[MAX_BYTES];
    uint32_t length;
    uint32_t next; /* the sequence number after them */
} first_bytes;

typedef struct {
    const kafka_opening *opening; /* NULL: no SYN was captured */
    first_bytes sides[2];         /* by kafka_direction_index() */
} tcp_stream;

static void
collect(first_bytes *first, const kafka_tcp_segment *payload)
{
    uint32_t count = MIN(payload->captured, MAX_BYTES - first->length);

    if (count == 0 || payload->sequence != first->next)
        return;
    memcpy(first->bytes + first->length, payload->payload, count);
    first->length += count;
    first->next += count;
}

static tap_packet_status
add_segment(void *data, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    GArray *streams = data;
    const tcp_info_t *tcp = tapped;
    const kafka_opening *opening = kafka_find_opening(pinfo);
    kafka_tcp_segment segment;

    if (!opening || pinfo->flags.in_error_pkt || !kafka_find_tcp_segment(pinfo, &segment))
        return TAP_PACKET_DONT_REDRAW;
    if (tcp->th_stream >= streams->len)
        g_array_set_size(streams, tcp->th_stream + 1);

    tcp_stream *stream = &g_array_index(streams, tcp_stream, tcp->th_stream);
    unsigned direction = kafka_direction_index(pinfo);
    first_bytes *first = &stream->sides[direction];
    if (segment.flags & TH_SYN) {
        stream->opening = opening;
        first->next = segment.sequence + 1;
        return TAP_PACKET_DONT_REDRAW;
    }
    if (first->length == 0 && opening->sides[direction].has_preamble)
        first->next = opening->sides[direction].start;

    const kafka_tcp_segment payload = kafka_without_preamble(opening, pinfo, &segment);
    collect(first, &payload);
    return TAP_PACKET_DONT_REDRAW;
}

static void
add_hex(wmem_strbuf_t *line, const char *name, const uint8_t *bytes, uint32_t length)
{
    char text[(2 * MAX_BYTES) + 1];

    *bytes_to_hexstr(text, bytes, length) = '\0';
    kafka_add_json_text(line, name, text);
}

static void
print_opening(const tcp_stream *stream)
{
    const kafka_opening *opening = stream->opening;
    const first_bytes *client = &stream->sides[opening->client];
    const first_bytes *server = &stream->sides[!opening->client];
    char text[MAX_ADDR_STR_LEN];
    wmem_strbuf_t *line = kafka_new_typed_line("opening");

    address_to_str_buf(opening->client == 0 ? &opening->endpoints.source : &opening->endpoints.destination, text,
                       sizeof text);
    kafka_add_json_text(line, "client", text);
    kafka_add_json_number(line, "target_port", opening->target_port);
    kafka_add_json_flag(line, "is_tls", opening->hello_frame != 0);
    if (opening->hellos)
        add_hex(line, "client_random", opening->hellos->client_random, KAFKA_TLS_RANDOM_LENGTH);
    if (opening->hellos && opening->hellos->found_session)
        add_hex(line, "key_name", opening->hellos->found_session->name, KAFKA_TLS_RANDOM_LENGTH);
    add_hex(line, "client_payload", client->bytes, client->length);
    add_hex(line, "server_payload", server->bytes, server->length);
    kafka_print_json_line(line);
}

static void
print_openings(void *data)
{
    const GArray *streams = data;

    for (unsigned i = 0; i < streams->len; i++) {
        const tcp_stream *stream = &g_array_index(streams, tcp_stream, i);
        if (stream->opening)
            print_opening(stream);
    }
}

void
kafka_start_opening_lines(const char *argument, const char *rest _U_)
{
    GArray *streams = g_array_new(false, true, sizeof(tcp_stream));

    kafka_listen_to_tcp(streams, NULL, add_segment);
    kafka_listen(argument, "", "kafka", streams, TL_REQUIRES_NOTHING, NULL, print_openings);
}
