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

/** The finding for a run that has one entry for each affected connection, and their bytes as its amount. */
kafka_occurrence kafka_occurrence_of_faults(const kafka_run *total, kafka_cause *cause, kafka_severity severity);

/** A sentence with the bytes and connections of such a run. `state` is what it says of the bytes. */
const char *kafka_extent_of_faults(const kafka_run *total, const char *state);

#endif
