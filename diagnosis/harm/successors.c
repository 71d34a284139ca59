/* successors.c
 * Whether one producer has taken over from another
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "successors.h"

#define NEW_FOR     (20 * KAFKA_SECOND) /* The pace of a producer that has joined a topic is measured for this long. */
#define MIN_STAY    KAFKA_STOP_SILENCE  /* A producer that writes only a burst takes nothing over. */
#define UNUSUAL_GAP 4                   /* A silence of this many mean intervals between writes is unusual. */
#define MAX_JOINERS 1000                /* The search looks at this many joiners of a topic in each period. */

/* The first writes of a producer that has joined a topic. Its key has the writer, and the time at which it joined. */
typedef struct {
    int64_t writes, last;
    int64_t paused; /* its last write before it joined; 0: there was none */
    bool is_claimed;
} joiner;

static kafka_table own_writes = KAFKA_TABLE_OF(int64_t, NULL, .lifetime = KAFKA_LASTING); /* by writer and topic */
/*
 * Time is divided into periods of KAFKA_SUCCESSOR_DELAY, so that a search visits only the joiners near a last write.
 * The key is a topic and a period's number. Each entry owns the producers that have joined the topic in that period.
 */
static kafka_table periods = KAFKA_TABLE_OF(bool, NULL, .lifetime = KAFKA_LASTING);
static kafka_table joiners = KAFKA_TABLE_OF(joiner, NULL, .has_owners = true);

/* A producer that always writes at long intervals does not join anew with each write. */
static bool
is_joining(const kafka_cadence *writes, int64_t now)
{
    int64_t silence = now - writes->last;

    return writes->count == 0 || (writes->count > 1 && silence >= KAFKA_STOP_SILENCE &&
                                  silence / UNUSUAL_GAP >= (writes->last - writes->first) / (writes->count - 1));
}

static void
add_early_write(const kafka_writer *writer, const kafka_topic *topic, int64_t now)
{
    const void *period = kafka_table_get(&periods, (kafka_key){ topic, NULL, writer->joined / KAFKA_SUCCESSOR_DELAY });
    joiner *fresh = kafka_table_get(&joiners, (kafka_key){ kafka_owner_of(period), writer, writer->joined });

    fresh->paused = writer->paused;
    fresh->writes++;
    fresh->last = now;
}

void
kafka_add_write(kafka_writer *writer, const kafka_event *event, int64_t now)
{
    if (is_joining(&writer->writes, now)) {
        writer->paused = writer->writes.last;
        writer->joined = now;
    }
    kafka_extend_cadence(&writer->writes, now);
    for (const kafka_topic_row *row = event->message->topics; row; row = row->next) {
        const kafka_topic *topic = kafka_topic_of(row);
        int64_t *own = kafka_table_get(&own_writes, (kafka_key){ writer, topic, 0 });
        if (now - writer->joined <= NEW_FOR)
            add_early_write(writer, topic, now);
        if (++*own >= writer->own_writes) {
            writer->topic = topic;
            writer->own_writes = *own;
        }
    }
}

static int64_t
joined(const joiner *fresh)
{
    return kafka_key_of(fresh)->number;
}

static double
pace_of(int64_t writes, int64_t duration)
{
    return (double)writes / kafka_seconds(duration + KAFKA_SECOND);
}

/*
 * A joiner can succeed `former` if it has begun in time, has kept writing, and has not replaced another producer.
 * A peer, which has written side by side with `former`, does not count, because `former` may hang while it goes on.
 * The producers of a pool, as in Flink, are no peers: they take turns, so each one pauses when the next begins.
 */
static bool
may_succeed(const joiner *fresh, const kafka_writer *former)
{
    bool is_in_time = joined(fresh) > former->joined && kafka_begins_as_successor(joined(fresh), former->writes.last);
    bool has_stayed = fresh->last - joined(fresh) >= MIN(MIN_STAY, (kafka_now.ns - joined(fresh)) / 2 - KAFKA_SECOND);
    bool is_peer = fresh->paused > former->joined + KAFKA_SUCCESSOR_OVERLAP;

    return !fresh->is_claimed && is_in_time && has_stayed && !is_peer;
}

static int
compare_joiners(const void *first, const void *second)
{
    int64_t a = joined(*(const joiner *const *)first), b = joined(*(const joiner *const *)second);

    return (a > b) - (a < b);
}

/* Returns the earliest joiners that keep half of the writer's pace together, or none. */
static GPtrArray *
list_successors(const kafka_writer *former)
{
    const kafka_cadence *own = &former->writes;
    GPtrArray *found = g_ptr_array_new();

    for (int64_t number = (own->last - KAFKA_SUCCESSOR_OVERLAP) / KAFKA_SUCCESSOR_DELAY;
         number <= own->last / KAFKA_SUCCESSOR_DELAY + 1; number++) {
        const void *period = kafka_table_find(&periods, (kafka_key){ former->topic, NULL, number });
        joiner *fresh = period ? kafka_first_owned(&joiners, kafka_owner_of(period)) : NULL;
        for (unsigned i = 0; fresh && i < MAX_JOINERS; fresh = kafka_next_owned(fresh), i++)
            if (may_succeed(fresh, former))
                g_ptr_array_add(found, fresh);
    }
    g_ptr_array_sort(found, compare_joiners);

    double missing = pace_of(former->own_writes, own->last - own->first) / 2;
    unsigned count = 0;
    for (; count < found->len && missing > 0; count++) {
        const joiner *fresh = found->pdata[count];
        missing -= pace_of(fresh->writes, fresh->last - joined(fresh));
    }
    g_ptr_array_set_size(found, missing > 0 ? 0 : (int)count);
    return found;
}

bool
kafka_find_successor(const kafka_writer *writer, bool claims)
{
    GPtrArray *found = list_successors(writer);
    bool has_any = found->len > 0;

    for (unsigned i = 0; claims && i < found->len; i++)
        ((joiner *)found->pdata[i])->is_claimed = true;
    g_ptr_array_unref(found);
    return has_any;
}
