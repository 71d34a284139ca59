/* other_protocols.h
 * Connections to a usual port of Kafka that carry something else
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_MODEL_OTHER_PROTOCOLS_H
#define KAFKA_DIAGNOSIS_MODEL_OTHER_PROTOCOLS_H

#include "cluster/connections.h"

/**
 * Examines a segment with new bytes, which is given without its preamble, of a connection that has had no Kafka
 * message. If it shows another protocol, the connection becomes foreign, until a Kafka message is found on it. Its
 * endpoint does only if the server speaks that protocol: anybody can send HTTP to a broker.
 */
void kafka_look_for_other_protocol(const packet_info *pinfo, const kafka_direction *direction,
                                   const kafka_tcp_segment *segment, uint32_t new_bytes);

#endif
