/* transport_fields.h
 * What a message shows of its way over the wire
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_TRANSPORT_FIELDS_H
#define KAFKA_MESSAGE_TRANSPORT_FIELDS_H

#include "summary/message_summary.h"

/** Marks a message that is incomplete or on a second leg, after its summary is in the Info column. */
void kafka_show_transport(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const kafka_message_summary *message,
                          const kafka_transport *transport);

/** The name of a reason, such as "lost_segment"; "" for a complete message. */
const char *kafka_incomplete_name(kafka_incomplete reason);

/** Registers the fields. */
void kafka_register_transport_fields(void);

#endif
