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

/**
 * Returns the nanoseconds from a request to its response in `frame`, at least 0. Returns KAFKA_ABSENT if `exchange` is
 * NULL, if either message is missing, or if the capture's clock steps between them.
 */
static inline int64_t
kafka_response_time(const kafka_exchange *exchange, uint32_t frame, const nstime_t *when)
{
    if (!exchange || exchange->request_frame == 0 || frame == 0 ||
        kafka_clock_steps_between(exchange->request_frame, frame))
        return KAFKA_ABSENT;
    return MAX(kafka_nanoseconds(when) - kafka_nanoseconds(&exchange->request_time), 0);
}

#endif
