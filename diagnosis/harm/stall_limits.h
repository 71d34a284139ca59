/* stall_limits.h
 * How long any kind of group may leave records waiting
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_DIAGNOSIS_HARM_STALL_LIMITS_H
#define KAFKA_DIAGNOSIS_HARM_STALL_LIMITS_H

#include "ledger.h"

#define KAFKA_MIN_STALL     (20 * KAFKA_SECOND) /* a deploy of static members stops a partition for some seconds */
#define KAFKA_POLL_INTERVAL (5 * KAFKA_MINUTE)  /* the default of max.poll.interval.ms */
#define KAFKA_MAX_FETCH_GAP (5 * KAFKA_SECOND)  /* between the requests of a consumer that keeps fetching */
#define KAFKA_STALL_FACTOR  2                   /* by which an alarming stall exceeds the longest one that has ended */

/** Has the group recovered from a stall that was about as long? */
static inline bool
kafka_is_usual_stall(const kafka_account *account, int64_t duration, int64_t patience)
{
    return duration <= MIN(KAFKA_STALL_FACTOR * account->longest_stall, patience);
}

#endif
