/* broker_ports.h
 * Which ports may be those of brokers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OBSERVER_BROKER_PORTS_H
#define KAFKA_OBSERVER_BROKER_PORTS_H

#include <stdbool.h>
#include <stdint.h>

#include <epan/packet.h>

#include "wireshark/tcp_segment.h"

/** Is the port assigned to Kafka, advertised, known to carry Kafka messages, or customary (docs/diagnosis.md)? */
bool kafka_may_be_broker(uint32_t port);

/** Counts a TCP segment without such a port. */
void kafka_count_other_segment(const packet_info *pinfo);

/** The port with the most of those segments; 0 if there are none, or if no findings are listed. */
uint32_t kafka_busiest_other_port(void);

/**
 * Counts a frame of no known connection if the snapshot length leaves too little of it to recognize Kafka. `segment` is
 * NULL if no TCP header was found.
 */
void kafka_count_cut_frame(const packet_info *pinfo, const kafka_tcp_segment *segment);

/** The number of those frames; 0 if no findings are listed. */
uint64_t kafka_cut_frames(void);

#endif
