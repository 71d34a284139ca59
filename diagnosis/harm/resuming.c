/* resuming.c
 * Where a group resumes a partition after a rebalance or a restart
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "resuming.h"

#define LATEST   (-1) /* timestamps in a ListOffsets request */
#define EARLIEST (-2)

#define MAX_RESUMING KAFKA_MINUTE /* from OffsetFetch to the first Fetch */

/* A partition between OffsetFetch and Fetch. */
typedef struct {
    const char *group;
    int64_t committed, earliest, latest; /* may be KAFKA_ABSENT */
    int64_t timestamp;                   /* of the last ListOffsets request */
    kafka_moment asked;
} claim;

/* By client or connection, topic and partition */
static kafka_table claims = KAFKA_TABLE_OF(claim, "consumed partitions");
static kafka_table resumptions = KAFKA_TABLE_OF(kafka_resumption, "fetched partitions", .has_owners = true);

void
kafka_book_claims(const kafka_event *event, const char *group)
{
    if (event->message->is_partial || event->message->errors)
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next)
        *(claim *)kafka_table_get(&claims, kafka_key_of_row(event->connection->client, row)) =
            (claim){ group, MAX(row->offset, KAFKA_ABSENT), KAFKA_ABSENT, KAFKA_ABSENT, 0, event->now };
}

/* Each partition of a request has one timestamp. */
void
kafka_book_listed_offsets(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;
    const kafka_field *timestamp = kafka_find_field(message->fields, KAFKA_OFFSET_TIME);

    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        claim *claimed = kafka_table_find(&claims, kafka_key_of_row(event->connection->client, row));
        if (claimed && !message->is_request && row->error == 0 &&
            (claimed->timestamp == LATEST || claimed->timestamp == EARLIEST))
            *(claimed->timestamp == LATEST ? &claimed->latest : &claimed->earliest) = row->offset;
        if (claimed)
            claimed->timestamp = message->is_request && timestamp ? timestamp->value.number : 0;
        timestamp = timestamp ? kafka_find_field(timestamp->next, KAFKA_OFFSET_TIME) : NULL;
    }
}

/* The claim that a row of a Fetch request fulfils; NULL if there is none. */
static claim *
find_claim(const kafka_event *event, const kafka_topic *topic, const kafka_partition_row *row)
{
    claim *claimed = kafka_table_find(&claims, (kafka_key){ event->connection->client, topic, row->partition });

    if (claimed && event->now.ns - claimed->asked.ns > MAX_RESUMING) {
        kafka_table_remove(claimed);
        return NULL;
    }
    if (!claimed || row->offset < 0)
        return NULL;
    if (claimed->committed >= 0)
        return row->offset == claimed->committed ? claimed : NULL;
    return row->offset == claimed->earliest || row->offset == claimed->latest ? claimed : NULL;
}

void
kafka_bind_resuming_fetches(const kafka_event *event)
{
    for (const kafka_partition_row *row = event->message->partitions; row && kafka_table_first(&claims);
         row = row->next) {
        const claim *claimed = find_claim(event, kafka_topic_of(row->topic), row);
        if (claimed) {
            kafka_bind_fetches(event->connection, claimed->group);
            return;
        }
    }
}

void
kafka_book_resumptions(const kafka_event *event, kafka_account *account)
{
    kafka_subscription *subscription = NULL;

    for (const kafka_partition_row *row = event->message->partitions; row && kafka_table_first(&claims);
         row = row->next) {
        kafka_reading *reading = row->topic->is_forgotten ? NULL : kafka_reading_in(account, &subscription, row);
        const kafka_topic *topic = kafka_topic_of(row->topic); /* OffsetFetch may have had its name */
        if (reading && kafka_may_be_topic(topic, subscription->probable_name))
            topic = subscription->probable_name;
        claim *claimed = reading ? find_claim(event, topic, row) : NULL;
        if (!claimed || claimed->group != account->group)
            continue;
        *(kafka_resumption *)kafka_table_get(&resumptions,
                                             kafka_key_of_row(&event->connection->owner, row)) = (kafka_resumption){
            .group = account->group,
            .topic = subscription->topic,
            .partition = row->partition,
            .offset = row->offset,
            .committed = claimed->committed,
            .is_latest = claimed->committed < 0 && row->offset == claimed->latest && row->offset != claimed->earliest,
            .has_other_offsets = subscription->has_committed,
            .was_topic_read = subscription->first_read != 0 && subscription->first_read < claimed->asked.ns,
            .asked = claimed->asked,
            .before = reading->tenure,
        };
        reading->tenure = (kafka_tenure){ .start = row->offset,
                                          .end = row->offset,
                                          .resumed_from = claimed->committed,
                                          .accepted = KAFKA_ABSENT,
                                          .refused = KAFKA_ABSENT,
                                          .last = reading->source };
        kafka_table_remove(claimed);
    }
}

bool
kafka_take_resumption(const kafka_event *event, const kafka_partition_row *row, kafka_resumption *resumption)
{
    kafka_resumption *found = kafka_table_first(&resumptions)
                                  ? kafka_table_find(&resumptions, kafka_key_of_row(&event->connection->owner, row))
                                  : NULL;

    if (found) {
        *resumption = *found;
        kafka_table_remove(found);
    }
    return found != NULL;
}
