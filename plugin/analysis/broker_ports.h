/* broker_ports.h
 * Which ports may be those of brokers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_ANALYSIS_BROKER_PORTS_H
#define KAFKA_ANALYSIS_BROKER_PORTS_H

#include <stdbool.h>
#include <stdint.h>

#include <epan/packet.h>

/** Is the port assigned to Kafka, advertised, known to carry Kafka messages, or customary (docs/diagnosis.md)? */
bool kafka_may_be_broker(uint32_t port);

/** Counts a TCP segment without such a port. */
void kafka_count_other_segment(const packet_info *pinfo);

/** The port with the most of those segments; 0 if there are none, or if no findings are listed. */
uint32_t kafka_busiest_other_port(void);

#endif
