/* batch_rules.h
 * Checks produced and fetched batches
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_RULES_BATCH_RULES_H
#define KAFKA_DIAGNOSIS_RULES_BATCH_RULES_H

#include "message/context.h"

/** Adds the violations in the records of a complete message to its summary, within the budget of sampling.h. */
void kafka_check_batch_rules(kafka_dissection *m);

#endif
