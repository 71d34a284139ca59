/* sequences.c
 * Repeated, skipped and overtaken sequence numbers of idempotent producers (KIP-98)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/harm/harm.h"
#include "diagnosis/harm/pending.h"

/*
 * A capture may lack some batches, or contain clusters with the same producer IDs and topics that it does not tell
 * apart. So the numbers alone prove nothing: a retry has the same CRC as before, and a gap counts only if the broker
 * rejects the batch.
 */

#define SEQUENCE_MASK 0x7fffffff /* sequence numbers wrap around to 0 */
#define MAX_IN_FLIGHT 5          /* batches per partition that an idempotent producer may have outstanding */
#define MAX_CLUSTERS  16         /* in which the same producer ID writes to the same partition */

static int retry_id = -1;
static int gap_id = -1;

static hf_register_info fields[] = {
    { &retry_id,
      { "Repeated sequence number", "kafka.producer.retry", FT_INT32, BASE_DEC, NULL, 0,
        "The idempotent producer sends records again that it has sent before, from this sequence number on", HFILL } },
    { &gap_id,
      { "Missing sequence numbers", "kafka.producer.gap", FT_INT32, BASE_DEC, NULL, 0,
        "How many sequence numbers the idempotent producer has skipped", HFILL } },
};

static kafka_cause retry = {
    .on_wire = "An idempotent producer repeats a batch; `kafka.producer.retry` is its first sequence number",
    .name = "producer_retry",
    .title = "Idempotent producer repeats records",
    .severity = KAFKA_NOTE,
    .advice =
        "The broker discards duplicates. If retries are frequent, look at the first attempt: it received an error, "
        "lost its connection, or exceeded request.timeout.ms (librdkafka: request.timeout.ms or socket.timeout.ms).",
    .placement = KAFKA_ON_MESSAGE,
    .field = &fields[0],
};

static kafka_cause gap = {
    .on_wire = "The broker rejects a batch, because the producer has skipped sequence numbers or a later batch has "
               "overtaken it. `kafka.producer.gap` counts the skipped numbers",
    .chart = KAFKA_CHART_ERRORS,
    .name = "producer_gap",
    .title = "Gap in the sequence numbers of an idempotent producer",
    .severity = KAFKA_WARNING,
    .advice = "Records were not written. Look for expired batches in the producer's log, and raise "
              "delivery.timeout.ms (librdkafka: message.timeout.ms) if there are any.",
    .placement = KAFKA_ON_MESSAGE,
    .field = &fields[1],
    .explains = KAFKA_REJECTED,
};

/* ProducerAppendInfo.checkSequence() accepts any first sequence number of a producer that it does not know. */
static const char overtaken_advice[] =
    "A leader that does not know a producer yet accepts any sequence number from it. So if the first batch fails, as "
    "it can for a new partition, the second one may be written before it. Look in the producer's log for records that "
    "have expired or failed. Send them again only if the topic lacks them; they will then follow the later records. To "
    "avoid this, wait for the first acknowledgment of a new partition, or set max.in.flight.requests.per.connection=1.";

typedef struct {
    int32_t sequence;
    uint32_t crc;
    uint32_t frame;
} sent_batch;

/* What the current epoch of a producer sends to a partition. */
typedef struct {
    const kafka_broker *broker;
    uint32_t expected;
    unsigned count;
    int16_t epoch;
    sent_batch recent[MAX_IN_FLIGHT];
} batch_history;

typedef struct {
    kafka_producer producer;
    uint32_t expected;
} suspected_gap;

/* A broker forgets a producer only after a day, but retries end after delivery.timeout.ms: two minutes by default. */
static kafka_table producers = KAFKA_TABLE_OF(bool, "idempotent producers");
static kafka_table histories = KAFKA_TABLE_OF(batch_history, "partitions of idempotent producers", .has_owners = true,
                                              .lifetime = KAFKA_DEFAULT_LIFETIME);
