/* message.h
 * Dissects a message: size, header, body
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_MESSAGE_H
#define KAFKA_MESSAGE_MESSAGE_H

#include "conversation/conversation.h"

/** Dissects the message that fills `tvb`, including its size. Returns its captured length. */
int kafka_dissect_message(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, kafka_conversation *conversation,
                          const kafka_transport *transport);

/** Registers the fields of a message. */
void kafka_register_message(void);

/** The preference: a message that does not decode shows the values that were read before the error. */
extern kafka_pref_bool kafka_shows_malformed_values;

#endif
