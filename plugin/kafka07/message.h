/* message.h
 * The protocol of Kafka 0.7
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_KAFKA07_MESSAGE_H
#define KAFKA_KAFKA07_MESSAGE_H

#include "conversation/conversation.h"

/*
 * Messages begin with their size, as in later versions, but have neither a version nor a correlation ID: a request
 * begins with its type and a topic name, and responses come in the order of the requests. A connection has one protocol
 * or the other (kafka_conversation.framing). Source: the page on the 0.7 wire format in Kafka's wiki, and the source
 * code of Kafka 0.7.2.
 */

/** Dissects the message that fills `tvb`, including its size. Returns its captured length. */
int kafka_legacy_dissect_message(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, kafka_conversation *conversation,
                                 const kafka_transport *transport);

/** Registers the fields of messages; those of the schemas must already be registered. */
void kafka_register_legacy(void);

#endif
