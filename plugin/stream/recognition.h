/* recognition.h
 * Recognizes what a Kafka client sends, and takes over its connection
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_RECOGNITION_H
#define KAFKA_STREAM_RECOGNITION_H

#include "conversation/connection.h"

/** A quick test that most other traffic fails: could kafka_is_from_kafka_client() accept these bytes? */
bool kafka_may_be_from_kafka_client(const uint8_t *bytes, uint32_t captured);

/**
 * Does `tvb` begin with a Kerberos token for Kafka, or with a request that is followed by nothing but requests?
 * A trial must find nothing wrong in that request (conversation/heuristics.h). If it is unfinished, it must also have
 * the evidence of conversation/evidence.h.
 *
 * A response with a small correlation ID and zeros after it can be read as a Produce request without a client ID. So
 * set `needs_client_id` if the bytes may come from the server.
 */
bool kafka_is_from_kafka_client(tvbuff_t *tvb, packet_info *pinfo, bool needs_client_id);

/** Gives the connection to Kafka's dissector, from this frame and this sequence number of the wire on. */
void kafka_adopt_connection(kafka_direction *direction, packet_info *pinfo, uint32_t sequence);

/** Does the plaintext of a TLS record begin with a request, perhaps after a preamble? */
bool kafka_is_request_in_tls(tvbuff_t *tvb, packet_info *pinfo);

/** Has the user left the heuristic "Kafka over TLS" enabled? */
bool kafka_has_heuristic_in_tls(void);

#endif
