/* rules.h
 * Checks a message against the rules in violations.h
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_RULES_RULES_H
#define KAFKA_DIAGNOSIS_RULES_RULES_H

#include "message/context.h"

/** Adds the violations of a message to its complete summary. First pass only, before the cluster model sees it. */
void kafka_check_rules(kafka_dissection *m);

#endif
