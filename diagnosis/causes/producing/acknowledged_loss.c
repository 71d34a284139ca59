/* acknowledged_loss.c
 * Records are lost although the broker has acknowledged them
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/skipped_checks.h"
#include "diagnosis/harm/harm.h"

#define RESEND "The producer was not told, so the application must send these records again. "

static kafka_cause acknowledged_loss = {
    .on_wire = "Two different batches are acknowledged at the same offset, so one is lost. Either the leader has "
               "changed, or a sequence number was reused",
    .chart = KAFKA_CHART_RECORDS,
    .name = "acknowledged_loss",
    .title = "Acknowledged records are lost",
    .severity = KAFKA_ERROR,
    .advice = RESEND "Look for an unclean election in the controller's log. Records are also lost with acks=all if the "
                     "only replica in sync fails. Use unclean.leader.election.enable=false, a replication factor of 3 "
                     "and min.insync.replicas=2; a partition then stops taking writes rather than lose them.",
    .explains = KAFKA_DROPPED | KAFKA_REJECTED,
    .follows_its_errors = true,
};

static const char acks_advice[] =
    RESEND "With acks=1, a leader acknowledges records before any follower has them, so each leader change can lose "
           "some. Use acks=all, with a replication factor of 3 and min.insync.replicas=2.";

static const char sequence_advice[] =
    RESEND "This is a bug in the client library: each new batch needs new sequence numbers. Upgrade the library. Until "
           "then, wait for each send before the next one, or turn off idempotence, with which retries can write "
           "duplicates.";

typedef struct {
    int64_t offset;
    uint32_t frame;
} acknowledgment;

static kafka_table latest = KAFKA_TABLE_OF(acknowledgment, "written partitions"); /* by client, topic and partition */

static void
report_false_retry(const kafka_event *event, const kafka_loss *loss, kafka_occurrence *found)
{
    const char *topic = kafka_mention_topic(found->subject.topic);

    found->advice = sequence_advice;
    found->sums_up = true;
    kafka_add_evidence(
        found,
        "Frame %u and frame %u acknowledge two different batches at offset %" PRId64
        " of %s-%d. Both have the producer ID %" PRId64
        " and the sequence number %d, so the broker has stored only the first. The count may include other partitions.",
        loss->earlier.when.frame, event->now.frame, loss->offset, topic, loss->partition, loss->producer.id,
        loss->producer.sequence);
    kafka_report(found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_TOPIC,
                 "%s lost at least %" PRId64
                 " acknowledged record%s of %s: it reuses sequence numbers, so the broker takes new "
                 "batches for retries",
                 found->subject.client->label, loss->records, KAFKA_PLURAL(loss->records), topic);
}

static void
report_truncation(const kafka_event *event, const kafka_loss *loss, kafka_occurrence *found)
{
    const kafka_broker *former = loss->earlier.connection.broker, *broker = kafka_broker_of(event->connection);
    char epochs[80] = "";

    if (loss->former_epoch >= 0)
        snprintf(epochs, sizeof epochs, " The leader epoch has risen from %d to %d.", loss->former_epoch, loss->epoch);
    found->advice = loss->has_acks_all ? NULL : acks_advice;
    found->cited_client = event->connection->client;
    kafka_add_evidence(found,
                       "Broker %s had acknowledged offsets up to %" PRId64 " to %s in frame %u. In frame %u, broker %s "
                       "gives offset %" PRId64 " to another batch, of %s.%s",
                       kafka_broker_label(former).text, loss->end - 1, loss->earlier.connection.client->label,
                       loss->earlier.when.frame, event->now.frame, kafka_broker_label(broker).text, loss->offset,
                       event->connection->client->label, epochs);
    kafka_report(found, KAFKA_SAYS_TOPIC, "%s-%d lost at least %" PRId64 " acknowledged record%s%s",
                 kafka_mention_topic(found->subject.topic), loss->partition, loss->records, KAFKA_PLURAL(loss->records),
                 !loss->has_acks_all ? " in a leader change; the last one had acks=1"
                 : former == broker  ? ": its leader came back without them; the last one had acks=all"
                                     : ", probably in an unclean leader election; the last one had acks=all");
}

static void
on_setback(const kafka_event *event)
{
    if (event->setback->kind != KAFKA_DROPPED)
        return;

    const kafka_loss *loss = kafka_loss_of(event->episode);
    kafka_occurrence found = kafka_occurrence_at(event, &acknowledged_loss);
    found.subject = event->setback->subject;
    found.subject.variant = loss->is_false_retry ? sequence_advice : NULL;
    found.since = loss->earlier;
    found.weight = loss->records;
    if (loss->is_false_retry)
        report_false_retry(event, loss, &found);
    else
        report_truncation(event, loss, &found);
}

/* Without Metadata, a log that has become shorter looks like that of a new topic, or of another cluster. */
static void
on_response(const kafka_event *event)
{
    for (const kafka_partition_row *row = event->message->partitions; row && event->request; row = row->next) {
        if (row->error == 0 && row->offset >= 0 && !kafka_partition_of(event->connection, row)) {
            kafka_key key = kafka_key_of_row(event->connection->client, row);
            acknowledgment *last = kafka_table_get(&latest, key);
            if (event->request->sent.frame > last->frame && row->offset < last->offset)
                kafka_skip_check(acknowledged_loss.name, (kafka_subject){ .client = key.first }, KAFKA_LACKS_METADATA);
            *last = (acknowledgment){ row->offset, event->now.frame };
        }
    }
}

const kafka_analyzer kafka_acknowledged_loss_analyzer = {
    .causes = KAFKA_CAUSES(&acknowledged_loss),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_OFFSET),
    .on_response = on_response,
    .on_setback = on_setback,
};
