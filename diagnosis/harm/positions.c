/* positions.c
 * The offsets from which a reader's lags count, if the capture may lack the messages that have moved them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "positions.h"

/* Does the end of the partition come from a later part of a joined file? */
static bool
is_end_of_later_part(const kafka_reading *reading, uint32_t frame)
{
    const kafka_subscription *subscription = reading->subscription;

    if (!kafka_part_ends_between(frame, kafka_now.frame))
        return false;

    const kafka_log *log = kafka_find_log(subscription->account->cluster, subscription->topic, reading->partition);
    return log && kafka_part_ends_between(frame, log->grown.when.frame);
}

/* A reader that has reached the end of its partition cannot be further, whatever the capture has lost. */
static bool
has_lag(const kafka_reading *reading, int64_t offset)
{
    return kafka_lag_from(reading, offset) > 0;
}

kafka_position
kafka_fetched_position(const kafka_reading *reading)
{
    bool may_have_moved = kafka_last_loss(kafka_losses_at(reading->source.connection)) > reading->fetched_in ||
                          is_end_of_later_part(reading, reading->fetched_in);

    if (may_have_moved && has_lag(reading, reading->fetched))
        return (kafka_position){ KAFKA_ABSENT, false };
    return (kafka_position){ reading->fetched, true };
}

static bool
may_lack_outcome(const kafka_reading *reading)
{
    const kafka_sighting *since = &reading->awaited.since;

    return kafka_last_loss(kafka_losses_at(since->connection)) > since->when.frame;
}

/* A member that has lost its connection to the coordinator commits on the one that has its heartbeats. */
static bool
may_lack_commit_request(const kafka_reading *reading)
{
    const kafka_account *account = reading->subscription->account;
    const kafka_sighting *source = &reading->commit_source;
    uint32_t frame = source->when.frame;

    if (account->cut_commit > frame || kafka_losses_at(source->connection).requests > frame)
        return true;
    if (!kafka_open_connection(source->connection) && kafka_losses_at(account->heartbeat.connection).requests > frame)
        return true;
    return is_end_of_later_part(reading, frame);
}

/* An unseen commit can be only of records that the reader has fetched. */
kafka_position
kafka_committed_position(const kafka_reading *reading)
{
    kafka_position position = { reading->committed, true };

    if (reading->committed < 0)
        return position;
    if (reading->awaited.offset > reading->committed && may_lack_outcome(reading))
        position = (kafka_position){ reading->awaited.offset, false };
    if (may_lack_commit_request(reading) && has_lag(reading, position.offset)) {
        int64_t fetched = kafka_fetched_position(reading).offset;
        position = (kafka_position){ fetched >= 0 ? MAX(fetched, position.offset) : KAFKA_ABSENT, false };
    }
    return position;
}

void
kafka_await_commit(kafka_reading *reading, int64_t offset, kafka_sighting awaited)
{
    if (!may_lack_outcome(reading))
        reading->awaited.since = awaited;
    reading->awaited.offset = MAX(reading->awaited.offset, offset);
    reading->awaited.last_frame = awaited.when.frame;
}

void
kafka_end_awaited_commits(kafka_reading *reading, uint32_t frame, bool has_effect)
{
    if (frame >= reading->awaited.last_frame && (has_effect || !may_lack_outcome(reading)))
        reading->awaited = (kafka_awaited_commit){ 0 };
}
