/* decryption.h
 * Gives the TCP payload of a connection to the plugin's record layer, and its plaintext to the framers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_DECRYPTION_H
#define KAFKA_STREAM_DECRYPTION_H

#include "framer.h"
#include "wireshark/tcp_segment.h"

/* All functions are for the first pass. Without secrets, they do nothing. */

/** Will kafka_decrypt_chunk() look at the bytes of this direction? */
bool kafka_may_decrypt(const kafka_direction *direction, const packet_info *pinfo);

/** Receives the next bytes of a direction that carries TLS. Any that precede them are lost. */
void kafka_decrypt_chunk(kafka_direction *direction, kafka_call *call, uint64_t position, const kafka_chunk *chunk);

/**
 * Receives a segment of `call->direction`, which is not known to carry TLS or Kafka. A busy connection may have no
 * segment that begins with a record. The first right tag then shows that it is TLS.
 */
void kafka_try_decrypting(kafka_call *call, const kafka_tcp_segment *segment);

/** Passes on what the record layer holds of a direction, without waiting for keys or for the end of a record. */
void kafka_flush_decryption(kafka_direction *direction, kafka_call *call, bool is_capture_end);

/** Might that pass on anything? */
bool kafka_holds_records(const kafka_direction *direction);

/** Does the record layer have the key of the direction, or is that to be expected from the other direction's? */
bool kafka_is_being_decrypted(const kafka_direction *direction);

/** Is the direction's last plaintext followed by bytes that are not captured? */
bool kafka_has_lost_records(const kafka_direction *direction);

/** Does the connection need nothing more of Wireshark's TLS dissector? */
bool kafka_decrypts_alone(const kafka_connection *connection);

void kafka_free_decryption(kafka_connection *connection);

#endif
