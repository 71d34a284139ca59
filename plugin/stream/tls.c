/* tls.c
 * TLS on a port that is taken for Kafka's
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tls.h"

#include <epan/dissectors/packet-tls-utils.h>

#include "ciphertext.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"

/* The header of a record: RFC 8446, 5.1, and the earlier versions' RFCs. */
#define RECORD_HEADER 5
#define FIRST_TYPE 20                   /* change_cipher_spec; then alert, handshake, application_data */
#define ALERT_TYPE 21
#define LAST_TYPE 23
#define MAJOR_VERSION 3
#define LAST_MINOR_VERSION 4
#define LONGEST_RECORD (16384 + 2048)

static dissector_handle_t tls_handle;

void
kafka_handoff_tls(void)
{
    tls_handle = find_dissector_add_dependency("tls", proto_kafka);
}

bool
kafka_is_over_tcp(const packet_info *pinfo)
{
    static int proto_tcp, proto_tls;

    if (proto_tcp <= 0) {
        proto_tcp = proto_get_id_by_filter_name("tcp");
        proto_tls = proto_get_id_by_filter_name("tls");
    }
    for (wmem_list_frame_t *layer = wmem_list_tail(pinfo->layers); layer; layer = wmem_list_frame_prev(layer)) {
        int proto = GPOINTER_TO_INT(wmem_list_frame_data(layer));
        if (proto == proto_tcp || proto == proto_tls)
            return proto == proto_tcp;
    }
    return false;
}

static bool
is_record(tvbuff_t *tvb, int offset)
{
    uint8_t type = tvb_get_uint8(tvb, offset);
    uint16_t length = tvb_get_ntohs(tvb, offset + 3);

    return type >= FIRST_TYPE && type <= LAST_TYPE && tvb_get_uint8(tvb, offset + 1) == MAJOR_VERSION &&
           tvb_get_uint8(tvb, offset + 2) <= LAST_MINOR_VERSION && length > 0 && length <= LONGEST_RECORD;
}

/* A few bytes within a record's value may look like the header of a TLS record, but not like one after the other. */
static bool
begins_with_record(tvbuff_t *tvb)
{
    uint32_t captured = tvb_captured_length(tvb), offset = 0;

    while (offset < captured && captured - offset >= RECORD_HEADER) {
        if (!is_record(tvb, (int)offset))
            return false;
        offset += RECORD_HEADER + tvb_get_ntohs(tvb, (int)offset + 3);
    }
    return offset > 0;
}

static bool
is_new(packet_info *pinfo)
{
    const kafka_conversation *conversation = kafka_conversation_of(pinfo);

    return conversation->framing == KAFKA_FRAMING_UNKNOWN && conversation->requests == 0;
}

/* Is this how a server on a port for TLS answers a client that sent plaintext: with an alert and nothing else? */
static bool
is_answer_to_plaintext(const kafka_direction *direction, tvbuff_t *tvb)
{
    return tvb_get_uint8(tvb, 0) == ALERT_TYPE &&
           (direction->content == KAFKA_CONTENT_UNKNOWN || direction->content == KAFKA_CONTENT_ALERT) &&
           RECORD_HEADER + (uint32_t)tvb_get_ntohs(tvb, 3) == tvb_reported_length(tvb);
}

int
kafka_dissect_tls(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data, dissector_handle_t inside)
{
    if (!tls_handle || !begins_with_record(tvb) || !kafka_is_over_tcp(pinfo))
        return 0;

    kafka_direction *direction = kafka_direction_of(pinfo);
    if (is_answer_to_plaintext(direction, tvb)) {
        direction->content = KAFKA_CONTENT_ALERT;
        return call_dissector_only(tls_handle, tvb, pinfo, tree, data);
    }
    if (!is_new(pinfo))
        return 0;
    if (!PINFO_FD_VISITED(pinfo)) {
        ssl_starttls_post_ack(tls_handle, pinfo, inside);
        kafka_set_encrypted(direction);
    }
    return call_dissector_only(tls_handle, tvb, pinfo, tree, data);
}

void
kafka_is_in_tls(packet_info *pinfo, dissector_handle_t inside)
{
    tls_set_appdata_dissector(tls_handle, pinfo, inside);
}
