/* handovers.c
 * Whether another consumer has gone on with a partition where one has left off
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "handovers.h"

#include "flows.h"

#define MAX_READERS 256 /* of one partition, among which the former one is looked for */

static kafka_table partitions = KAFKA_TABLE_OF(bool, "partitions", .lifetime = KAFKA_LASTING - 1);
/* The readers of a partition, by the key of their account. The ledger may have freed their entries. */
static kafka_table readers = KAFKA_TABLE_OF(bool, "consumed partitions", .has_owners = true);
static kafka_table clients = KAFKA_TABLE_OF(int64_t, "clients"); /* the time at which each last had a successor */

/*
 * A new owner begins at the committed offset, which may be before records that were fetched ahead. But a client that
 * begins where the reader began may just read the partition from its start.
 */
static bool
continues(const kafka_reading *former, int64_t offset)
{
    return offset == former->fetched || (offset > former->tenure.start && offset < former->fetched);
}

static void
note_successor(const kafka_event *event, const kafka_reading *former)
{
    if (event->now.ns - former->source.when.ns <= KAFKA_SUCCESSOR_DELAY)
        *(int64_t *)kafka_table_get(&clients, (kafka_key){ .first = former->source.connection.client }) = event->now.ns;
}

/* The entry of the client that has begun at this reader's offset. NULL if there is none, or it has only peeked. */
static kafka_reading *
successor_of(const kafka_reading *former)
{
    const kafka_handover *handover = &former->handover;

    if (!handover->reader || handover->began < former->source.when.ns - KAFKA_SUCCESSOR_OVERLAP)
        return NULL;

    kafka_reading *next = kafka_find_reading_of(handover->reader, former->subscription->account->cluster,
                                                handover->topic, former->partition);
    bool has_stayed =
        next && (kafka_open_connection(next->source.connection) || next->subscription->account->adopted_in != 0 ||
                 next->source.when.ns - handover->began >= KAFKA_STOP_SILENCE);
    return has_stayed ? next : NULL;
}

static kafka_owner *
partition_of(const kafka_reading *reading, const kafka_topic *topic)
{
    kafka_key key = { reading->subscription->account->cluster, topic, reading->partition };

    return kafka_owner_of(kafka_table_get(&partitions, key));
}

static void
find_former_readers(const kafka_event *event, const kafka_reading *reading, const kafka_topic *topic, int64_t offset)
{
    const kafka_account *account = reading->subscription->account;
    const void *reader = kafka_first_owned(&readers, partition_of(reading, topic));

    for (unsigned i = 0; reader && i < MAX_READERS; reader = kafka_next_owned(reader), i++) {
        kafka_reading *former =
            kafka_find_reading_of(kafka_key_of(reader)->second, account->cluster, topic, reading->partition);
        if (!former || former->source.connection.client == event->connection->client || !continues(former, offset))
            continue;
        if (account->group && former->subscription->account->group) /* Groups do not take over from each other. */
            continue;
        if (!successor_of(former))
            former->handover =
                (kafka_handover){ kafka_key_of(account)->first, reading->subscription->topic, event->now.ns };
        note_successor(event, former);
    }
}

void
kafka_note_fetch_position(const kafka_event *event, kafka_reading *reading, int64_t offset)
{
    const kafka_client *fetcher = reading->source.connection.client;
    const kafka_topic *topic = reading->subscription->topic;
    bool gets_it_back = offset != reading->fetched && event->now.ns - reading->source.when.ns >= KAFKA_STOP_SILENCE;

    if (fetcher && fetcher != event->connection->client) /* The members of a known group share their readings. */
        note_successor(event, reading);
    if (offset >= 0 && (fetcher != event->connection->client || gets_it_back)) {
        find_former_readers(event, reading, topic, offset);
        if (topic->predecessor) /* They may have used the topic's ID before the capture showed its name. */
            find_former_readers(event, reading, topic->predecessor, offset);
    }
    if (!reading->is_among_readers)
        kafka_table_add(&readers, (kafka_key){ partition_of(reading, topic),
                                               kafka_key_of(reading->subscription->account)->first, 0 });
    reading->is_among_readers = true;
}

bool
kafka_claim_handover(const kafka_reading *reading, int64_t last)
{
    kafka_reading *next = successor_of(reading);
    int64_t began = reading->handover.began;

    if (!next || began > last + KAFKA_SUCCESSOR_DELAY || next->claimed_start == began)
        return false;
    next->claimed_start = began;
    return true;
}

bool
kafka_has_handed_over(const kafka_client *client, int64_t last)
{
    const int64_t *began = kafka_table_find(&clients, (kafka_key){ .first = client });

    return began && kafka_begins_as_successor(*began, last);
}
