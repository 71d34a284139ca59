/* gaps.h
 * What a capture has missed of a connection, as far as the first pass has come
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_CONVERSATION_GAPS_H
#define KAFKA_CONVERSATION_GAPS_H

#include "connection.h"

/** Two faults as one. It begins where `a` does, unless that has no bytes. */
kafka_fault kafka_sum_faults(kafka_fault a, kafka_fault b);

/** The missing bytes of a direction that a better capture would have. */
kafka_fault kafka_missing_in_capture(const kafka_direction *direction);

/**
 * Is there evidence that the capture has dropped payload of a direction? That takes packets of both sides, and a late
 * segment can withdraw it.
 */
bool kafka_has_gap(const kafka_direction *direction);

/**
 * Unlike `last_gap`, these leave out a hole that was filled later, and a message that its receiver never got in full.
 * They also leave out requests that the snapshot length has cut, which is usual for those with records.
 */
kafka_losses kafka_losses_of(const kafka_connection *connection);

/** Do the sequence numbers show payload of a direction, of which the capture has nothing? */
bool kafka_lacks_all_payload(const kafka_direction *direction);

/** Has one side sent something, although the capture has only packets of the other? */
bool kafka_lacks_direction(const kafka_connection *connection);

/** Does the connection have TLS that stays encrypted, other than a handshake that has failed? */
bool kafka_lacks_plaintext(const kafka_connection *connection);

/** Has the broker sent TLS records since this frame that stay encrypted, and so may hide a response? */
bool kafka_is_undecrypted_since(const kafka_connection *connection, uint32_t frame);

#endif
