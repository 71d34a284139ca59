/* foreign_ports.h
 * Finds plaintext Kafka on the ports that Wireshark assigns to other protocols
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_FOREIGN_PORTS_H
#define KAFKA_STREAM_FOREIGN_PORTS_H

#include "opening/record.h"

/*
 * TCP tries the dissectors of both ports before any heuristic, and many of them accept any bytes. But it tries the
 * dissector of the conversation even earlier. So at the SYN, such a conversation gets a "probe" as its dissector. The
 * probe passes a Kafka client's bytes to Kafka's dissector, and rejects all others, which then go to the port's owner.
 *
 * If the SYN was not captured, or there is a tunnel, the owner has already had a segment when the postdissector
 * recognizes it.
 */

/** First pass: receives a client's SYN, and sets the probe if one of the ports is another protocol's. */
void kafka_watch_foreign_ports(packet_info *pinfo, const kafka_opening *opening);

/** Called once, when plugins hand off. */
void kafka_handoff_foreign_ports(void);

#endif
