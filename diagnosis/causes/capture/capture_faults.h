/* capture_faults.h
 * What all findings about unread bytes have in common
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_CAPTURE_FAULTS_H
#define KAFKA_DIAGNOSIS_CAPTURE_FAULTS_H

#include "conversation/connection.h"
#include "diagnosis/core/runs.h"

/** All bytes of a connection as one fault, at its last frame with data. That frame is 0 if there is none. */
kafka_fault kafka_fault_of_all_bytes(const kafka_connection *connection);

/** One kind of fault in a capture. Initially zero. */
typedef struct {
    kafka_run connections; /* It has one event for each affected connection. */
    uint64_t bytes;
} kafka_fault_total;

/** Adds the fault of a connection, unless it has no bytes. */
void kafka_add_to_total(kafka_fault_total *total, const kafka_connection *connection, kafka_fault fault);

/** The finding for a total. */
kafka_occurrence kafka_occurrence_of_faults(const kafka_fault_total *total, kafka_cause *cause,
                                            kafka_severity severity);

/** A sentence with the bytes and connections of a total. `state` is what it says of the bytes. */
const char *kafka_extent_of_faults(const kafka_fault_total *total, const char *state);

#endif
