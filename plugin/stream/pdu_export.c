/* pdu_export.c
 * Offers messages to Export PDUs
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "pdu_export.h"

#include <epan/exported_pdu.h>
#include <epan/tap.h>

#include "types/omissions.h"

#define MAX_PDU_LENGTH 250000 /* Wireshark writes no packet above 256 KiB, so longer messages are split */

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
kafka_export_pdu(tvbuff_t *tvb, packet_info *pinfo, const kafka_direction *direction, const kafka_transport *transport)
{
    static int tap;

    if (tap == 0)
        tap = find_tap_id(EXPORT_PDU_TAP_NAME_LAYER_7);
    if ((direction->inner && !transport->is_decrypted) || !have_tap_listener(tap))
        return;

    bool is_legacy = direction->connection->conversation.framing == KAFKA_FRAMING_LEGACY;
    uint32_t length = contiguous_length(tvb);
    for (uint32_t offset = 0, step; offset < length; offset += step) {
        exp_pdu_data_t *pdu =
            export_pdu_create_common_tags(pinfo, is_legacy ? "kafka_0_7" : "kafkashark", EXP_PDU_TAG_DISSECTOR_NAME);
        step = MIN(length - offset, MAX_PDU_LENGTH);
        pdu->pdu_tvb = tvb_new_subset_length(tvb, (int)offset, (int)step);
        pdu->tvb_captured_length = step;
        pdu->tvb_reported_length = offset + step < length ? step : transport->size - offset;
        tap_queue_packet(tap, pinfo, pdu);
    }
}
