/* parties.h
 * Who a request is from or about, also for its response: client, group, transaction, producer
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_PARTIES_H
#define KAFKA_MESSAGE_PARTIES_H

#include "summary/message_summary.h"

/**
 * Keeps the first client, group, transaction and producer of a message with its exchange. Texts of more than 32,767
 * bytes are left out. A request without a client ID has that of the connection's previous request (KIP-1313).
 */
void kafka_keep_parties(kafka_exchange *exchange, const kafka_message_summary *message, wmem_allocator_t *pool);

/** Gives an exchange a client ID unless it has one. `client_id` is from kafka_keep_text(), or NULL. */
void kafka_supply_client_id(kafka_exchange *exchange, const char *client_id);

/** Keeps the client's software with the connection, if the message names it. */
void kafka_keep_software(const kafka_message_summary *message, wmem_allocator_t *pool);

/** Adds hidden items for those that a filter or a column refers to. `tree` may be NULL. */
void kafka_show_parties(proto_tree *tree, tvbuff_t *tvb, const kafka_message_summary *message);

/** Registers their fields: kafka.exchange.… */
void kafka_register_parties(void);

#endif
