/* acknowledgments.c
 * The acknowledged side of the ledger: offsets that are given to two different batches
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "harm.h"

#include "pending.h"

/*
 * An offset below the acknowledged end is usually harmless. Responses on different connections overtake each other; a
 * broker answers the retry of an idempotent batch with its first offset; a new topic or another cluster has the same
 * name; mock brokers always give the same offset. Records are lost in two cases:
 *
 * - The log has become shorter, at a new leader.
 * - A new batch has the sequence numbers of an earlier one. The broker compares nothing else
 *   (ProducerStateEntry.findDuplicateBatch), so it acknowledges the batch without appending it.
 */
#define MAX_RECENT     8
#define MAX_DUPLICATES 5            /* batches of a producer that a broker recognizes: NUM_BATCHES_TO_RETAIN */
#define MAX_PROMPT     KAFKA_SECOND /* no client has given up on a response that comes so soon */

typedef struct {
    kafka_sent_batch sent;
    int64_t offset;
    kafka_sighting response;
    bool is_final; /* the response was prompt and had no error, so the client has no reason to send it again */
} stored_batch;

/* What was acknowledged in a partition. */
typedef struct {
    int64_t first, end, records;
    kafka_sighting last; /* the response that has raised `end` */
    bool has_advanced, has_acks_all;
    int32_t epoch;
    uint64_t topic_id;
    struct {
        int64_t producer, offset;
        unsigned count;
    } doubtful; /* the last of a series of idempotent batches below `end`, which may be retries */
    uint64_t count;
    stored_batch recent[MAX_RECENT];
} history;

static kafka_table histories = KAFKA_TABLE_OF(history, "written partitions"); /* by cluster, topic and partition */
static kafka_table absences = KAFKA_TABLE_OF(uint32_t, "missing topics");     /* the last frame that shows it */
static kafka_table losses = KAFKA_TABLE_OF(kafka_loss, "losses of records");  /* by goal */

const kafka_loss *
kafka_loss_of(const kafka_episode *episode)
{
    return kafka_table_get(&losses, kafka_key_of_goal(episode->goal));
}

static void
raise_setback(const kafka_event *event, const kafka_client *victim, const kafka_topic *topic, kafka_loss loss)
{
    kafka_goal goal = { KAFKA_WRITE, victim, topic, loss.is_false_retry ? KAFKA_ABSENT : loss.partition,
                        KAFKA_GOAL_STORAGE };
    kafka_loss *kept = kafka_table_get(&losses, kafka_key_of_goal(goal));
    kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_DROPPED);

    loss.records += loss.is_false_retry ? kept->records : 0;
    *kept = loss;
    failure.subject = (kafka_subject){ .client = victim, .topic = topic };
    failure.gravity = KAFKA_LOSSY;
    failure.detail = "acknowledges a batch at an offset that another batch had been given";
    kafka_fail_at(goal, &failure);
    kafka_succeed_at(goal, event->now);
}

static unsigned
recent_count(const history *log)
{
    return (unsigned)MIN(log->count, MAX_RECENT);
}

static bool
has_same_sequence(const kafka_sent_batch *a, const kafka_sent_batch *b)
{
    return a->producer.id >= 0 && a->producer.id == b->producer.id && a->producer.epoch == b->producer.epoch &&
           a->producer.sequence == b->producer.sequence;
}

/* By refused batch. Its retries go on long after the later batch has left the recent ones. */
static kafka_table overtakers = KAFKA_TABLE_OF(kafka_overtaker, "batches", .lifetime = KAFKA_MAX_RETRYING);

/*
 * Clusters that the capture does not tell apart may have the same producer ID, so the client must be the same too.
 * After too many later batches, a broker also refuses the retry of one that it has written.
 */
static const stored_batch *
find_overtaker(const history *log, const kafka_client *client, const kafka_sent_batch *refused)
{
    const stored_batch *nearest = nullptr;
    uint32_t least = INT32_MAX / 2; /* sequence numbers wrap around to 0 */
    unsigned later = 0;

    for (unsigned i = 0; i < recent_count(log); i++) {
        const stored_batch *batch = &log->recent[i];
        const kafka_producer *producer = &batch->sent.producer;
        if (producer->id != refused->producer.id || producer->epoch != refused->producer.epoch ||
            batch->response.connection.client != client)
            continue;

        uint32_t ahead = ((uint32_t)producer->sequence - (uint32_t)refused->producer.sequence) & INT32_MAX;
        if (ahead == 0) /* The refused batch itself is in the log. */
            return nullptr;
        if (ahead < INT32_MAX / 2)
            later++;
        if (ahead < least) {
            least = ahead;
            nearest = batch;
        }
    }
    return later < MAX_DUPLICATES ? nearest : nullptr;
}