/* By connection, topic, and the number of the request with the partition. */
static kafka_table gaps = KAFKA_TABLE_OF(suspected_gap, "batches", .has_owners = true, .lifetime = 10 * KAFKA_MINUTE);

static kafka_key
gap_key(const kafka_event *event, const kafka_topic *topic, int32_t partition)
{
    return (kafka_key){ &event->connection->owner, topic,
                        (int64_t)((uint64_t)event->message->exchange->number << 32 | (uint32_t)partition) };
}

static batch_history *
history_of(const kafka_broker *broker, const kafka_producer *producer, const kafka_topic *topic, int32_t partition)
{
    const kafka_owner *id = kafka_owner_of(kafka_table_get(&producers, (kafka_key){ .number = producer->id }));

    for (int64_t cluster = 0; cluster < MAX_CLUSTERS; cluster++) {
        int64_t number = cluster << 32 | (uint32_t)partition;
        batch_history *history = kafka_table_get(&histories, (kafka_key){ id, topic, number });
        if (history->broker && kafka_clusters_differ(history->broker, broker))
            continue;
        if (!history->broker || history->epoch != producer->epoch)
            *history =
                (batch_history){ .broker = broker, .epoch = producer->epoch, .expected = (uint32_t)producer->sequence };
        return history;
    }
    return NULL;
}

static void
report_retry(const kafka_event *event, const kafka_partition_row *row, const sent_batch *original)
{
    kafka_occurrence found = kafka_occurrence_at(event, &retry);

    found.subject.topic = kafka_topic_of(row->topic);
    found.at = row->records->at;
    found.value = original->sequence;
    kafka_add_evidence(&found, "Frame %u repeats the sequence number and the CRC of frame %u.", event->now.frame,
                       original->frame);
    kafka_report(
        &found, KAFKA_SAYS_TOPIC, "Producer %" PRId64 " sends records for %s-%d again, from sequence number %d on",
        row->records->producer.id, kafka_mention_topic(found.subject.topic), row->partition, original->sequence);
}

/* Batches since the last known one may have gone to a former leader, or have been dropped by the capture. */
static bool
would_show_batches(const kafka_connection *connection, const batch_history *history)
{
    return history->broker == kafka_broker_of(connection) &&
           connection->from_client->faults.missing.last_frame <=
               history->recent[(history->count - 1) % MAX_IN_FLIGHT].frame;
}

static void
check_batch(const kafka_event *event, const kafka_partition_row *row)
{
    const kafka_producer *producer = &row->records->producer;
    const kafka_topic *topic = kafka_topic_of(row->topic);
    batch_history *history =
        topic ? history_of(kafka_broker_of(event->connection), producer, topic, row->partition) : NULL;

    if (!history)
        return;
    for (unsigned i = 0; i < MIN(history->count, MAX_IN_FLIGHT); i++) {
        if (history->recent[i].sequence == producer->sequence && history->recent[i].crc == row->records->crc) {
            report_retry(event, row, &history->recent[i]);
            return;
        }
    }

    uint32_t ahead = ((uint32_t)producer->sequence - history->expected) & SEQUENCE_MASK;
    if (ahead > 0 && ahead <= SEQUENCE_MASK / 2 && would_show_batches(event->connection, history)) {
        suspected_gap *suspected = kafka_table_get(&gaps, gap_key(event, topic, row->partition));
        *suspected = (suspected_gap){ *producer, history->expected };
    }
    history->recent[history->count % MAX_IN_FLIGHT] =
        (sent_batch){ producer->sequence, row->records->crc, event->now.frame };
    history->count++;
    history->broker = kafka_broker_of(event->connection);
    history->expected = ((uint32_t)producer->sequence + (uint32_t)row->records->count) & SEQUENCE_MASK;
}

static void
on_request(const kafka_event *event)
{
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next)
        if (row->records && row->records->producer.id >= 0 && row->records->producer.sequence >= 0)
            check_batch(event, row);
}

/* A gap whose batch the broker has refused. */
typedef struct {
    suspected_gap gap;
    kafka_occurrence found;
    int32_t partition;
    uint32_t request_frame;
} refused_gap;

