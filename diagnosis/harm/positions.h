/* positions.h
 * The offsets from which a reader's lags count, if the capture may lack the messages that have moved them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_POSITIONS_H
#define KAFKA_DIAGNOSIS_HARM_POSITIONS_H

#include "ledger.h"

/** The reader is at this offset or before it, so a lag from there is never too high. */
typedef struct {
    int64_t offset; /* KAFKA_ABSENT: there is no such bound */
    bool is_exact;
} kafka_position;

/** How far it has fetched. */
kafka_position kafka_fetched_position(const kafka_reading *reading);

/** How far it has committed. */
kafka_position kafka_committed_position(const kafka_reading *reading);

/** Notes a commit whose outcome will arrive on the connection of `awaited`. */
void kafka_await_commit(kafka_reading *reading, int64_t offset, kafka_sighting awaited);

/** The commits that were awaited until this frame have ended. `has_effect` says that the last one was applied. */
void kafka_end_awaited_commits(kafka_reading *reading, uint32_t frame, bool has_effect);

#endif
