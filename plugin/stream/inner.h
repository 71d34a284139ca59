/* inner.h
 * Frames the bytes that arrive in order: the plaintext of TLS, and exported PDUs
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_INNER_H
#define KAFKA_STREAM_INNER_H

#include "framer.h"
#include "tls/piece.h"

/*
 * The plaintext of TLS has two sources. Wireshark's TLS dissector has each frame first, and is asked to reassemble, so
 * an intact capture looks as with any other protocol. The plugin's record layer decrypts the same records afterwards,
 * and supplies only the bytes that the framer lacks. If those are more than Wireshark is holding for reassembly,
 * Wireshark has stopped decrypting, and the record layer is the only source from then on.
 */

/** Is the call for a PDU of a file that Export PDUs has written? */
bool kafka_is_exported_pdu(const kafka_direction *direction, const packet_info *pinfo);

/** First pass: receives the source of a call from a dissector other than TCP's. */
void kafka_receive_in_order(kafka_call *call);

/** First pass: receives plaintext from the record layer. */
void kafka_receive_decrypted(kafka_direction *direction, const kafka_call *call, const kafka_tls_piece *text);

/** Adds plaintext at a position to any framer. Bytes that it already has are left out, and a gap is lost. */
void kafka_frame_text(kafka_framer *framer, kafka_call *call, uint64_t position, const kafka_tls_piece *text);

/** Describes bytes of TCP for the record layer. */
kafka_tls_piece kafka_piece_of(const kafka_direction *direction, const kafka_chunk *chunk);

/** Could the record layer go on without Wireshark's dissector, and lose nothing that this has held back? */
bool kafka_can_take_over(const kafka_direction *direction);

/** If it could, makes it the only source. Returns whether it is. */
bool kafka_take_over(kafka_direction *direction);

#endif
