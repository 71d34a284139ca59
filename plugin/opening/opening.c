/* opening.c
 * How a TCP connection begins: its preamble, where its payload starts, and what that payload is
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "opening.h"

#include <epan/dissectors/packet-tcp.h>

#include "client_hello.h"
#include "left_connections.h"
#include "preamble.h"
#include "wireshark/tcp_state.h"
#include "wireshark/tls_record.h"

#define MAX_SYN_DATA       65535 /* bytes that a SYN-ACK may acknowledge, with TCP Fast Open */
#define MAX_BEFORE_REQUEST 1024  /* bytes of a preamble that may precede the request for a tunnel */

/* A ClientHello with post-quantum key shares has about 2 KB, and a CONNECT with a Kerberos ticket up to 16 KB. */
#define MAX_FIRST_BYTES 32768

bool kafka_has_seen_preamble;

static void
set_preamble_end(kafka_opening *opening, unsigned side, const packet_info *pinfo, uint32_t sequence)
{
    opening->sides[side].start = sequence;
    opening->sides[side].has_preamble = true;
    opening->last_preamble_frame = pinfo->num;
    kafka_has_seen_preamble = true;
}

static void
decide(kafka_opening *opening, kafka_opening_state state)
{
    opening->state = state;
    opening->is_newly_tls = state == KAFKA_OPENING_TLS;
    if (state == KAFKA_OPENING_OTHER)
        opening->awaits_answer = false;
    if (state != KAFKA_OPENING_TLS)
        kafka_free_first_segments(&opening->segments);
}

/* ----------------------------------------------------------------------------------------- the client's first bytes */

static void
apply_preamble(kafka_opening *opening, const packet_info *pinfo, const kafka_preamble *preamble, uint32_t length)
{
    if (!opening->has_gap) { /* What began like a preamble may have turned out to be none. */
        opening->has_proxy_header = opening->has_tunnel = false;
        opening->sides[opening->client].has_preamble = false;
    }
    if (preamble->has_proxy_header)
        opening->has_proxy_header = true;
    if (preamble->has_tunnel)
        opening->has_tunnel = true;
    if (!opening->has_tunnel) /* Only a tunnel has answers. */
        opening->sides[!opening->client].has_preamble = false;
    opening->is_in_preamble = preamble->is_unfinished;
    if (length > 0 || kafka_has_preamble(opening))
        set_preamble_end(opening, opening->client, pinfo, opening->first + length);
    else
        opening->sides[opening->client].start = opening->first;

    if (preamble->target_port == 0 || preamble->target_host[0] == '\0')
        return;
    opening->target_port = preamble->target_port;
    if (g_strcmp0(opening->target_host, preamble->target_host) != 0)
        opening->target_host = wmem_strdup(wmem_file_scope(), preamble->target_host);
}

/* A client usually waits until its tunnel is established. Its first payload then acknowledges the last answer. */
static void
find_end_of_answers(kafka_opening *opening, const packet_info *pinfo)
{
    uint32_t start = opening->sides[opening->client].start;
    uint32_t acknowledged = kafka_acknowledgment_with(opening->segments, start);

    opening->awaits_answer = acknowledged == kafka_acknowledgment_with(opening->segments, start - 1);
    opening->early_payload_frame = opening->awaits_answer ? pinfo->num : 0;
    set_preamble_end(opening, !opening->client, pinfo, acknowledged);
}

static kafka_opening_state
state_of_payload(kafka_opening *opening, packet_info *pinfo, kafka_joined_bytes payload, bool is_its_start)
{
    if (!is_its_start && !kafka_begins_client_hello(payload.bytes, payload.length))
        return KAFKA_OPENING_UNKNOWN;
    if (payload.bytes[0] == 0)
        return KAFKA_OPENING_PLAINTEXT;

    kafka_client_hello hello = kafka_read_client_hello(pinfo->pool, payload.bytes, payload.length);
    opening->has_client_hello = hello.match != KAFKA_MISMATCH;
    if (hello.length > 0) {
        opening->hello_end = opening->sides[opening->client].start + hello.length;
        if (opening->hello_frame == 0)
            opening->hello_frame = pinfo->num;
    }
    if (!opening->hellos)
        opening->hellos = kafka_new_hellos(payload.bytes, payload.length, pinfo->num);
    if (hello.match == KAFKA_PARTIAL_MATCH)
        return KAFKA_OPENING_IN_HELLO;
    if (hello.match == KAFKA_MISMATCH || hello.offer == KAFKA_ALPN_OTHER)
        return KAFKA_OPENING_OTHER;
    opening->offers_http2 = hello.offer == KAFKA_ALPN_HTTP2;
    opening->offers_http = opening->awaits_choice = hello.offer == KAFKA_ALPN_HTTP || opening->offers_http2;
    return KAFKA_OPENING_TLS;
}

