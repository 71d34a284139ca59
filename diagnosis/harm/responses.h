/* responses.h
 * Whether a response is a success
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_RESPONSES_H
#define KAFKA_DIAGNOSIS_HARM_RESPONSES_H

#include "diagnosis/core/analyzer.h"

/** Is this error code, in this exchange, an answer that the client expects and counts as no failure? */
bool kafka_is_expected_error(const kafka_exchange *exchange, int16_t code);

/** Had the partition of a Produce response a setback before this response, with no success since? */
bool kafka_was_failing(const kafka_event *event, const kafka_partition_row *row);

#endif
