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

/**
 * Prints a line for each side and kind, and for an unknown version also for each API:
 *
 *   {"type":"missed_part","kind":"packets","is_request":true,"client":"10.0.0.1","client_id":"shop",
 *    "broker":"10.0.0.2:9092","api":null,"frame":7}
 *
 * Of lines that differ only in their frames, the first is printed. A second leg has none, because it repeats another
 * connection.
 */
void kafka_print_missed_parts(void);

#endif
