/* capture_point.h
 * Whether the capture was taken at a broker
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_CAPTURE_POINT_H
#define KAFKA_DIAGNOSIS_HARM_CAPTURE_POINT_H

#include <stdbool.h>

/**
 * True if exactly one host takes part in all Kafka connections so far, and that host is a broker. The capture then
 * shows all clients of that broker, but none of their traffic with other brokers.
 */
bool kafka_is_captured_at_broker(void);

#endif
