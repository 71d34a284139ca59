/* rule_causes.h
 * The cause protocol_violation, in a form for each rule
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CORE_RULE_CAUSES_H
#define KAFKA_DIAGNOSIS_CORE_RULE_CAUSES_H

#include "findings.h"
#include "diagnosis/rules/violations.h"

/** Only for registration. */
extern kafka_cause kafka_protocol_violation;

/** The kinds of messages whose violations have different consequences. */
typedef enum {
    KAFKA_IN_REQUEST,
    KAFKA_IN_RESPONSE,
    KAFKA_IN_FETCHED, /* a response that can have records */
    KAFKA_CARRIERS
} kafka_carrier;

/** The form of the cause protocol_violation for a rule that such a message breaks. */
kafka_cause *kafka_cause_of_rule(kafka_rule_id id, kafka_carrier carrier);

#endif