static bool
may_begin_payload(const uint8_t *bytes, uint32_t length)
{
    return length > 0 && !kafka_is_tunnel_answer(bytes, length) &&
           (bytes[0] == 0 || kafka_tls_record_at(bytes, length).type != KAFKA_TLS_NO_RECORD);
}

static bool
is_whole_message(const uint8_t *bytes, uint32_t length)
{
    return length > sizeof(uint32_t) && pntoh32(bytes) == length - sizeof(uint32_t);
}

/* In the middle of a connection, a segment may begin with any bytes, and SOCKS has only two or four that are fixed. */
static bool
is_credible(const kafka_opening *opening, const kafka_preamble *preamble, kafka_joined_bytes joined)
{
    const uint8_t *rest = joined.bytes + preamble->length;
    uint32_t length = joined.length - preamble->length;

    if (opening->is_exact || preamble->has_proxy_header)
        return true;
    if (!preamble->has_tunnel)
        return false;
    return kafka_has_preamble(opening) || preamble->is_unfinished || length == 0 ||
           kafka_begins_client_hello(rest, length) || is_whole_message(rest, length);
}

/* After a gap within a preamble, bytes that begin neither another part nor a payload are the rest of a part. */
static bool
skip_rest_of_part(kafka_opening *opening, packet_info *pinfo, kafka_joined_bytes joined)
{
    if (may_begin_payload(joined.bytes, joined.length))
        return false;
    set_preamble_end(opening, opening->client, pinfo, opening->first + joined.length);
    opening->has_first = false;
    kafka_free_first_segments(&opening->segments);
    return true;
}

/* Reads the segments that were kept, as far as they have no gap. */
static void
read_first_bytes(kafka_opening *opening, packet_info *pinfo)
{
    kafka_joined_bytes joined = kafka_join_first_segments(pinfo->pool, opening->segments, opening->first);
    kafka_preamble preamble;

    if (joined.length == 0)
        return;
    kafka_read_preamble(joined.bytes, joined.length, &preamble);

    bool is_known_place = is_credible(opening, &preamble, joined);
    bool resumes_preamble = opening->is_in_preamble && opening->has_gap;
    if (!is_known_place && !(resumes_preamble && preamble.is_unfinished)) {
        if (resumes_preamble && skip_rest_of_part(opening, pinfo, joined))
            return;
        preamble = (kafka_preamble){ 0 };
    }

    uint32_t length = preamble.is_unfinished ? joined.length : preamble.length;
    apply_preamble(opening, pinfo, &preamble, length);
    if (length == joined.length)
        return;
    if (opening->has_tunnel && opening->state == KAFKA_OPENING_AWAITING)
        find_end_of_answers(opening, pinfo);

    const kafka_joined_bytes payload = { joined.bytes + length, joined.length - length };
    opening->state = state_of_payload(opening, pinfo, payload, is_known_place);
    if (opening->state != KAFKA_OPENING_IN_HELLO)
        decide(opening, opening->state);
}

static uint32_t
end_of_first_bytes(const kafka_opening *opening, packet_info *pinfo)
{
    return opening->first + kafka_join_first_segments(pinfo->pool, opening->segments, opening->first).length;
}

/* The bytes after those that were read are not in the capture. */
static void
skip_gap(kafka_opening *opening, packet_info *pinfo)
{
    uint32_t gap = end_of_first_bytes(opening, pinfo);

    opening->has_gap = true;
    opening->is_exact = false;
    if (opening->state == KAFKA_OPENING_IN_HELLO) {
        kafka_free_first_segments(&opening->segments);
        decide(opening, KAFKA_OPENING_TLS);
    } else if (kafka_has_preamble(opening) && !opening->is_in_preamble) {
        decide(opening, KAFKA_OPENING_UNKNOWN);
    } else {
        kafka_drop_first_segments(&opening->segments, gap);
        opening->has_first = opening->segments != NULL;
        opening->first = opening->segments ? opening->segments->sequence : gap;
        read_first_bytes(opening, pinfo);
    }
}

