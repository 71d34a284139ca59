/* pdus.c
 * Export PDUs: writes messages to such a file, and reads what TCP and TLS write there
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "pdus.h"

#include <epan/exported_pdu.h>
#include <epan/tap.h>

#include "conversation/apis.h"
#include "types/omissions.h"

#define MAX_PDU_LENGTH 250000 /* Wireshark writes no packet above 256 KiB, so longer messages are split */
#define HEAD_LENGTH    (KAFKA_SIZE_LENGTH + KAFKA_REQUEST_FIXED)

/* The bytes before the first that is omitted or was not captured. */
static uint32_t
contiguous_length(tvbuff_t *tvb)
{
    uint32_t low = 0, high = tvb_captured_length(tvb);

    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (kafka_wire_offset(tvb, middle) == middle)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

void
kafka_export_pdu(tvbuff_t *tvb, packet_info *pinfo, const kafka_direction *direction, uint32_t size)
{
    static int tap;

    if (tap == 0)
        tap = find_tap_id(EXPORT_PDU_TAP_NAME_LAYER_7);
    if (direction->inner || !have_tap_listener(tap))
        return;

    bool is_legacy = direction->connection->conversation.framing == KAFKA_FRAMING_LEGACY;
    uint32_t length = contiguous_length(tvb);
    for (uint32_t offset = 0, step; offset < length; offset += step) {
        exp_pdu_data_t *pdu =
            export_pdu_create_common_tags(pinfo, is_legacy ? "kafka_0_7" : "kafkashark", EXP_PDU_TAG_DISSECTOR_NAME);
        step = MIN(length - offset, MAX_PDU_LENGTH);
        pdu->pdu_tvb = tvb_new_subset_length(tvb, (int)offset, (int)step);
        pdu->tvb_captured_length = step;
        pdu->tvb_reported_length = offset + step < length ? step : size - offset;
        tap_queue_packet(tap, pinfo, pdu);
    }
}

static bool
repeats(const kafka_assembly *open, tvbuff_t *pdu)
{
    const GByteArray *begun = open->skeleton.bytes;

    return tvb_reported_length(pdu) >= open->skeleton.size &&
           tvb_memeql(pdu, 0, begun->data, MIN(begun->len, HEAD_LENGTH)) == 0;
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
