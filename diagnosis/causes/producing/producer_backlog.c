/* producer_backlog.c
 * Records wait in a producer that cannot send them as fast as they are made
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/harm/harm.h"

#define EXPIRY "Records that wait for longer than delivery.timeout.ms (librdkafka: message.timeout.ms) are dropped."
#define BATCH_ADVICE(compression)                                                                                     \
    "If the application takes its timestamps from its input, it is falling behind that input. Otherwise look at the " \
    "broker's response times, and send more in each request: raise batch.size and linger.ms" compression ". " EXPIRY
#define LINK_ADVICE(compression)   \
    "Send fewer bytes" compression \
    ", or give the producer a faster link. Longer timeouts and larger queues only bridge a burst. " EXPIRY

static kafka_cause backlog = {
    .on_wire =
        "The age of records when they are sent grows by at least 10 s, probably because they queue in the producer",
    .chart = KAFKA_CHART_WAITS,
    .name = "producer_backlog",
    .title = "Records are old when they are sent",
    .severity = KAFKA_WARNING,
    .advice = BATCH_ADVICE(", and set compression.type"),
    .explains = KAFKA_QUEUED | KAFKA_REJECTED,
};

static const char loss_advice[] = "Find out where the packets are lost: look for other traffic that fills the link, "
                                  "and for errors on the interfaces. " EXPIRY;

static const char *
advice_for(const kafka_message_summary *request, bool is_link_full)
{
    for (const kafka_partition_row *row = request->partitions; row; row = row->next)
        if (row->records && row->records->compressed_bytes > 0)
            return is_link_full ? LINK_ADVICE("") : BATCH_ADVICE("");
    return is_link_full ? LINK_ADVICE(", for example with compression.type=zstd") : backlog.advice;
}

static void
on_setback(const kafka_event *event)
{
    if (event->setback->kind != KAFKA_QUEUED)
        return;

    const kafka_send_queue *queue = kafka_send_queue_of(event->episode);
    int64_t duration = event->now.ns - queue->fresh.when.ns;
    bool is_link_full = queue->sending >= duration / 2 && queue->sending > 2 * queue->at_broker;
    /* A sender that fills a link by itself loses packets too, but keeps sending while they are repaired. */
    bool is_lossy = kafka_stalled_time(event->connection->from_client, UINT64_MAX, queue->fresh.when.ns,
                                       event->now.ns) >= duration / 2;
    kafka_occurrence found = kafka_occurrence_at(event, &backlog);

    found.subject = event->setback->subject;
    found.since = queue->fresh;
    found.sums_up = true;
    found.weight = queue->age + (is_link_full || is_lossy ? KAFKA_HOUR : 0);
    found.advice =
        kafka_fit_advice(found.subject.client, is_lossy ? loss_advice : advice_for(event->message, is_link_full));
    kafka_add_evidence(&found,
                       "The newest record of a batch is %.1f s old in frame %u, and that of another is %.1f s old in "
                       "frame %u. In between, the producer sends %.0f kbit/s of batches to this topic.%s",
                       kafka_seconds(MAX(queue->fresh_age, 0)), queue->fresh.when.frame, kafka_seconds(queue->age),
                       event->now.frame, (double)queue->bytes / 125 / kafka_seconds(duration),
                       is_link_full ? " Transmitting its requests takes much of that time." : "");
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_TOPIC,
                 "Some records for %s are %.0f s old when %s sends them%s", kafka_mention_topic(found.subject.topic),
                 kafka_seconds(queue->age), found.subject.client->label,
                 is_lossy       ? ": its connection mostly waits for retransmissions"
                 : is_link_full ? ": it probably sends more than the link carries"
                                : "");
}

const kafka_analyzer kafka_producer_backlog_analyzer = {
    .causes = KAFKA_CAUSES(&backlog),
    .on_setback = on_setback,
};