/* Most connections show at their first byte that they have no preamble and no TLS, so nothing has to be copied. */
static bool
is_decided_at_once(kafka_opening *opening, const kafka_tcp_segment *segment)
{
    if (opening->segments || kafka_has_preamble(opening) || segment->sequence != opening->first ||
        segment->captured == 0)
        return false;

    uint8_t first_byte = segment->payload[0];
    if (first_byte == KAFKA_TLS_HANDSHAKE || kafka_may_begin_preamble(first_byte))
        return false;
    opening->sides[opening->client].start = segment->sequence;
    if (!opening->is_exact)
        opening->state = KAFKA_OPENING_UNKNOWN;
    else
        opening->state = first_byte == 0 ? KAFKA_OPENING_PLAINTEXT : KAFKA_OPENING_OTHER;
    return true;
}

/* The TLS dissector needs the ClientHello before the server's answer, so a late preamble is not waited for. */
static bool
is_hello_after_gap(const kafka_opening *opening, packet_info *pinfo, const kafka_tcp_segment *segment)
{
    return opening->state == KAFKA_OPENING_AWAITING && kafka_begins_client_hello(segment->payload, segment->captured) &&
           kafka_is_before(end_of_first_bytes(opening, pinfo), segment->sequence);
}

static void
read_client_segment(kafka_opening *opening, packet_info *pinfo, const kafka_tcp_segment *segment)
{
    if (!opening->has_first) {
        opening->has_first = true;
        opening->first = segment->sequence;
    }
    if (is_decided_at_once(opening, segment))
        return;
    if (is_hello_after_gap(opening, pinfo, segment)) {
        kafka_free_first_segments(&opening->segments);
        opening->first = segment->sequence;
        opening->has_gap = true;
        opening->is_exact = false;
    }
    if (!kafka_add_first_segment(&opening->segments, segment, MAX_FIRST_BYTES)) {
        opening->has_gap = true;
        kafka_free_first_segments(&opening->segments);
        decide(opening, opening->state == KAFKA_OPENING_IN_HELLO ? KAFKA_OPENING_TLS : KAFKA_OPENING_UNKNOWN);
        return;
    }
    read_first_bytes(opening, pinfo);
    if (segment->captured < segment->length && kafka_is_undecided(opening))
        skip_gap(opening, pinfo);
}

/* -------------------------------------------------------------------------------------------------- later segments */

static void
read_server_segment(kafka_opening *opening, packet_info *pinfo, const kafka_tcp_segment *segment)
{
    const kafka_opening_side *answers = &opening->sides[!opening->client];
    uint32_t end = segment->sequence + segment->length;

    if (kafka_is_undecided(opening) && opening->has_first && segment->flags & TH_ACK &&
        kafka_is_before(end_of_first_bytes(opening, pinfo), segment->acknowledgment)) {
        if (!opening->has_tunnel && kafka_is_tunnel_answer(segment->payload, segment->captured)) {
            opening->has_tunnel = opening->is_in_preamble = true;
            set_preamble_end(opening, opening->client, pinfo, segment->acknowledgment);
        }
        skip_gap(opening, pinfo);
        if (opening->has_tunnel && opening->state == KAFKA_OPENING_UNKNOWN)
            opening->awaits_answer = true;
    }
    if (!opening->has_tunnel || (opening->state != KAFKA_OPENING_AWAITING && !opening->awaits_answer))
        return;
    if (answers->has_preamble && !kafka_is_before(answers->start, end)) /* The answer is repeated. */
        end = answers->start;
    else if (opening->awaits_answer && may_begin_payload(segment->payload, segment->captured))
        end = segment->sequence;
    if (end == segment->sequence) /* The server's payload begins here. */
        opening->awaits_answer = false;
    set_preamble_end(opening, !opening->client, pinfo, end);
}

/* Only the server's choice decides the protocol (RFC 7301, 3.2). A broker ignores the offer. */
static void
read_choice(kafka_opening *opening, const packet_info *pinfo, const kafka_tcp_segment *segment)
{
    const kafka_tcp_segment payload = kafka_without_preamble(opening, pinfo, segment);

    if (payload.length == 0)
        return;
    opening->awaits_choice = false;

    kafka_alpn choice = kafka_read_alpn_choice(payload.payload, payload.captured);
    if (choice == KAFKA_ALPN_HTTP || choice == KAFKA_ALPN_HTTP2)
        decide(opening, KAFKA_OPENING_OTHER);
}

