/* broker_down.h
 * What the analyzers of stopped brokers share
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CAUSES_NODES_BROKER_DOWN_H
#define KAFKA_DIAGNOSIS_CAUSES_NODES_BROKER_DOWN_H

#include "diagnosis/core/analyzer.h"

/* Nothing that is over sooner has waited for a session to expire. */
#define KAFKA_MIN_FAILOVER  (3 * KAFKA_SECOND)
/* Until the last client has noticed a failover. This is the default of request.timeout.ms. */
#define KAFKA_MAX_AFTERMATH (30 * KAFKA_SECOND)

extern kafka_cause kafka_broker_down;

/** Does TCP show an outage of an endpoint that is, or may be, this node's? */
bool kafka_may_show_outage(const kafka_node *node);

/** The advice for a broker of this cluster that has stopped for an unknown reason. It is a lasting text. */
const char *kafka_advice_for_failover(const kafka_broker *survivor);

#endif
