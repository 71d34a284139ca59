/* packet-kafka.h
 * Registers the Kafka dissector
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_PACKET_KAFKA_H
#define KAFKA_PACKET_KAFKA_H

/* The built-in dissector has the names proto_register_kafka() and proto_reg_handoff_kafka(). */

void proto_register_kafkashark(void);
void proto_reg_handoff_kafkashark(void);

#endif
