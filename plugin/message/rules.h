/* rules.h
 * Checks a message against the rules in summary/violations.h
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_RULES_H
#define KAFKA_MESSAGE_RULES_H

#include "context.h"

/** Adds the violations of a message to its complete summary. First pass only, before the cluster model sees it. */
void kafka_check_rules(kafka_dissection *m);

/** Was the body misread, because the message has the other version of its header? On any pass. */
bool kafka_has_other_header(const kafka_dissection *m);

#endif
