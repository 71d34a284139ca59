/* routine_errors.h
 * Which errors the commands treat as normal steps of the protocol
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STATISTICS_ROUTINE_ERRORS_H
#define KAFKA_STATISTICS_ROUTINE_ERRORS_H

#include "summary/message_summary.h"

/** Returns whether an error code in this response is a normal step of the protocol. All commands follow this rule. */
bool kafka_is_routine_error(const kafka_message_summary *response, int16_t code);

#endif
