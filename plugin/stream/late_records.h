/* late_records.h
 * Reads the TLS records that are captured after their hole was given up
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_LATE_RECORDS_H
#define KAFKA_STREAM_LATE_RECORDS_H

#include "framer.h"

/*
 * A capture may have a segment after the ACK for it, if the directions have passed different queues. The record layer
 * has then moved on. As in plaintext, what arrives in the hole is read by itself.
 */

typedef struct kafka_late_records kafka_late_records;

/** To be called when the record layer has been told of a hole up to `end`. Returns NULL if it has no secrets. */
kafka_late_records *kafka_await_late_records(kafka_direction *direction, uint64_t end);

/** Receives the next bytes of the hole. Those that cannot be decrypted count as passed over. */
void kafka_read_late_records(kafka_late_records *late, const kafka_call *call, uint64_t position,
                             const kafka_chunk *chunk);

/** `late` may be NULL. */
void kafka_free_late_records(kafka_late_records *late);

#endif
