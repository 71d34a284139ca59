/* transport_fields.c
 * What a message shows of its way over the wire
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "transport_fields.h"

#include "conversation/connection.h"
#include "leg_fields.h"
#include "wireshark/builtin.h"
#include "wireshark/expert.h"
#include "wireshark/tcp_segment.h"
#include "wireshark/registrar.h"

static int hf_incomplete = -1;
static int hf_after_close = -1;
static int hf_unverified = -1;

static const value_string reasons[] = {
    { KAFKA_INCOMPLETE_LOST, "lost_segment" },
    { KAFKA_INCOMPLETE_SNAPLEN, "snaplen" },
    { KAFKA_INCOMPLETE_CLOSED, "connection_closed" },
    { KAFKA_INCOMPLETE_CAPTURE_END, "capture_ended" },
    { KAFKA_INCOMPLETE_UNREASSEMBLED, "not_reassembled" },
    { KAFKA_INCOMPLETE_UNDECRYPTED, "not_decrypted" },
    { 0, NULL },
};

static const char *const explanations[] = {
    [KAFKA_INCOMPLETE_LOST] = "a segment was not captured",
    [KAFKA_INCOMPLETE_SNAPLEN] = "truncated by the snapshot length",
    [KAFKA_INCOMPLETE_CLOSED] = "the connection ended first",
    [KAFKA_INCOMPLETE_CAPTURE_END] = "the capture ended first",
    [KAFKA_INCOMPLETE_UNREASSEMBLED] = "reassembly is off",
    [KAFKA_INCOMPLETE_UNDECRYPTED] = "the rest was not decrypted",
};

static hf_register_info fields[] = {
    { &hf_incomplete,
      { "Incomplete", "kafka.incomplete", FT_UINT8, BASE_DEC, VALS(reasons), 0,
        "Why the capture does not have all of the message", HFILL } },
    { &hf_after_close,
      { "After the client's close", "kafka.after_close", FT_BOOLEAN, BASE_NONE, NULL, 0,
        "The client had closed the connection before this response arrived", HFILL } },
    { &hf_unverified,
      { "Unverified", "kafka.unverified", FT_BOOLEAN, BASE_NONE, NULL, 0,
        "Bytes of the message were decrypted from a TLS record whose tag is not captured", HFILL } },
};

static bool
is_after_close(const kafka_message_summary *message)
{
    const kafka_connection *connection = kafka_connection_of(message->conversation);

    return !message->is_request && connection->closed_by == KAFKA_CLIENT &&
           connection->closed.frame < message->last_segment.frame;
}

void
kafka_show_transport(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const kafka_message_summary *message,
                     const kafka_transport *transport)
{
    if (tree && kafka_connection_of(message->conversation)->leg)
        kafka_show_legs(tvb, tree, message);
    if (tree && is_after_close(message))
        proto_item_set_hidden(proto_tree_add_boolean(tree, hf_after_close, tvb, 0, 0, true));
    if (transport->is_unverified) {
        proto_item *item = proto_tree_add_boolean(tree, hf_unverified, tvb, 0, 0, true);
        proto_item_set_generated(item);
        kafka_mark_item(item, pinfo, KAFKA_UNVERIFIED,
                        "Unverified: a TLS record of this message lacks its end, so its tag could not be checked");
    }
    if (!message->incomplete)
        return;

    kafka_tcp_segment segment;
    bool is_cut_off = message->incomplete == KAFKA_INCOMPLETE_SNAPLEN && pinfo->fd->cap_len == pinfo->fd->pkt_len &&
                      kafka_find_tcp_segment(pinfo, &segment) && segment.cut_off > 0;
    const char *explanation = is_cut_off ? "cut before the capture" : explanations[message->incomplete];
    proto_item *item = proto_tree_add_uint(tree, hf_incomplete, tvb, 0, 0, message->incomplete);
    proto_item_set_generated(item);
    kafka_mark_item(item, pinfo, KAFKA_INCOMPLETE_MESSAGE, "Incomplete message: %s", explanation);
    /* Wireshark itself says these two in the Info column. */
    if (is_cut_off ||
        (message->incomplete != KAFKA_INCOMPLETE_SNAPLEN && message->incomplete != KAFKA_INCOMPLETE_UNREASSEMBLED)) {
        col_append_fstr(pinfo->cinfo, COL_INFO, " [Incomplete: %s]", explanation);
        col_set_fence(pinfo->cinfo, COL_INFO);
    }
}

const char *
kafka_incomplete_name(kafka_incomplete reason)
{
    return val_to_str_const(reason, reasons, "");
}

void
kafka_register_transport_fields(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
}
