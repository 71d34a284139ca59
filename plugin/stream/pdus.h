/* pdus.h
 * Export PDUs: writes messages to such a file, and reads what TCP and TLS write there
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_PDUS_H
#define KAFKA_STREAM_PDUS_H

#include "framer.h"

/** Offers a message of plain TCP to the export of OSI layer 7. TLS exports its plaintext itself. */
void kafka_export_pdu(tvbuff_t *tvb, packet_info *pinfo, const kafka_direction *direction, uint32_t size);

/**
 * First pass: prepares the framer for an exported PDU, and returns how many of its bytes the framer already has. TCP
 * and TLS export each call of a dissector, so a message that they reassemble comes twice: its first part, then all of
 * it.
 */
uint32_t kafka_begin_pdu(kafka_framer *framer, kafka_call *call);

#endif
