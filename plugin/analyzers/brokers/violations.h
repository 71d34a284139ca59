/* violations.h
 * A client or a broker breaks a rule of the protocol
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_ANALYZERS_BROKERS_VIOLATIONS_H
#define KAFKA_ANALYZERS_BROKERS_VIOLATIONS_H

#include "analysis/findings.h"
#include "summary/violations.h"

/** The form of the cause protocol_violation for a rule. */
kafka_cause *kafka_cause_of_rule(kafka_rule_id id);

#endif
