/* unanswered.h
 * Counts requests without a response
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_UNANSWERED_H
#define KAFKA_STATISTICS_UNANSWERED_H

#include "message/tap.h"

/*
 * On the first pass over a file, nobody knows which request will get a response. So tables count them just before
 * Wireshark draws them, by what is known then; a display filter may have kept the responses from a table.
 */

/** Changes the number of requests without a response in a table, of an API (NULL: unknown), by 1 or -1. */
typedef void (*kafka_change_unanswered)(void *table, const kafka_exchange *exchange, const kafka_api *api, int change);

/** Is it a request that has no response yet, but expects one? Malformed messages don't count. */
bool kafka_lacks_response(const kafka_message_summary *message);

/**
 * To be called for each such request that a table receives. Only tshark keeps its tables to the end, so only there may
 * `change` be called later. The window counts a request only when it visits the frame, and not when that arrives.
 */
void kafka_note_request(void *table, const kafka_message_summary *message, kafka_change_unanswered change);

/** Initializes the list of tables. Called once. */
void kafka_register_unanswered(void);

/** Brings all tables up to date, after the messages that the end of the capture has cut. */
void kafka_update_unanswered(void);

#endif
