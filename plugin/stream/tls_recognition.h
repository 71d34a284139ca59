/* tls_recognition.h
 * Recognizes Kafka in TLS on any port, if Wireshark's TLS dissector has not decrypted it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_TLS_RECOGNITION_H
#define KAFKA_STREAM_TLS_RECOGNITION_H

#include "conversation/connection.h"

/*
 * Wireshark's dissector calls Kafka's heuristic only for the records that it decrypts. It decrypts none if a segment of
 * the handshake is lost or late, or if the keys follow the handshake in the file.
 */

/** First pass: receives a segment after a ClientHello. If it has a Kafka request, begins and returns its direction. */
kafka_direction *kafka_recognize_tls_segment(packet_info *pinfo, const kafka_tcp_segment *segment,
                                             kafka_opening *opening);

/** First pass: does a segment without a connection or a handshake have a key that has opened one on a broker's port? */
bool kafka_has_key_of_other_leg(packet_info *pinfo, const kafka_tcp_segment *segment, bool *is_from_client);

#endif