kafka_overtaker
kafka_overtaker_of(const kafka_event *event, const kafka_error_row *error)
{
    const kafka_partition_row *row = error->partition;

    if (error->code != KAFKA_CODE_OUT_OF_ORDER_SEQUENCE_NUMBER || !row || !event->request)
        return (kafka_overtaker){};

    const kafka_sent_batch *refused = kafka_batch_in(event->request, row);
    if (!refused || refused->producer.id < 0 || refused->producer.sequence < 0)
        return (kafka_overtaker){};

    kafka_key key = kafka_key_of_batch(event, row);
    const kafka_overtaker *known = kafka_table_find(&overtakers, key);
    if (known && known->response.connection.client == event->connection->client)
        return *known;

    const history *log = kafka_table_find(
        &histories, kafka_with_earlier_topic(&histories, kafka_key_of_row(kafka_cluster_at(event->connection), row)));
    const stored_batch *later = log ? find_overtaker(log, event->connection->client, refused) : nullptr;
    if (!later)
        return (kafka_overtaker){};

    kafka_overtaker found = { later->response, later->sent.producer.sequence };
    *(kafka_overtaker *)kafka_table_get(&overtakers, key) = found;
    return found;
}

/* The CRC of a retry changes with the producer's epoch, and when librdkafka builds the batch again. */
static bool
may_repeat(const stored_batch *batch, const stored_batch *earlier)
{
    return batch->sent.crc == earlier->sent.crc || has_same_sequence(&batch->sent, &earlier->sent) ||
           (batch->sent.first_timestamp > 0 && batch->sent.first_timestamp == earlier->sent.first_timestamp &&
            batch->response.connection.client == earlier->response.connection.client);
}

/* KafkaJS gives a retry new timestamps, so a difference counts only if the client had no reason to retry. */
static bool
is_false_retry(const kafka_event *event, const stored_batch *batch, const stored_batch *earlier)
{
    bool is_taken_for_retry = has_same_sequence(&batch->sent, &earlier->sent) && batch->offset == earlier->offset &&
                              batch->sent.count == earlier->sent.count;
    bool had_no_reason = earlier->is_final && earlier->response.connection.id == event->connection->id;
    bool is_other_batch = batch->sent.first_timestamp != earlier->sent.first_timestamp ||
                          batch->sent.bytes != earlier->sent.bytes ||
                          event->request->sent.frame < earlier->response.when.frame;

    return is_taken_for_retry && batch->sent.crc != earlier->sent.crc && had_no_reason && is_other_batch;
}

/* Has the partition got a new leader, or the same one again, while the topic has stayed the same? */
static bool
has_new_leader(const kafka_event *event, const history *log, const stored_batch *batch, const kafka_partition *known)
{
    const kafka_broker *former = log->last.connection.broker, *broker = kafka_broker_of(event->connection);
    const uint32_t *absent =
        kafka_table_find(&absences, (kafka_key){ kafka_cluster_at(event->connection), batch->sent.topic, 0 });
    bool has_epochs = known && log->epoch >= 0;

    if (!known || !log->has_advanced || kafka_clock_steps_between(log->last.when.frame, event->now.frame))
        return false;
    if (former != broker &&
        (!former->cluster || former->cluster != broker->cluster)) /* it may be another cluster's log */
        return false;
    if (log->topic_id != 0 && has_epochs)
        return known->topic_id == log->topic_id && known->epoch > log->epoch;
    if (batch->offset == 0 || (absent && *absent > log->last.when.frame))
        return false;
    return has_epochs ? known->epoch > log->epoch : former != broker && !kafka_open_connection(log->last.connection);
}

/* False if an idempotent batch may be the retry of one that is not among the recent ones. */
static bool
is_surely_new(history *log, const stored_batch *batch)
{
    const kafka_producer *producer = &batch->sent.producer;

    if (log->doubtful.producer != producer->id || batch->offset <= log->doubtful.offset)
        log->doubtful.count = 0;
    log->doubtful.producer = producer->id;
    log->doubtful.offset = batch->offset;
    for (unsigned i = 0; i < recent_count(log); i++) {
        const stored_batch *earlier = &log->recent[i];
        const kafka_producer *other = &earlier->sent.producer;
        bool is_later =
            other->epoch < producer->epoch || (other->epoch == producer->epoch && other->sequence < producer->sequence);
        bool is_successor = other->id == producer->id && is_later;
        if (batch->offset < earlier->offset + earlier->sent.count &&
            (is_successor || earlier->offset < batch->offset + batch->sent.count))
            return true;
    }
    log->doubtful.count++;
    return log->doubtful.count > MAX_DUPLICATES;
}