static void
report_gap(const refused_gap *refused, bool is_provisional)
{
    const kafka_producer *producer = &refused->gap.producer;
    kafka_occurrence found = refused->found;

    found.is_provisional = is_provisional;
    found.value = ((uint32_t)producer->sequence - refused->gap.expected) & SEQUENCE_MASK;
    kafka_rate(&found, KAFKA_ERROR);
    kafka_add_evidence(&found, "The broker rejects the batch of frame %u with OUT_OF_ORDER_SEQUENCE_NUMBER.",
                       refused->request_frame);
    kafka_report(&found, KAFKA_SAYS_TOPIC,
                 "Producer %" PRId64 " has skipped %" PRId64 " sequence numbers for %s-%d: %d came instead of %u",
                 producer->id, found.value, kafka_mention_topic(found.subject.topic), refused->partition,
                 producer->sequence, refused->gap.expected);
}

/* If the broker accepts the same batch later, the missing ones were only on their way to another leader. */
static void
judge_gap(void *entry)
{
    if (!kafka_may_be_written(*kafka_key_of(entry)))
        report_gap(entry, false);
}

static kafka_table refused_gaps =
    KAFKA_TABLE_OF(refused_gap, "batches", .lifetime = KAFKA_MAX_RETRYING, .conclude = judge_gap);

static void
report_overtaken(const kafka_event *event, const kafka_error_row *error, const kafka_overtaker *later)
{
    const kafka_producer *producer = &kafka_batch_in(event->request, error->partition)->producer;
    kafka_occurrence found = kafka_occurrence_at(event, &gap);

    found.subject.topic = kafka_topic_of(error->partition->topic);
    found.subject.variant = found.advice = overtaken_advice;
    found.at = error->at;
    found.value = KAFKA_ABSENT;
    kafka_rate(&found, KAFKA_ERROR);
    kafka_add_example(&found, later->response);
    kafka_add_evidence(&found,
                       "Frame %u acknowledges the batch with the sequence number %d. In frame %u, the broker rejects "
                       "the earlier one, with the sequence number %d of the same epoch, as "
                       "OUT_OF_ORDER_SEQUENCE_NUMBER.",
                       later->response.when.frame, later->sequence, event->now.frame, producer->sequence);
    kafka_report(&found, KAFKA_SAYS_TOPIC,
                 "A later batch of producer %" PRId64
                 " has overtaken an earlier one in %s-%d, whose retries cannot succeed in this epoch",
                 producer->id, kafka_mention_topic(found.subject.topic), error->partition->partition);
}

static void
on_response(const kafka_event *event)
{
    for (const kafka_error_row *error = event->message->errors; error; error = error->next) {
        const kafka_partition_row *row = error->partition;
        if (error->code != KAFKA_CODE_OUT_OF_ORDER_SEQUENCE_NUMBER || !row)
            continue;

        kafka_overtaker later = kafka_overtaker_of(event, error);
        if (later.response.when.frame != 0) {
            report_overtaken(event, error, &later);
            continue;
        }

        const kafka_topic *topic = kafka_topic_of(row->topic);
        const suspected_gap *suspected = kafka_table_find(&gaps, gap_key(event, topic, row->partition));
        if (!suspected || kafka_follows_failed_batch(event, row))
            continue;

        refused_gap *refused = kafka_table_get(&refused_gaps, kafka_key_of_batch(event, row));
        *refused = (refused_gap){ *suspected, kafka_occurrence_at(event, &gap), row->partition,
                                  event->message->exchange->request_frame };
        refused->found.subject.topic = topic;
        refused->found.at = error->at;
        report_gap(refused, true);
    }
}

const kafka_analyzer kafka_sequences_analyzer = {
    .causes = KAFKA_CAUSES(&gap, &retry),
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_RECORDS),
    .on_request = on_request,
    .on_response = on_response,
    .concluded = KAFKA_TABLES(&refused_gaps),
};