/* The capture may begin with a proxy's answer, or with a login, which show too little by themselves. */
static bool
is_request_for_tunnel(const kafka_opening_side *side, const kafka_tcp_segment *segment)
{
    kafka_preamble preamble;

    if (segment->captured == 0 || !kafka_may_begin_preamble(segment->payload[0]))
        return false;
    if (side->has_spoken && segment->sequence - side->start > MAX_BEFORE_REQUEST)
        return false;
    kafka_read_preamble(segment->payload, segment->captured, &preamble);
    return preamble.has_tunnel && preamble.length == segment->length;
}

static void
read_from_here(kafka_opening *opening, packet_info *pinfo, const kafka_tcp_segment *segment)
{
    opening->state = KAFKA_OPENING_AWAITING;
    opening->client = (uint8_t)kafka_direction_index(pinfo);
    opening->has_first = opening->is_exact = false;
    read_client_segment(opening, pinfo, segment);
}

/* Reads a segment in the state PLAINTEXT or UNKNOWN. Kafka has no STARTTLS, so TLS after plaintext is not Kafka's. */
static void
read_later_segment(kafka_opening *opening, packet_info *pinfo, const kafka_tcp_segment *segment,
                   const kafka_opening_side *side)
{
    bool is_hello = kafka_begins_client_hello(segment->payload, segment->captured);
    bool follows_plaintext = side->has_spoken && kafka_is_before(side->start, segment->sequence) && !opening->has_gap;

    if (is_hello && (opening->state == KAFKA_OPENING_PLAINTEXT || follows_plaintext))
        decide(opening, KAFKA_OPENING_OTHER);
    if (opening->state != KAFKA_OPENING_UNKNOWN)
        return;
    if (is_hello || is_request_for_tunnel(side, segment))
        read_from_here(opening, pinfo, segment);
    else if (kafka_are_tls_records(segment->payload, segment->captured))
        decide(opening, KAFKA_OPENING_TLS);
}

static void
read_segment(kafka_opening *opening, packet_info *pinfo, const kafka_tcp_segment *segment)
{
    unsigned direction = kafka_direction_index(pinfo);
    kafka_opening_side *side = &opening->sides[direction];

    if (!opening->has_syn && !side->has_spoken && !opening->sides[!direction].has_spoken)
        opening->client = (uint8_t)direction;
    if (direction != opening->client)
        read_server_segment(opening, pinfo, segment);
    else if (kafka_is_undecided(opening))
        read_client_segment(opening, pinfo, segment);
    if (direction != opening->client && opening->awaits_choice)
        read_choice(opening, pinfo, segment);
    if (opening->state == KAFKA_OPENING_PLAINTEXT || opening->state == KAFKA_OPENING_UNKNOWN)
        read_later_segment(opening, pinfo, segment, side);
    if (!side->has_spoken && !side->has_preamble && direction != opening->client)
        side->start = segment->sequence;
    side->has_spoken = true;
}

static kafka_opening *
read_syn(kafka_opening *opening, packet_info *pinfo, const kafka_tcp_segment *segment)
{
    bool is_answer = segment->flags & TH_ACK;
    unsigned sender = kafka_direction_index(pinfo);
    uint8_t client = (uint8_t)(is_answer ? !sender : sender);
    uint32_t first = is_answer ? segment->acknowledgment : segment->sequence + 1;
    uint32_t max_data = is_answer ? MAX_SYN_DATA : 0;
    bool is_known_handshake = opening && opening->has_syn && first - opening->after_syn <= max_data;

    if (is_known_handshake)
        return opening;

    /* The first payload may have overtaken the SYN. */
    bool is_overtaken = opening && !opening->has_syn && (!opening->has_first || opening->first == first);
    if (!is_overtaken)
        opening = kafka_begin_opening(pinfo, opening);
    if (!opening->has_first) {
        opening->client = client;
        opening->first = opening->sides[client].start = first;
        opening->has_first = opening->is_exact = true;
    }
    opening->has_syn = true;
    opening->after_syn = first;
    return opening;
}

/* -------------------------------------------------------------------------------------------------------- interface */

/* Can no later segment change the record? */
static inline bool
is_final(const kafka_opening *opening)
{
    if (opening->state == KAFKA_OPENING_TLS)
        return !opening->awaits_answer && !opening->awaits_choice;
    return opening->state == KAFKA_OPENING_OTHER;
}

