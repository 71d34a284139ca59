/* broker_ports.h
 * Which ports may be those of brokers
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OBSERVER_BROKER_PORTS_H
#define KAFKA_OBSERVER_BROKER_PORTS_H

#include <stdbool.h>
#include <stdint.h>

/** Is the port assigned to Kafka, advertised, known to carry Kafka messages, or customary (diagnosis/README.md)? */
bool kafka_may_be_broker(uint32_t port);

#endif
