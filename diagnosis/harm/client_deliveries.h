/* client_deliveries.h
 * Which fetched records are new to their reader
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_CLIENT_DELIVERIES_H
#define KAFKA_DIAGNOSIS_HARM_CLIENT_DELIVERIES_H

#include "client_usage.h"

/** Applies a partition of a response, which must have records, to `to_client` and `to_group`. */
void kafka_count_delivery(const kafka_event *event, kafka_usage *usage, const kafka_partition_row *row);

#endif
