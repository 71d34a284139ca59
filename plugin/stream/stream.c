/* stream.c
 * Where messages begin in what TCP or TLS hands over
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "stream.h"

#include <epan/dissectors/packet-tcp.h>
#include <epan/proto_data.h>

#include "alignment.h"
#include "conversation/heuristics.h"
#include "kafka07/heuristics.h"
#include "kafka07/message.h"
#include "message/info_column.h"
#include "message/message.h"
#include "other_protocols.h"
#include "tls.h"
#include "types/fields.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/expert.h"

#define PARTS_KEY 1                     /* among a frame's data in file scope; 0 is that of conversation.c */

/* -------------------------------------------------------------------------------------- results of the first pass */

/*
 * Keeps a part that is not simply a message of the size before it with the frame, for later passes. `place` is its
 * sequence number, or inside TLS the number of the message in the frame.
 */
static void
keep_part(packet_info *pinfo, uint32_t place, kafka_part part)
{
    wmem_tree_t *parts = (wmem_tree_t *)p_get_proto_data(wmem_file_scope(), pinfo, proto_kafkashark, PARTS_KEY);

    if (!parts) {
        parts = wmem_tree_new(wmem_file_scope());
        p_add_proto_data(wmem_file_scope(), pinfo, proto_kafkashark, PARTS_KEY, parts);
    }
    if (!wmem_tree_lookup32(parts, place))
        wmem_tree_insert32(parts, place, wmem_memdup(wmem_file_scope(), &part, sizeof part));
}

/* ------------------------------------------------------------------------------------------------------------ parts */

/* A segment that is dissected part by part. */
typedef struct {
    kafka_segment segment;
    bool has_sequence;                  /* is it TCP's own, with sequence numbers? Not inside TLS. */
    wmem_tree_t *parts;                 /* place -> kafka_part, on later passes; may be NULL */
    kafka_part_kind kind;               /* of the part that is dissected now */
} dissection;

static kafka_part
part_on_first_pass(dissection *d, tvbuff_t *tvb, packet_info *pinfo, uint32_t offset, uint32_t place)
{
    kafka_part part = d->has_sequence ? kafka_next_part(&d->segment, tvb, pinfo, offset)
                                      : kafka_part_of_any_size(&d->segment, tvb, pinfo, offset);

    /* Inside TLS, continuation data is the same on each pass, and has no number of its own. */
    if (part.kind != KAFKA_PART_MESSAGE && (d->has_sequence || part.kind != KAFKA_PART_CONTINUATION))
        keep_part(pinfo, place, part);
    return part;
}

/* What tcp_dissect_pdus wants: the length of the part at `offset`; 0 if the next segment is needed to tell. */
static unsigned
length_of_part(packet_info *pinfo, tvbuff_t *tvb, int offset, void *data)
{
    dissection *d = (dissection *)data;
    uint32_t place = d->has_sequence ? d->segment.sequence + (uint32_t)offset : kafka_ordinal();
    const kafka_part *kept = d->parts ? (const kafka_part *)wmem_tree_lookup32(d->parts, place) : NULL;
    kafka_part part;

    if (!PINFO_FD_VISITED(pinfo))
        part = part_on_first_pass(d, tvb, pinfo, (uint32_t)offset, place);
    else
        part = kept ? *kept : kafka_part_of_any_size(&d->segment, tvb, pinfo, (uint32_t)offset);
    d->kind = part.kind;
    return part.length;
}

static void
show_continuation(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree)
{
    int captured = (int)tvb_captured_length(tvb);
    proto_tree *subtree = proto_item_add_subtree(proto_tree_add_item(tree, proto_kafka, tvb, 0, captured, ENC_NA),
                                                 ett_kafka);

    kafka_add_expert_info(subtree, pinfo, tvb, 0, 0, KAFKA_NO_BEGIN,
                          "Continuation data (length %u), start of the message not captured", tvb_reported_length(tvb));
    proto_tree_add_item(subtree, hf_kafka_undecoded, tvb, 0, captured, ENC_NA);
    kafka_info_show(pinfo, "Continuation data");
}

/* The first message that decodes in one of the framings decides for the connection. */
static bool
is_legacy(kafka_conversation *conversation, tvbuff_t *tvb, packet_info *pinfo)
{
    if (conversation->framing == KAFKA_FRAMING_UNKNOWN) {
        if (kafka_fit_request(tvb, pinfo, 0) > KAFKA_FITS_TOO_SHORT)
            conversation->framing = KAFKA_FRAMING_MODERN;
        else if (kafka_legacy_request_fits(tvb, pinfo) || kafka_legacy_response_fits(tvb, pinfo))
            conversation->framing = KAFKA_FRAMING_LEGACY;
    }
    return conversation->framing == KAFKA_FRAMING_LEGACY;
}

static int
dissect_part(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data)
{
    const dissection *d = (const dissection *)data;
    kafka_conversation *conversation = d->segment.conversation;
    kafka_arrival now = { pinfo->num, pinfo->abs_ts };
    kafka_transport transport = { .first = now, .last = now, .size = tvb_reported_length(tvb) };

    if (d->kind == KAFKA_PART_CONTINUATION)
        show_continuation(tvb, pinfo, tree);
    else if (is_legacy(conversation, tvb, pinfo))
        kafka_legacy_dissect_message(tvb, pinfo, tree, conversation, &transport);
    else
        kafka_dissect_message(tvb, pinfo, tree, conversation, &transport);
    return (int)tvb_captured_length(tvb);
}

int
kafka_dissect_stream(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, bool desegment, void *data)
{
    dissection d = { .segment = { .conversation = kafka_conversation_of(pinfo) } };

    kafka_begin_layer(pinfo);
    d.segment.flow = kafka_flow_of(d.segment.conversation, pinfo);
    d.segment.can_wait = desegment && pinfo->can_desegment;
    if (PINFO_FD_VISITED(pinfo))
        d.parts = (wmem_tree_t *)p_get_proto_data(wmem_file_scope(), pinfo, proto_kafkashark, PARTS_KEY);
    if (data && kafka_is_over_tcp(pinfo)) {
        d.has_sequence = true;
        d.segment.sequence = ((const struct tcpinfo *)data)->seq;
        if (kafka_is_text_protocol(d.segment.flow, tvb, pinfo, d.segment.sequence))
            return 0;
    }
    col_set_str(pinfo->cinfo, COL_PROTOCOL, "Kafka");
    col_clear(pinfo->cinfo, COL_INFO);
    tcp_dissect_pdus(tvb, pinfo, tree, desegment, 1, length_of_part, dissect_part, &d);
    return (int)tvb_captured_length(tvb);
}