static kafka_opening *
read_into(kafka_opening *opening, packet_info *pinfo, const kafka_tcp_segment *segment)
{
    if (segment->flags & TH_SYN)
        opening = read_syn(opening, pinfo, segment);
    if (segment->length == 0 || segment->flags & TH_RST)
        return opening;
    if (!opening)
        opening = kafka_begin_opening(pinfo, NULL);
    if (is_final(opening))
        return opening;

    kafka_tcp_segment payload = *segment;
    if (segment->flags & TH_SYN)
        payload.sequence++;
    read_segment(opening, pinfo, &payload);
    return opening;
}

kafka_opening *
kafka_read_opening(packet_info *pinfo, const kafka_tcp_segment *segment)
{
    kafka_opening *opening = kafka_find_opening(pinfo);

    if (PINFO_FD_VISITED(pinfo))
        return opening;
    if (opening && is_final(opening) && !(segment->flags & TH_SYN)) /* A SYN may begin the next connection. */
        return opening;
    return read_into(opening, pinfo, segment);
}

kafka_opening *
kafka_opening_of(packet_info *pinfo)
{
    return kafka_opening_of_payload(NULL, pinfo, NULL);
}

static kafka_tcp_segment
segment_from(tvbuff_t *tvb, packet_info *pinfo, const struct tcpinfo *tcp)
{
    kafka_tcp_conversation flows = kafka_tcp_conversation_of(pinfo);

    return (kafka_tcp_segment){
        .sequence = tcp->seq + kafka_sequence_offset(flows.forward),
        .acknowledgment = tcp->lastackseq + kafka_sequence_offset(flows.reverse),
        .flags = TH_ACK,
        .length = tvb_reported_length(tvb),
        .captured = tvb_captured_length(tvb),
        .payload = tvb_get_ptr(tvb, 0, (int)tvb_captured_length(tvb)),
    };
}

kafka_opening *
kafka_opening_of_payload(tvbuff_t *tvb, packet_info *pinfo, const struct tcpinfo *tcp)
{
    kafka_opening *opening = kafka_find_opening(pinfo);
    kafka_tcp_segment segment;

    if (PINFO_FD_VISITED(pinfo) || (opening && kafka_is_settled(opening)))
        return opening;
    if (!kafka_find_tcp_segment(pinfo, &segment)) {
        if (!tcp)
            return opening;
        segment = segment_from(tvb, pinfo, tcp);
    }
    return read_into(opening, pinfo, &segment);
}

kafka_opening *
kafka_opening_for_connection(packet_info *pinfo, const kafka_tcp_segment *segment)
{
    kafka_opening *opening = kafka_find_opening(pinfo);

    /* If the capture lacks the SYN of a connection that reuses a port, the record is still that of the earlier one. */
    if (!opening || (opening->has_connection && !PINFO_FD_VISITED(pinfo)))
        opening = kafka_begin_opening(pinfo, opening);
    if (segment && !PINFO_FD_VISITED(pinfo))
        opening = read_into(opening, pinfo, segment);
    opening->has_connection = true;
    return opening;
}

kafka_tcp_segment
kafka_without_preamble(const kafka_opening *opening, const packet_info *pinfo, const kafka_tcp_segment *segment)
{
    if (!opening || !kafka_has_preamble(opening))
        return *segment;

    const kafka_opening_side *side = &opening->sides[kafka_direction_index(pinfo)];
    uint32_t sequence = segment->sequence + (segment->flags & TH_SYN ? 1 : 0);
    return kafka_rest_of_segment(segment, kafka_preamble_within(opening, side, pinfo->num, sequence, segment->length));
}

bool
kafka_take_new_tls(kafka_opening *opening, packet_info *pinfo, kafka_joined_bytes *hello)
{
    if (!opening->is_newly_tls)
        return false;

    *hello = kafka_join_first_segments(pinfo->pool, opening->segments, opening->sides[opening->client].start);
    hello->bytes = wmem_memdup(pinfo->pool, hello->bytes, hello->length);
    opening->is_newly_tls = false;
    kafka_free_first_segments(&opening->segments);
    return true;
}

void
kafka_note_other_dissector_in_tls(kafka_opening *opening)
{
    decide(opening, KAFKA_OPENING_OTHER);
}

void
kafka_forget_openings(void)
{
    kafka_clear_opening_table();
    kafka_forget_left_connections();
    kafka_has_seen_preamble = false;
}
