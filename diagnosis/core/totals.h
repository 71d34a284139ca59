/* totals.h
 * What the connections of the capture add up to
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CORE_TOTALS_H
#define KAFKA_DIAGNOSIS_CORE_TOTALS_H

#include "cluster/connections.h"

typedef struct {
    uint64_t connections, messages;
    unsigned endpoints;
} kafka_totals;

/** Adds a connection that is retired, or that the end of the capture finds. */
void kafka_add_to_totals(const kafka_connection *connection);

kafka_totals kafka_capture_totals(void);

#endif
