/* time_text.c
 * Formats a time by changing the clock in the text of an earlier one
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "time_text.h"

#include <string.h>

#define MS_PER_DAY 86400000
#define CLOCK      "00:00:00.000"

static void
write_clock(char *clock, int64_t ms)
{
    static const unsigned bases[] = { 10, 10, 0, 6, 10, 0, 6, 10, 0, 10, 10, 10 }; /* 0: a separator */
    unsigned rest = (unsigned)(ms % MS_PER_DAY);

    for (size_t i = strlen(CLOCK); i-- > 0;) {
        if (bases[i] > 0) {
            clock[i] = (char)('0' + rest % bases[i]);
            rest /= bases[i];
        }
    }
}

bool
kafka_update_time_text(kafka_time_text *cache, int64_t ms)
{
    if (!cache->clock || ms / MS_PER_DAY != cache->day)
        return false;
    write_clock(cache->clock, ms);
    return true;
}

/* Wireshark has a special text for the time 0, so the first day and all before it are left to Wireshark. */
void
kafka_keep_time_text(kafka_time_text *cache, int64_t ms)
{
    char clock[] = CLOCK;

    cache->day = ms / MS_PER_DAY;
    cache->clock = NULL;
    if (cache->day > 0) {
        write_clock(clock, ms);
        cache->clock = strstr(cache->text, clock);
    }
}
