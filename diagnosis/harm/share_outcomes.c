/* share_outcomes.c
 * What became of the records of share groups: accepted, released, rejected or given up
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "share_outcomes.h"

#include "diagnosis/core/runs.h"
#include "wireshark/needs.h"

#define MIN_LIMIT 2 /* Kafka allows no lower share.delivery.count.limit. */

/* Applications often release a record once or twice, and another member accepts it. */
#define MIN_SUSPECT 3 /* deliveries */

static kafka_table outcomes = KAFKA_TABLE_OF(kafka_share_outcomes, "topics of share groups", .lifetime = KAFKA_LASTING);
static kafka_table ack_counts =
    KAFKA_TABLE_OF(kafka_ack_counts, "topics of clients", .lifetime = KAFKA_LASTING, .is_optional = true);

static kafka_share_outcomes *
outcomes_of(const kafka_account *account, const kafka_topic *topic)
{
    const kafka_topic *as_first_known = topic->predecessor ? topic->predecessor : topic;
    kafka_share_outcomes *known =
        kafka_table_get(&outcomes, (kafka_key){ account->group, as_first_known, (intptr_t)account->cluster });

    known->group = account->group;
    known->topic = topic;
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
    bool is_of_other_client = all->run.count > 0 && all->seen.connection.client != first.seen.connection.client;

    if (is_of_other_client)
        all->has_several_clients = true;
    if (all->run.count == 0 || first.seen.when.frame < all->seen.when.frame) {
        first.run = all->run;
        first.records = all->records;
        first.has_several_clients = all->has_several_clients;
        *all = first;
    }
    kafka_add_span_to_run(&all->run, first.seen.connection, first.seen.when, first.seen.when);
    all->records += records;
}

void
kafka_count_deliveries(const kafka_account *account, const kafka_topic *topic, int16_t deliveries)
{
    if (deliveries < MIN_LIMIT)
        return;

    kafka_share_outcomes *known = outcomes_of(account, topic);
    if (deliveries > known->max_deliveries) {
        known->max_deliveries = deliveries;
        known->missing = (kafka_failed_records){ 0 }; /* They were below the limit. */
    }
}

void
kafka_count_passed_over(const kafka_account *account, const kafka_topic *topic, kafka_failed_records first,
                        uint64_t records, kafka_absence absence)
{
    if (first.deliveries < MIN_LIMIT)
        return;

    kafka_share_outcomes *known = outcomes_of(account, topic);
    bool may_be_at_limit = first.deliveries == known->max_deliveries;
    bool is_suspect = may_be_at_limit && first.deliveries >= MIN_SUSPECT;
    bool would_show_return = absence.shows_all_members || (may_be_at_limit && absence.has_no_other_members);
    bool is_surely_absent = absence.is_observed && would_show_return;

    if (is_surely_absent && (is_suspect || absence.is_long))
        add_failed(&known->given_up, first, records);
    else if (is_suspect)
        add_failed(&known->missing, first, records);
}

void
kafka_count_acknowledgements(const kafka_account *account, const kafka_topic *topic,
                             const kafka_acknowledgements *confirmed)
{
    kafka_share_outcomes *known = outcomes_of(account, topic);
    uint64_t accepted = confirmed->records[KAFKA_ACKNOWLEDGE_ACCEPT],
             rejected = confirmed->records[KAFKA_ACKNOWLEDGE_REJECT];

    known->accepted += accepted;
    known->rejected_in_row = accepted > 0 ? 0 : known->rejected_in_row + rejected;
    known->max_rejected_in_row = MAX(known->max_rejected_in_row, known->rejected_in_row);
    if (rejected > 0) {
        kafka_failed_records first = { .seen = confirmed->sent,
                                       .partition = confirmed->partition,
                                       .offset = confirmed->first_rejected };
        add_failed(&known->rejected, first, rejected);
    }
    if (!kafka_statistic_needs(KAFKA_NEEDS_CLIENT_COUNTS))
        return;

    kafka_key key = { confirmed->sent.connection.client, confirmed->topic, (intptr_t)account->group };
    kafka_ack_counts *counts = kafka_table_get(&ack_counts, key);
    for (unsigned type = 0; type < KAFKA_ACKNOWLEDGE_TYPES; type++)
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

    for (unsigned type = 0; counts && type < KAFKA_ACKNOWLEDGE_TYPES; type++)
        sum->records[type] += counts->records[type];
    if (kafka_table_find(&ack_counts, (kafka_key){ .first = client }))
        sum->is_partial = true;
}
