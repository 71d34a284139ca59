/* broker_ports.h
 * Which ports may be those of brokers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OBSERVER_BROKER_PORTS_H
#define KAFKA_OBSERVER_BROKER_PORTS_H

#include <epan/packet.h>
#include <stdint.h>

#include "opening/record.h"

/** Is the port assigned to Kafka, advertised, known to carry Kafka, or customary and free (diagnosis/README.md)? */
bool kafka_may_be_broker(uint32_t port);

/** Does kafka_may_be_broker() hold, or is the port customary for brokers with TLS although another protocol has it? */
bool kafka_may_be_tls_broker(uint32_t port);

/** Does the table tcp.port have the dissector of another protocol at the port? TLS does not count. */
bool kafka_is_foreign_port(uint32_t port);

/** Is that protocol HTTP? */
bool kafka_is_http_port(uint32_t port);

/** Does that table have TLS at the port, as for 443? A port that may be Kafka's does not count. */
bool kafka_is_tls_port(uint32_t port);

/** The server's port. If the capture begins in the middle of the connection, the ports themselves decide. */
uint32_t kafka_likely_server_port(const kafka_opening *opening);

/**
 * Does the beginning of the connection show another protocol? An offer of HTTP in ALPN counts only if no broker may
 * have the server's port, or that of the tunnel's target. An offer of HTTP/2 also counts on a port that is only
 * customary.
 */
bool kafka_has_other_protocol(const kafka_opening *opening);

/** Does the connection have TLS that may carry Kafka? No other TLS is reported as unread. */
bool kafka_may_be_kafka_in_tls(const kafka_opening *opening);

/**
 * Is one end of a TCP packet without SYN at such a port, and may that end be the server? If so, sets `is_destination`.
 * A client's port can be any, so the SYN decides if it was captured, and else the port of another service.
 */
bool kafka_find_broker_end(packet_info *pinfo, bool *is_destination);

/** Makes the next call look at Wireshark's tables of ports again. */
void kafka_forget_port_uses(void);

#endif
