/* missed_parts.h
 * Whose traffic could not be read, so that a command can apply its selectors to that
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_MISSED_PARTS_H
#define KAFKA_STATISTICS_MISSED_PARTS_H

#include "conversation/connection.h"

/** Keeps what kafka_missed_of() now says of both sides, and sets `has_missed_parts`. */
void kafka_update_missed_parts(kafka_connection *connection);

/** For a connection that has missed parts: they may be those of this client too. `client_id` may be NULL. */
void kafka_add_missed_client(const kafka_connection *connection, const char *client_id);

/** Adds encrypted requests on a stream that was not followed, because its port became known as a broker's too late. */
void kafka_add_encrypted_stream(uint32_t stream, const kafka_opening *opening, uint16_t server_port, uint32_t frame);

/**
 * Prints a line for each side, kind and client ID, and for an unknown version also for each API:
 *
 *   {"type":"missed_part","kind":"packets","is_request":true,"client":"10.0.0.1","client_id":"shop",
 *    "broker":"10.0.0.2:9092","api":null,"may_have_records":true,"frame":7}
 *
 * Of lines that differ only in their frames, the first is printed. A second leg has none, because it repeats another
 * connection.
 */
void kafka_print_missed_parts(void);

#endif
