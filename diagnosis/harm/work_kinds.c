/* work_kinds.c
 * The kinds of work whose silence is evidence, and the ways in which each may rightly end
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "work_kinds.h"

#include "diagnosis/core/node_clients.h"

typedef bool (*work_test)(const kafka_ending *end);

/* ------------------------------------------------------------------------------------------------- whose work it is */

/*
 * What a node asks of the others depends on the leaders of the moment. The restore consumer of Kafka Streams follows a
 * changelog only while its instance has the standby task, and its requests do not show that (ClientUtils names it).
 */
bool
kafka_may_have_modeled_work(const kafka_client *client)
{
    return !kafka_node_of_client(client) && !(client->id && g_str_has_suffix(client->id, "-restore-consumer"));
}

static bool
is_producer(const kafka_ending *end)
{
    return end->role == KAFKA_WRITING;
}

static bool
is_share_consumer(const kafka_ending *end)
{
    return end->role == KAFKA_READING && end->known->has_share_session;
}

static bool
is_group_member(const kafka_ending *end)
{
    return end->role == KAFKA_READING && kafka_is_in_group(end->known);
}

static bool
is_lone_consumer(const kafka_ending *end)
{
    return end->role == KAFKA_READING;
}

/* ----------------------------------------------------------------------------------------------- what depends on it */

static bool
writes_steadily(const kafka_ending *end)
{
    return kafka_is_steady(&end->known->writer.writes);
}

/* A consumer that stays connected and no longer polls counts even without records, which may be waiting unseen. */
static bool
has_records_to_read(const kafka_ending *end)
{
    bool hangs = end->work->is_open && !end->work->is_long_polling && end->silence >= KAFKA_STOP_SILENCE;

    return end->known->has_backlog || kafka_is_in_group(end->known) ||
           kafka_is_steady(hangs ? &end->work->all : &end->known->reads);
}

/* --------------------------------------------------------------------------------------------------- how it may end */

static bool
has_successor(const kafka_ending *end)
{
    return end->known->has_successor;
}

/* A consumer that has had partitions, and has none now, has lost them all to others. */
static bool
has_lost_its_partitions(const kafka_ending *end)
{
    return !end->known->has_partitions && (end->known->has_received || end->known->has_handed_over);
}

/*
 * A reader that loads what its partitions hold, such as the state in a changelog, stops as soon as it has reached their
 * ends. Later records are not meant for it.
 */
static bool
has_finished_loading(const kafka_ending *end)
{
    const kafka_work_history *known = end->known;

    return known->has_partitions && !known->follows && !known->has_unread && !end->work->is_long_polling &&
           end->last - MAX(end->work->served, known->woke) < KAFKA_STOP_SILENCE;
}

/*
 * Several members of a share group read one partition, so no other one continues at its offset. It forgets a partition
 * that it has lost, and closes its session at a broker at which it has none left (ShareConsumeRequestManager).
 */
static bool
has_given_up_its_partitions(const kafka_ending *end)
{
    return end->known->gave_up >= end->last;
}

/* -------------------------------------------------------------------------------------------------------- the table */

/*
 * The first row that fits applies. Any of this work may also leave the view (view.h), and a client may close its
 * connections or leave its group when it has nothing outstanding (continuity.c).
 */
static const struct {
    work_test fits;
    work_test has_flow;
    work_test rightful_ends[2];
} kinds[] = {
    { is_producer, writes_steadily, { has_successor } },
    { is_share_consumer, has_records_to_read, { has_given_up_its_partitions } },
    { is_group_member, has_records_to_read, { has_lost_its_partitions } },
    { is_lone_consumer, has_records_to_read, { has_lost_its_partitions, has_finished_loading } },
};

kafka_duty
kafka_duty_at(const kafka_ending *end)
{
    for (unsigned i = 0; i < array_length(kinds) && kafka_may_have_modeled_work(end->client); i++) {
        if (!kinds[i].fits(end))
            continue;
        for (unsigned j = 0; j < array_length(kinds[i].rightful_ends); j++)
            if (kinds[i].rightful_ends[j] && kinds[i].rightful_ends[j](end))
                return KAFKA_NOTHING_DUE;
        return kinds[i].has_flow(end) ? KAFKA_MORE_DUE : KAFKA_NOTHING_DUE;
    }
    return KAFKA_NOT_MODELED;
}
