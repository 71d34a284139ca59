/* time_parts.h
 * Splits the time of an exchange into sending, queueing, the broker's own time and receiving
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_TIME_PARTS_H
#define KAFKA_SUMMARY_TIME_PARTS_H

#include "message_summary.h"

/** Attaches its exchange to a summary, and fills `times` of a response. */
void kafka_set_exchange(kafka_message_summary *message, kafka_exchange *exchange, const kafka_api *api);

#endif
