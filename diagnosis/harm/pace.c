/* pace.c
 * Readers that make progress, but fall further and further behind
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "ledger_rules.h"

/*
 * Lag rises and falls with each batch, and jumps with a burst. On a busy topic, a trend is several rising samples in a
 * row. On any topic, the reader is late if its next record has long been known and the lag has grown since then; one
 * that works off a backlog is not. A client that prefetches, as librdkafka does, shows either only in its commits.
 */
#define SAMPLE_INTERVAL (2 * KAFKA_SECOND)
#define MIN_RISES       3
#define MIN_TREND       (8 * KAFKA_SECOND)
#define MIN_GROWTH      100 /* records in a trend */
#define MIN_SHARE       10  /* the growth is at least a tenth of what was written, or of the earlier lag */
#define MIN_DELAY       (10 * KAFKA_SECOND)
#define MIN_STEPS       2
#define MIN_LATE_GROWTH 10 /* records */

static bool
has_trend(const kafka_pace *pace, kafka_lag_sample now)
{
    int64_t growth = now.lag - pace->first.lag, written = now.end - pace->first.end;

    return pace->rises >= MIN_RISES && now.when.ns - pace->first.when.ns >= MIN_TREND && growth >= MIN_GROWTH &&
           growth <= written && growth >= written / MIN_SHARE;
}

static bool
is_late(const kafka_pace *pace, kafka_lag_sample now)
{
    int64_t growth = now.lag - pace->target.lag;

    return pace->steps >= MIN_STEPS && now.when.ns - pace->target.when.ns >= MIN_DELAY &&
           growth >= MAX(MIN_LATE_GROWTH, pace->target.lag / MIN_SHARE) && growth <= now.end - pace->target.end;
}

static kafka_goal
goal_of(const kafka_reading *reading, const kafka_pace *pace)
{
    return (kafka_goal){ KAFKA_READ, pace->client, reading->goal_topic, reading->partition,
                         pace == &reading->fetching ? KAFKA_GOAL_FETCH_PACE : KAFKA_GOAL_COMMIT_PACE };
}

static void
raise_setback(const kafka_event *event, const kafka_reading *reading, const kafka_pace *pace, kafka_lag_sample now)
{
    kafka_failure failure =
        kafka_failure_of_reading(reading, KAFKA_FALLING_BEHIND, kafka_sighting_of(event->connection, now.when));

    failure.since = pace->onset.when;
    failure.api_key = event->message->exchange->api_key;
    failure.detail = "shows progress, but records are written faster";
    failure.backlog.end = now.end;
    failure.backlog.lag = now.lag;
    failure.backlog.first_end = pace->onset.end;
    failure.backlog.first_lag = pace->onset.lag;
    kafka_fail_at(goal_of(reading, pace), &failure);
}

/* Looking the episode up also keeps it from expiring while the reader works off its lag. */
static void
check_recovery(const kafka_reading *reading, kafka_pace *pace, kafka_lag_sample now)
{
    const kafka_episode *episode = kafka_open_episode(goal_of(reading, pace));
    const kafka_failure *last = episode ? &episode->last : NULL;

    if (last && now.lag - last->backlog.first_lag >= MIN(MIN_GROWTH, (last->backlog.lag - last->backlog.first_lag) / 2))
        return;
    kafka_succeed_at(goal_of(reading, pace), now.when);
    pace->onset.when.frame = 0;
    pace->client = NULL;
}

void
kafka_check_pace(const kafka_event *event, kafka_reading *reading, const kafka_log *log, bool is_commit)
{
    kafka_pace *pace = is_commit ? &reading->committing_pace : &reading->fetching;
    int64_t end = kafka_end_for(reading, log), offset = is_commit ? reading->committed : reading->fetched;
    kafka_lag_sample now = { event->now, MAX(end - offset, 0), end };

    if (end < 0)
        return;
    if (!is_commit && pace->first.when.frame == 0) /* it may have fallen behind before its group was known */
        pace->client = event->connection->client;
    if (pace->client)
        check_recovery(reading, pace, now);
    if (now.lag <= pace->first.lag || pace->first.when.frame == 0) {
        pace->first = pace->last = now;
        pace->rises = 0;
    }
    pace->steps++;
    if (offset >= pace->target.end) {
        pace->target = now;
        pace->steps = 0;
    }
    if (now.when.ns - pace->last.when.ns < SAMPLE_INTERVAL)
        return;
    pace->rises++;
    if (now.lag <= pace->last.lag) {
        pace->first = now;
        pace->rises = 0;
    }
    pace->last = now;

    const kafka_lag_sample *onset = has_trend(pace, now) ? &pace->first : is_late(pace, now) ? &pace->target : NULL;
    if (!onset)
        return;
    if (pace->onset.when.frame == 0)
        pace->onset = *onset;
    if (!pace->client)
        pace->client = event->connection->client;
    raise_setback(event, reading, pace, now);
}
