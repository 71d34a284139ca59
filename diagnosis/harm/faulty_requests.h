/* faulty_requests.h
 * The requests whose violation of the protocol can explain why they get no response
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_FAULTY_REQUESTS_H
#define KAFKA_DIAGNOSIS_HARM_FAULTY_REQUESTS_H

#include "diagnosis/core/analyzer.h"

/**
 * May the broker have failed on a violation in this request, which is the oldest one without a response? It has not if
 * it has answered an earlier request with the same violation on that connection.
 */
bool kafka_may_choke_on(const kafka_connection *connection, const kafka_request *request);

/** The variant of a finding about the missing responses to such requests. */
extern const char kafka_after_violation[];

#endif
