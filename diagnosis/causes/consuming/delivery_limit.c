/* delivery_limit.c
 * Records of a share group use up their deliveries
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"

static kafka_cause delivery_limit = {
    .on_wire = "A share group's record is delivered five times and not accepted",
    .chart = KAFKA_CHART_RECORDS,
    .name = "delivery_limit",
    .title = "Share group does not accept records",
    .severity = KAFKA_WARNING,
    .advice = "Find in the consumer's log why it fails on these records. While something that it needs is down, it "
              "should wait rather than release records, because each release uses up a delivery at once. If processing "
              "is slow, raise the group's share.record.lock.duration.ms. To allow more attempts, raise its "
              "share.delivery.count.limit. From Kafka 4.4 on, its errors.deadletterqueue.topic.name can name a topic "
              "for records that fail. Archived records stay in their topic until its "
              "retention ends, so another group can still read them.",
    .filter = "kafka.api_key in {78, 79}",
    .explains = KAFKA_IDLE,
    .is_by_outcome = true,
};

static void
on_setback(const kafka_event *event)
{
    const kafka_failure *failure = event->setback;

    if (failure->habit != KAFKA_REDELIVERED)
        return;

    kafka_occurrence found = kafka_occurrence_at(event, &delivery_limit);
    found.subject.topic = failure->subject.topic;
    found.subject.group = failure->subject.group;
    found.weight = failure->last_offset;
    kafka_rate(&found, KAFKA_NOTE);
    kafka_add_evidence(
        &found,
        "The record at offset %" PRId64
        " of %s-%d had not been accepted by frame %u. The limit is the group's share.delivery.count.limit, or else the "
        "broker's group.share.delivery.count.limit, 5 by default.",
        failure->offset, kafka_mention_topic(failure->subject.topic), event->episode->goal.number, event->now.frame);
    kafka_report(&found, KAFKA_SAYS_GROUP | KAFKA_SAYS_TOPIC,
                 "Share group %s receives the same record of %s %" PRId64
                 " times; a record that is not accepted within the delivery limit is archived",
                 failure->subject.group, kafka_mention_topic(failure->subject.topic), failure->last_offset);
}

const kafka_analyzer kafka_delivery_limit_analyzer = {
    .causes = KAFKA_CAUSES(&delivery_limit),
    .on_setback = on_setback,
};