/* Offsets that the capture does not show to be acknowledged may be anywhere in the log. */
static void
report_truncation(const kafka_event *event, const history *log, const kafka_topic *topic, kafka_loss loss)
{
    int64_t recent = 0;

    for (unsigned i = 0; i < recent_count(log); i++)
        recent += CLAMP(log->recent[i].offset + log->recent[i].sent.count - loss.offset, 0, log->recent[i].sent.count);
    loss.records = MAX(recent, log->records - MAX(loss.offset - log->first, 0));
    loss.records = MIN(loss.records, log->end - loss.offset);
    for (unsigned i = 0; i < recent_count(log); i++) {
        const kafka_client *victim = log->recent[i].response.connection.client;
        bool is_new = log->recent[i].offset + log->recent[i].sent.count > loss.offset;
        for (unsigned j = 0; j < i; j++) {
            bool is_lost = log->recent[j].offset + log->recent[j].sent.count > loss.offset;
            if (is_lost && log->recent[j].response.connection.client == victim) /* Each victim gets one setback. */
                is_new = false;
        }
        if (is_new)
            raise_setback(event, victim, topic, loss);
    }
}

/* Examines a batch below the acknowledged end. False if it adds nothing to the log. */
static bool
check_overlap(const kafka_event *event, history *log, const stored_batch *batch, const kafka_partition *known)
{
    kafka_loss loss = { .earlier = log->last,
                        .partition = batch->sent.partition,
                        .offset = batch->offset,
                        .end = log->end,
                        .producer = batch->sent.producer,
                        .former_epoch = log->epoch,
                        .epoch = known ? known->epoch : KAFKA_ABSENT,
                        .has_acks_all = log->has_acks_all };
    bool is_retry = false;

    for (unsigned i = 0; i < recent_count(log); i++) {
        if (is_false_retry(event, batch, &log->recent[i])) {
            loss.is_false_retry = true;
            loss.earlier = log->recent[i].response;
            loss.records = batch->sent.count;
            raise_setback(event, event->connection->client, batch->sent.topic, loss);
            return false;
        }
        if (may_repeat(batch, &log->recent[i]))
            is_retry = true;
    }
    if (is_retry)
        return false;
    if (event->request->sent.frame <= log->last.when.frame) /* its response was overtaken */
        return true;
    if (has_new_leader(event, log, batch, known)) {
        if (batch->sent.producer.id >= 0 && !is_surely_new(log, batch))
            return false;
        report_truncation(event, log, batch->sent.topic, loss);
    }
    log->count = 0;
    return true;
}

static void
book(const kafka_event *event, const kafka_partition_row *row, const kafka_sent_batch *sent)
{
    history *log =
        kafka_table_get(&histories, (kafka_key){ kafka_cluster_at(event->connection), sent->topic, row->partition });
    const kafka_partition *known = kafka_partition_of(event->connection, row);
    const kafka_node *node = kafka_node_of(event->connection);
    stored_batch batch = { *sent, row->offset, kafka_sighting_at(event),
                           !event->message->errors && event->now.ns - event->request->began.ns < MAX_PROMPT };

    if (known && log->topic_id != 0 && known->topic_id != log->topic_id)
        log->count = 0;
    if (log->count > 0 && batch.offset < log->end && !check_overlap(event, log, &batch, known))
        return;
    if (log->count == 0)
        *log = (history){ .first = batch.offset, .end = batch.offset, .epoch = KAFKA_ABSENT };
    log->recent[log->count % MAX_RECENT] = batch;
    log->count++;
    log->records += batch.offset >= log->first ? sent->count : 0;
    if (batch.offset < log->end)
        return;
    log->has_advanced = batch.offset > log->first;
    log->end = batch.offset + sent->count;
    log->last = batch.response;
    log->has_acks_all = event->request->has_acks_all;
    log->doubtful.count = 0;
    if (known && (!node || node == known->leader)) { /* else a former leader has not heard of its successor yet */
        log->epoch = known->epoch;
        log->topic_id = known->topic_id;
    }
}

static void
on_response(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;

    for (const kafka_error_row *error = message->errors; error; error = error->next)
        if (error->topic &&
            (error->code == KAFKA_CODE_UNKNOWN_TOPIC_OR_PARTITION || error->code == KAFKA_CODE_UNKNOWN_TOPIC_ID))
            *(uint32_t *)kafka_table_get(&absences, (kafka_key){ kafka_cluster_at(event->connection),
                                                                 kafka_topic_of(error->topic), 0 }) = event->now.frame;
    if (!event->request || event->request->batch_count == 0 || message->is_malformed)
        return;
    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        const kafka_sent_batch *sent = row->error == 0 && row->offset >= 0 ? kafka_batch_in(event->request, row) : NULL;
        if (sent && row->offset <= INT64_MAX - sent->count)
            book(event, row, sent);
    }
}

const kafka_analyzer kafka_acknowledgments_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_PRODUCE, KAFKA_API_METADATA),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_RECORDS, KAFKA_OFFSET, KAFKA_ACKS),
    .on_response = on_response,
};
