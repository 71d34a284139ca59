/* pdus.h
 * Reads the PDUs that TCP and TLS have exported
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_PDUS_H
#define KAFKA_STREAM_PDUS_H

#include "framer.h"

/**
 * First pass: prepares the framer for an exported PDU, and returns how many of its bytes the framer already has. TCP
 * and TLS export each call of a dissector, so a message that they reassemble comes twice: its first part, then all of
 * it.
 */
uint32_t kafka_begin_pdu(kafka_framer *framer, kafka_call *call);

/** A PDU reaches the dissector by its name. If only one of its ports may be a broker's, it counts as matched by that.
 */
void kafka_match_port_of_pdu(kafka_connection *connection, packet_info *pinfo);

#endif
