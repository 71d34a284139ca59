/* handovers.h
 * Whether another consumer has gone on with a partition where one has left off
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_HANDOVERS_H
#define KAFKA_DIAGNOSIS_HARM_HANDOVERS_H

#include "ledger.h"

/*
 * A Fetch request names no group, so only a group's coordinator sees a rebalance. Any other broker sees that one client
 * stops fetching a partition, and that another one begins at the same offset.
 */

/** To be called for each partition of a consumer's Fetch request, before that is entered in the ledger. */
void kafka_note_fetch_position(const kafka_event *event, kafka_reading *reading, int64_t offset);

/**
 * When the capture ends: has another client taken over the partition within seconds of the reader's last work, at the
 * time `last`? If so, it cannot be the successor of another reader too.
 */
bool kafka_claim_handover(const kafka_reading *reading, int64_t last);

/** Has another client begun at this one's offset in any partition around the time `last`? */
bool kafka_has_handed_over(const kafka_client *client, int64_t last);

#endif
