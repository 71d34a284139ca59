/* leg_fields.h
 * The fields that tie the two legs of an exchange together
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_LEG_FIELDS_H
#define KAFKA_MESSAGE_LEG_FIELDS_H

#include "summary/message_summary.h"

/** Can anybody see or use one of them? */
bool kafka_leg_fields_are_referenced(const proto_tree *tree);

/** Marks a message on a second leg, links it to its twins, and adds the time of a gateway. */
void kafka_show_legs(tvbuff_t *tvb, proto_tree *tree, const kafka_message_summary *message);

void kafka_register_leg_fields(void);

#endif
