/* checks.h
 * Checks a message against the rules in violations.h
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_RULES_CHECKS_H
#define KAFKA_DIAGNOSIS_RULES_CHECKS_H

#include "message/context.h"

/** Adds the violations of a message to its complete summary. First pass only, before the cluster model sees it. */
void kafka_check_rules(kafka_dissection *m);

/** Adds the violation of a whole message that is a misfit, or has a flaw or a likely mistake. */
void kafka_report_encoding(kafka_dissection *m, const kafka_message *body);

/** Checks the size of a paired message that is incomplete or does not fit, on a connection that lacks no bytes. */
void kafka_check_size(kafka_dissection *m);

/**
 * For the message after one that kafka_check_size() has put into `overrun_frames`. Returns whether the size of that one
 * counts itself, so that this one was read from the wrong byte on.
 */
bool kafka_check_previous_size(kafka_dissection *m, bool has_request);

/** Adds the violations in the records of a complete message to its summary, within the budget of sampling.h. */
void kafka_check_batch_rules(kafka_dissection *m);

#endif
