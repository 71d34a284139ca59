/* record_age.h
 * Producers whose records are older and older when they are sent
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_RECORD_AGE_H
#define KAFKA_DIAGNOSIS_HARM_RECORD_AGE_H

#include "diagnosis/model/liveness.h"
#include "goals.h"

/** What a client sends to a topic. An age is that of the newest record in a batch. */
typedef struct {
    int64_t least_age;
    kafka_sighting fresh; /* the last request that was about as fresh as that; zero: none */
    int64_t fresh_age;

    /* Since then */
    int64_t age, newest;        /* of the last old batch that was counted, and its timestamp */
    int64_t counted;            /* when that was */
    unsigned seconds;           /* with such a batch */
    uint64_t bytes;             /* of all batches */
    int64_t sending, at_broker; /* the times of their exchanges, summed over all connections */
} kafka_send_queue;

/** For on_setback, with the kind KAFKA_QUEUED. */
const kafka_send_queue *kafka_send_queue_of(const kafka_episode *episode);

#endif
