/* pdu_export.h
 * Offers messages to Export PDUs
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_PDU_EXPORT_H
#define KAFKA_STREAM_PDU_EXPORT_H

#include "conversation/connection.h"

/** Offers a message to the export of OSI layer 7, unless Wireshark has decrypted it and so exports it itself. */
void kafka_export_pdu(tvbuff_t *tvb, packet_info *pinfo, const kafka_direction *direction,
                      const kafka_transport *transport);

#endif
