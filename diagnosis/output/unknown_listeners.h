/* unknown_listeners.h
 * Reports the endpoints that may belong to a selected broker, although the capture does not show it
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_OUTPUT_UNKNOWN_LISTENERS_H
#define KAFKA_DIAGNOSIS_OUTPUT_UNKNOWN_LISTENERS_H

#include "cluster/brokers.h"

/**
 * With the switch facts, prints {"type":"unknown_listener","broker":"HOST:PORT"} for each unselected endpoint that may
 * belong to the node ID or host name in `selector`. A Metadata response lists only the listener on which it is sent.
 */
void kafka_print_unknown_listeners(const char *selector, bool (*is_selected)(const kafka_broker *));

#endif
