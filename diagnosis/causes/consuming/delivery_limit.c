/* delivery_limit.c
 * A share group rejects records, or gives them up at its delivery limit
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "diagnosis/harm/share_outcomes.h"

#define MIN_MISSING 3  /* records that all end at the highest delivery count, which makes that the probable limit */
#define MIN_IN_ROW  20 /* rejected records, for which bad input alone is an unlikely reason */

#define WHERE_THEY_STAY                                                                                              \
    "From Kafka 4.4 on, the group's errors.deadletterqueue.topic.name can name a topic for records that fail. They " \
    "also stay in their own topic until its retention ends, so another group can still read them."

static kafka_cause delivery_limit = {
    .on_wire = "A share group's record is delivered several times, is not accepted, and does not return. Or its "
               "members reject records, which is only a note unless they reject 20 in a row",
    .chart = KAFKA_CHART_RECORDS,
    .name = "delivery_limit",
    .title = "Share group does not accept records",
    .severity = KAFKA_WARNING,
    .advice = "Find in the consumer's log why it fails on these records. While something that it needs is down, it "
              "should wait rather than release records, because each release uses up a delivery at once. If processing "
              "is slow, raise the group's share.record.lock.duration.ms. To allow more attempts, raise its "
              "share.delivery.count.limit. " WHERE_THEY_STAY,
    .filter = "kafka.api_key in {78, 79}",
    .is_notable = true,
};

static const char rejection_advice[] =
    "Find in the consumer's log why it rejects these records. If it rejects nearly all, look for a recent change of "
    "the consumer or of the records' format. " WHERE_THEY_STAY;

static kafka_occurrence
occurrence_of(const kafka_share_outcomes *outcomes, const kafka_failed_records *failed, bool is_alarm)
{
    kafka_occurrence found = kafka_occurrence_of_run(&failed->run, &delivery_limit);

    if (failed->has_several_clients)
        found.subject.client = NULL;
    found.subject.topic = outcomes->topic;
    found.subject.group = outcomes->group;
    kafka_rate(&found, is_alarm ? KAFKA_WARNING : KAFKA_NOTE);
    return found;
}

static void
describe_first(kafka_occurrence *found, const kafka_failed_records *failed, const char *doubt)
{
    kafka_add_evidence(found,
                       "The first is at offset %" PRId64 " of %s-%d. It was delivered %d times, %s frame %u, and did "
                       "not return. A record is archived when it has reached the group's share.delivery.count.limit, "
                       "or else the broker's group.share.delivery.count.limit.%s",
                       failed->offset, kafka_mention_topic(found->subject.topic), failed->partition, failed->deliveries,
                       failed->was_released ? "was released in" : "was not acknowledged after", failed->seen.when.frame,
                       doubt);
}

static void
report_given_up(const kafka_share_outcomes *outcomes)
{
    const kafka_failed_records *failed = &outcomes->given_up;
    kafka_occurrence found = occurrence_of(outcomes, failed, true);

    describe_first(&found, failed, "");
    kafka_report(&found, KAFKA_SAYS_GROUP | KAFKA_SAYS_TOPIC,
                 "Share group %s gave up at least %" PRIu64 " record%s of %s at its delivery limit", outcomes->group,
                 failed->records, KAFKA_PLURAL(failed->records), kafka_mention_topic(outcomes->topic));
}

static void
report_missing(const kafka_share_outcomes *outcomes)
{
    static const char doubt[] = " The capture may instead lack a later delivery, for example to another member.";
    const kafka_failed_records *failed = &outcomes->missing;
    kafka_occurrence found = occurrence_of(outcomes, failed, failed->run.count >= MIN_MISSING);

    found.subject.variant = doubt;
    describe_first(&found, failed, doubt);
    kafka_report(&found, KAFKA_SAYS_GROUP | KAFKA_SAYS_TOPIC,
                 "Share group %s may have given up %" PRIu64 " record%s of %s that it had received %d times",
                 outcomes->group, failed->records, KAFKA_PLURAL(failed->records), kafka_mention_topic(outcomes->topic),
                 failed->deliveries);
}

static void
report_rejected(const kafka_share_outcomes *outcomes)
{
    const kafka_failed_records *failed = &outcomes->rejected;
    kafka_occurrence found = occurrence_of(outcomes, failed, outcomes->max_rejected_in_row >= MIN_IN_ROW);
    const kafka_client *client = found.subject.client;

    found.subject.variant = found.advice = rejection_advice;
    kafka_add_evidence(&found,
                       "The first is at offset %" PRId64 " of %s-%d, and was rejected in frame %u. The capture shows "
                       "%" PRIu64 " accepted record%s. A rejected record is not delivered to the group again.",
                       failed->offset, kafka_mention_topic(outcomes->topic), failed->partition, failed->seen.when.frame,
                       outcomes->accepted, KAFKA_PLURAL(outcomes->accepted));
    kafka_report(&found, (client ? KAFKA_SAYS_CLIENT : KAFKA_SAYS_NONE) | KAFKA_SAYS_GROUP | KAFKA_SAYS_TOPIC,
                 "%s %s share group %s rejected at least %" PRIu64 " record%s of %s",
                 client ? client->label : "Members", client ? "in" : "of", outcomes->group, failed->records,
                 KAFKA_PLURAL(failed->records), kafka_mention_topic(outcomes->topic));
}

static void
on_outcomes(const kafka_event *event _U_)
{
    for (const kafka_share_outcomes *at = kafka_first_share_outcomes(); at; at = kafka_table_next(at)) {
        if (at->given_up.run.count > 0)
            report_given_up(at);
        if (at->missing.run.count > 0)
            report_missing(at);
        if (at->rejected.run.count > 0)
            report_rejected(at);
    }
}

const kafka_analyzer kafka_delivery_limit_analyzer = {
    .causes = KAFKA_CAUSES(&delivery_limit),
    .on_outcomes = on_outcomes,
};
