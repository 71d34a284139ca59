/* flows.c
 * Whether records flow steadily and at what rate
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "flows.h"

#define STEADINESS  INT64_C(4)          /* a steady flow lasts this many times as long as its gaps */
#define WINDOW      (10 * KAFKA_SECOND) /* the least time over which a rate is measured */
#define SLOWDOWN    5                   /* the factor by which the rate must fall */
#define MIN_RECORDS 100                 /* before that */

void
kafka_extend_cadence(kafka_cadence *cadence, int64_t now)
{
    int64_t gap = cadence->last != 0 ? now - cadence->last : 0;

    cadence->count++;
    if (cadence->count == 1)
        cadence->first = now;
    cadence->second_gap = MAX(cadence->second_gap, MIN(cadence->longest_gap, gap));
    cadence->longest_gap = MAX(cadence->longest_gap, gap);
    cadence->last = now;
}

void
kafka_skip_gap(kafka_cadence *cadence, int64_t now)
{
    if (cadence->count > 0)
        cadence->first += now - cadence->last;
    cadence->last = now;
}

bool
kafka_is_steady(const kafka_cadence *cadence)
{
    int64_t least_gap = MIN(KAFKA_SECOND, (kafka_now.ns - kafka_clock_start) / (2 * STEADINESS));
    int64_t duration = cadence->last - cadence->first - cadence->longest_gap;

    return cadence->count > 0 && duration / STEADINESS >= MAX(cadence->second_gap, least_gap);
}

static void
close_window(kafka_throughput *rate, int64_t now, bool is_older)
{
    double count = (double)(rate->records - rate->newer.records);
    double latest = count / kafka_seconds(now - rate->newer.ns);

    if (is_older || rate->older.ns != 0) { /* a client that has just started may first work off a backlog */
        if (latest * rate->rated >= rate->weighted_rate)
            rate->lull = rate->lowest;
        rate->rated += count;
        rate->weighted_rate += count * latest;
    }
    /* A longer window has a pause, which says nothing about the usual rate. */
    bool is_usual = count > 0 && now - rate->newer.ns < 2 * WINDOW;
    if (is_usual && (rate->lowest == 0 || latest < rate->lowest))
        rate->lowest = latest;
    rate->older = rate->newer;
    rate->newer = (kafka_rate_sample){ now, rate->records };
}

void
kafka_extend_rate(kafka_throughput *rate, int64_t now, int64_t records, bool is_older)
{
    if (rate->newer.ns == 0)
        rate->newer.ns = now;
    else if (now - rate->newer.ns >= WINDOW)
        close_window(rate, now, is_older);
    rate->records += records;
}

bool
kafka_has_slowed(const kafka_throughput *rate, int64_t now)
{
    kafka_rate_sample from = now - rate->newer.ns >= WINDOW ? rate->newer : rate->older;

    if (from.records < MIN_RECORDS || rate->rated == 0)
        return false;

    double latest = (double)(rate->records - from.records) / kafka_seconds(now - from.ns);
    return latest * SLOWDOWN < rate->weighted_rate / rate->rated && (rate->lull == 0 || 2 * latest < rate->lull);
}
