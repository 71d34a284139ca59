/* observer.h
 * How a message learns of its batches, and adds what other messages say of them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDS_OBSERVER_H
#define KAFKA_RECORDS_OBSERVER_H

#include "types/reader.h"

/** Offsets are in the message. */
typedef struct kafka_batch_observer {
    /** Called for the content of a records field before it is dissected, also if it is not. */
    void (*on_records)(void *context, const kafka_reader *r, uint32_t offset, uint32_t length);
    /** Adds generated items to the batch or message at `offset`. True if its transaction was aborted. */
    bool (*on_batch)(void *context, proto_tree *tree, uint32_t offset);
    void *context;
} kafka_batch_observer;

/** Calls on_batch() for the batch or message at which the reader stands, if it has an observer. */
static inline bool
kafka_observe_batch(const kafka_reader *r, proto_tree *tree)
{
    return r->observer && r->observer->on_batch(r->observer->context, tree, r->offset);
}

#endif
