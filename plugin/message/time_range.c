/* time_range.c
 * The selectors from= and until= of -z kafka,only
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "time_range.h"

#include <string.h>

#include <wsutil/strtoi.h>

#include "state/clock.h"

#define DAY      (24 * KAFKA_HOUR)
#define MAX_TIME (UINT32_MAX * KAFKA_SECOND) /* as in kafka_nanoseconds() */

typedef enum {
    EPOCH,
    START,
    MIDNIGHT
} origin;

typedef struct {
    origin origin;
    int64_t ns;
} bound;

static bound first = { EPOCH, INT64_MIN }, last = { EPOCH, INT64_MAX };

bool
kafka_set_time_bound(const char *text, bool is_end)
{
    static const char *const prefixes[] = { [EPOCH] = "epoch+", [START] = "start+", [MIDNIGHT] = "midnight+" };
    int64_t ns;

    for (unsigned i = 0; i < G_N_ELEMENTS(prefixes); i++) {
        if (g_str_has_prefix(text, prefixes[i]) && ws_strtoi64(text + strlen(prefixes[i]), NULL, &ns) && ns >= 0) {
            *(is_end ? &last : &first) = (bound){ (origin)i, MIN(ns, MAX_TIME) };
            return true;
        }
    }
    return false;
}

/* A time of day is its first occurrence from `earliest` on. */
static int64_t
timestamp_of(bound given, int64_t earliest)
{
    if (given.origin == MIDNIGHT)
        return earliest + (((given.ns - earliest) % DAY + DAY) % DAY);
    return given.ns + (given.origin == START ? kafka_clock_start : 0);
}

/*
 * Two times of day are the first such period that ends after the capture begins. A single one is on the capture's first
 * day, unless it would be more than half a day before the capture: 00:05 follows a start at 23:50.
 */
bool
kafka_is_in_time_range(int64_t timestamp)
{
    bool is_period = first.origin == MIDNIGHT && last.origin == MIDNIGHT;
    int64_t earliest = kafka_clock_start - (is_period ? 0 : MIN(kafka_clock_start % DAY, DAY / 2));
    int64_t end = timestamp_of(last, earliest);

    return timestamp <= end && timestamp >= timestamp_of(first, is_period ? end - DAY + 1 : earliest);
}
