/* share_outcomes.c
 * What became of the records of share groups: accepted, released, rejected or given up
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "share_outcomes.h"

#include "diagnosis/core/runs.h"
#include "wireshark/needs.h"

#define MIN_LIMIT   2 /* Kafka allows no lower share.delivery.count.limit. */
#define MIN_SUSPECT 3 /* deliveries. Applications often release a record once or twice, and another member accepts it. */

static kafka_table outcomes = KAFKA_TABLE_OF(kafka_share_outcomes, "topics of share groups", .lifetime = KAFKA_LASTING);
static kafka_table ack_counts =
    KAFKA_TABLE_OF(kafka_ack_counts, "topics of clients", .lifetime = KAFKA_LASTING, .is_optional = true);

static kafka_share_outcomes *
outcomes_of(const kafka_queue *queue)
{
    const kafka_account *account = queue->account;
    const kafka_topic *topic = queue->topic->predecessor ? queue->topic->predecessor : queue->topic;
    kafka_share_outcomes *known =
        kafka_table_get(&outcomes, (kafka_key){ account->group, topic, (intptr_t)account->cluster });

    known->group = account->group;
    known->topic = queue->topic;
    return known;
}

const kafka_share_outcomes *
kafka_first_share_outcomes(void)
{
    return kafka_table_first(&outcomes);
}

/* `first` describes the first of the records. */
static void
add_failed(kafka_failed_records *all, kafka_failed_records first, uint64_t records)
{
    first.run = all->run;
    first.has_several_clients =
        all->has_several_clients || (all->run.count > 0 && all->seen.connection.client != first.seen.connection.client);
    all->has_several_clients = first.has_several_clients;
    if (all->run.count == 0 || first.seen.when.frame < all->seen.when.frame)
        *all = first;
    kafka_add_span_to_run(&all->run, first.seen.connection, first.seen.when, first.seen.when, records);
}

void
kafka_count_deliveries(const kafka_queue *queue, int16_t deliveries)
{
    if (deliveries < MIN_LIMIT)
        return;

    kafka_share_outcomes *known = outcomes_of(queue);
    if (deliveries > known->max_deliveries) {
        known->max_deliveries = deliveries;
        known->missing = (kafka_failed_records){ 0 }; /* They were below the limit. */
    }
}

void
kafka_count_passed_over(const kafka_queue *queue, const kafka_lock *lock)
{
    if (lock->deliveries < MIN_LIMIT)
        return;

    kafka_share_outcomes *known = outcomes_of(queue);
    kafka_failed_records first = { .seen = lock->seen,
                                   .partition = queue->partition,
                                   .offset = lock->first,
                                   .deliveries = lock->deliveries,
                                   .was_released = lock->is_released };
    uint64_t records = (uint64_t)(lock->last - lock->first) + 1;
    bool may_be_at_limit = lock->deliveries == known->max_deliveries;
    bool is_observed = queue->account->blind.ns < lock->seen.when.ns && queue->others_seen < lock->seen.when.ns;

    if (is_observed &&
        (kafka_shows_all_members(queue) || (may_be_at_limit && kafka_has_no_other_members(queue, lock->seen.when.ns))))
        add_failed(&known->given_up, first, records);
    else if (may_be_at_limit && lock->deliveries >= MIN_SUSPECT)
        add_failed(&known->missing, first, records);
}

void
kafka_count_acknowledgements(const kafka_queue *queue, const kafka_acknowledgements *confirmed)
{
    kafka_share_outcomes *known = outcomes_of(queue);
    uint64_t accepted = confirmed->records[KAFKA_ACK_ACCEPT], rejected = confirmed->records[KAFKA_ACK_REJECT];

    known->accepted += accepted;
    known->rejected_in_row = accepted > 0 ? 0 : known->rejected_in_row + rejected;
    known->max_rejected_in_row = MAX(known->max_rejected_in_row, known->rejected_in_row);
    if (rejected > 0) {
        kafka_failed_records first = { .seen = confirmed->sent,
                                       .partition = queue->partition,
                                       .offset = confirmed->first_rejected };
        add_failed(&known->rejected, first, rejected);
    }
    if (!kafka_statistic_needs(KAFKA_NEEDS_CLIENT_COUNTS))
        return;

    kafka_key key = { confirmed->sent.connection.client, queue->topic, (intptr_t)queue->account->group };
    kafka_ack_counts *counts = kafka_table_get(&ack_counts, key);
    for (unsigned type = 0; type < KAFKA_ACK_TYPES; type++)
        counts->records[type] += confirmed->records[type];
}

void
kafka_miss_acknowledgements(const kafka_client *client)
{
    if (kafka_statistic_needs(KAFKA_NEEDS_CLIENT_COUNTS))
        ((kafka_ack_counts *)kafka_table_get(&ack_counts, (kafka_key){ .first = client }))->is_partial = true;
}

void
kafka_add_ack_counts(kafka_ack_counts *sum, const kafka_client *client, const kafka_topic *topic, const char *group)
{
    const kafka_ack_counts *counts = kafka_table_find(&ack_counts, (kafka_key){ client, topic, (intptr_t)group });

    for (unsigned type = 0; counts && type < KAFKA_ACK_TYPES; type++)
        sum->records[type] += counts->records[type];
    sum->is_partial |= kafka_table_find(&ack_counts, (kafka_key){ .first = client }) != NULL;
}
