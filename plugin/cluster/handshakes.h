/* handshakes.h
 * The plaintext part of a connection's TLS handshake
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_HANDSHAKES_H
#define KAFKA_CLUSTER_HANDSHAKES_H

#include "connections.h"

/** Applies a segment with new payload, after conversation/sequence.h has. The name in SNI becomes the dialed endpoint.
 */
void kafka_update_handshake(packet_info *pinfo, kafka_direction *direction, const kafka_tcp_segment *segment);

#endif
