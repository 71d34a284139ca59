/* pdus.c
 * Reads the PDUs that TCP and TLS have exported
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "pdus.h"

#include "conversation/apis.h"
#include "observer/broker_ports.h"

#define HEAD_LENGTH (KAFKA_SIZE_LENGTH + KAFKA_REQUEST_FIXED)

static bool
repeats(const kafka_assembly *open, tvbuff_t *pdu)
{
    const GByteArray *begun = open->skeleton.bytes;

    return tvb_reported_length(pdu) >= open->skeleton.size &&
           tvb_memeql(pdu, 0, begun->data, MIN(begun->len, HEAD_LENGTH)) == 0;
}

void
kafka_match_port_of_pdu(kafka_connection *connection, packet_info *pinfo)
{
    if (pinfo->match_uint == pinfo->srcport || pinfo->match_uint == pinfo->destport)
        return;

    bool is_to_broker = kafka_may_be_broker(pinfo->destport);
    if (is_to_broker != kafka_may_be_broker(pinfo->srcport))
        connection->matched_port = pinfo->match_uint = is_to_broker ? pinfo->destport : pinfo->srcport;
}

uint32_t
kafka_begin_pdu(kafka_framer *framer, kafka_call *call)
{
    if (framer->open && repeats(framer->open, call->source))
        return framer->open->skeleton.received;
    /* The rest of a message is missing if the export was filtered, or if TCP could not reassemble it. */
    if (kafka_framer_is_busy(framer) &&
        kafka_begins_with_message(&framer->direction->connection->conversation, call->source, call->pinfo))
        kafka_framer_flush(framer, call, KAFKA_INCOMPLETE_LOST);
    return 0;
}
