/* host_names.h
 * Host names and their addresses, from the DNS answers in the capture
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CLUSTER_HOST_NAMES_H
#define KAFKA_CLUSTER_HOST_NAMES_H

#include "brokers.h"

/** `name` has this address. Both are terminated strings from the wire. */
void kafka_add_address(const char *name, const char *ip_address);

/** The only advertised endpoint whose name has this address and which has its port; or else the address itself. */
kafka_broker *kafka_name_of_address(kafka_broker *endpoint);

/** Is the name of an advertised endpoint known to stand for other addresses than this one? */
bool kafka_is_elsewhere(const kafka_broker *advertised, const kafka_broker *endpoint);

#endif
