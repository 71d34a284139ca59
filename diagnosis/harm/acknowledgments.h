/* acknowledgments.h
 * The acknowledged side of the ledger: offsets that are given to two different batches
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_ACKNOWLEDGMENTS_H
#define KAFKA_DIAGNOSIS_HARM_ACKNOWLEDGMENTS_H

#include "diagnosis/model/liveness.h"
#include "goals.h"

/** What proves a setback of the kind KAFKA_DROPPED. */
typedef struct {
    bool is_false_retry; /* the later batch is lost, which has the sequence number of the earlier; else the earlier */
    kafka_sighting earlier; /* the acknowledgment that the current response contradicts */
    int32_t partition;
    int64_t offset, end;         /* that the later batch has got, and up to which the partition had been acknowledged */
    int64_t records;             /* at least this many are lost; false retries add up for a client and a topic */
    kafka_producer producer;     /* of the later batch */
    int32_t former_epoch, epoch; /* of the leader; KAFKA_ABSENT: unknown */
    bool has_acks_all;           /* the earlier batch */
} kafka_loss;

/** For on_setback. */
const kafka_loss *kafka_loss_of(const kafka_episode *episode);

#endif
