/* time_range.h
 * The selectors from= and until= of -z kafka,only
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_MESSAGE_TIME_RANGE_H
#define KAFKA_MESSAGE_TIME_RANGE_H

#include <stdint.h>

/**
 * Sets the beginning or the end of the range. The text is start+N, midnight+N or epoch+N, for N nanoseconds after the
 * capture's first frame, after midnight in UTC, or after the beginning of 1970. Returns false for any other text.
 */
bool kafka_set_time_bound(const char *text, bool is_end);

/** Is a timestamp, in nanoseconds since 1970, within the range? Both bounds belong to it. */
bool kafka_is_in_time_range(int64_t timestamp);

#endif
