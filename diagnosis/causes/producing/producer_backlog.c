/* producer_backlog.c
 * Records wait in a producer that cannot send them as fast as they are made
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/model/traits.h"
#include "diagnosis/harm/record_age.h"

#define EXPIRY "Records that wait for longer than delivery.timeout.ms (librdkafka: message.timeout.ms) are dropped."

static kafka_cause backlog = {
    .id = KAFKA_CAUSE_PRODUCER_BACKLOG,
    .area = KAFKA_AREA_PRODUCING,
    .on_wire = "A producer's records were fresh when sent, and then stay 10 s older",
    .chart = KAFKA_CHART_WAITS,
    .name = "producer_backlog",
    .title = "Records are old when they are sent",
    .severity = KAFKA_WARNING,
    .advice = "If the application takes its timestamps from its input, it is falling behind that input. Otherwise look "
              "at the broker's response times, and send more in each request: raise batch.size and linger.ms, and set "
              "compression.type. " EXPIRY,
    .explains = KAFKA_QUEUED | KAFKA_REJECTED,
};

static const char link_advice[] = "Send fewer bytes, for example with compression.type=zstd, or give the producer a "
                                  "faster link. Longer timeouts and larger queues only bridge a burst. " EXPIRY;

static void
on_setback(const kafka_event *event)
{
    if (event->setback->kind != KAFKA_QUEUED)
        return;

    const kafka_send_queue *queue = kafka_send_queue_of(event->episode);
    int64_t duration = event->now.ns - queue->fresh.when.ns;
    bool is_link_full = queue->sending >= duration / 2 && queue->sending > 2 * queue->at_broker;
    kafka_occurrence found = kafka_occurrence_at(event, &backlog);

    found.subject = event->setback->subject;
    found.since = queue->fresh.when;
    found.first_connection = queue->fresh.connection;
    found.weight = queue->age + (is_link_full ? KAFKA_HOUR : 0);
    found.advice = kafka_fit_advice(found.subject.client, is_link_full ? link_advice : backlog.advice);
    kafka_add_evidence(
        &found,
        "The newest record of a batch is %.1f s old in frame %u, and %.1f s old in frame %u. In the %.0f "
        "s between them, the producer sends %.0f kbit/s to this topic.%s",
        kafka_seconds(MAX(queue->fresh_age, 0)), queue->fresh.when.frame, kafka_seconds(queue->age), event->now.frame,
        kafka_seconds(duration), (double)queue->bytes / 125 / kafka_seconds(duration),
        is_link_full ? " Its requests spend most of their time on the way, not at the broker." : "");
    if (is_link_full)
        kafka_report(&found, "Records for %s wait up to %.0f s in the producer %s: it sends more than the link carries",
                     found.subject.topic->name, kafka_seconds(queue->age), found.subject.client->label);
    else
        kafka_report(&found,
                     "Records for %s are up to %.0f s old when %s sends them: they probably wait in the producer",
                     found.subject.topic->name, kafka_seconds(queue->age), found.subject.client->label);
}

const kafka_analyzer kafka_producer_backlog_analyzer = {
    .causes = KAFKA_CAUSES(&backlog),
    .on_setback = on_setback,
};
