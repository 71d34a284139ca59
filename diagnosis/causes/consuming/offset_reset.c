/* offset_reset.c
 * A consumer's offset is out of range, and it continues elsewhere or not at all
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/analyzer.h"

#define EARLIEST (-2) /* a timestamp in a ListOffsets request */

static kafka_cause offset_reset = {
    .on_wire = "A consumer gets OFFSET_OUT_OF_RANGE and continues at another offset, so it skips or rereads records. "
               "If it does not continue, ListOffsets shows that its records were deleted",
    .chart = KAFKA_CHART_ERRORS,
    .name = "offset_reset",
    .title = "Consumer's offset is out of range",
    .severity = KAFKA_ERROR,
    .advice = "Unless the records were deleted on purpose, raise retention.ms and retention.bytes of the topic, or "
              "keep the consumer from falling so far behind. auto.offset.reset decides what follows: earliest skips "
              "the deleted records, latest skips all records in the log, and none (librdkafka: error) reports an error "
              "to the application.",
    .filter = "kafka.api_key == 1",
};

static const char backward_advice[] =
    "The offset was beyond the end of the log. The topic may have been recreated or truncated, or the application or a "
    "tool has set a wrong offset. auto.offset.reset decides what follows: earliest reads the log from its start, "
    "latest (the default) skips all records in it, and none (librdkafka: error) reports an error to the application.";

typedef struct {
    kafka_sighting response;
    int64_t offset;
    const kafka_cluster *cluster;
} refusal;

/* Where a partition begins. Other offsets prove no loss, because the log may have grown past the refused one. */
typedef struct {
    uint64_t connection; /* of the last request for the earliest offset */
    int32_t correlation_id;
    int64_t offset;
    kafka_sighting response; /* zero: there is none yet */
} log_start;

typedef struct {
    uint64_t offsets;
    unsigned resets;
} total;

static kafka_table totals = KAFKA_TABLE_OF(total, "clients"); /* by client, topic and direction */

/* By client or cluster, topic and partition. They do not expire, because the end of the capture compares them. */
static kafka_table refusals = KAFKA_TABLE_OF(refusal, "refused partitions", .lifetime = KAFKA_LASTING - 1);
static kafka_table starts = KAFKA_TABLE_OF(log_start, "partitions", .lifetime = KAFKA_LASTING - 1);

/* Any client may ask, such as the driver of a job whose executor was refused. */
static void
note_starts(const kafka_event *event)
{
    const kafka_message_summary *message = event->message;

    if (!kafka_table_first(&refusals))
        return;
    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        kafka_key key = kafka_key_of_row(kafka_cluster_at(event->connection), row);
        const kafka_field *wanted = message->is_request ? kafka_find_field(row->fields, KAFKA_OFFSET_TIME) : NULL;
        log_start *start = message->is_request ? NULL : kafka_table_find(&starts, key);
        if (wanted && wanted->value.number == EARLIEST) {
            start = kafka_table_get(&starts, key);
            start->connection = event->connection->id;
            start->correlation_id = message->exchange->correlation_id;
        } else if (start && row->error == 0 && start->connection == event->connection->id &&
                   start->correlation_id == message->exchange->correlation_id) {
            start->offset = row->offset;
            start->response = kafka_sighting_at(event);
        }
    }
}

static void
on_response(const kafka_event *event)
{
    if (!event->request || event->message->exchange->is_of_follower)
        return;
    if (event->message->exchange->api_key == KAFKA_API_LIST_OFFSETS) {
        note_starts(event);
        return;
    }
    for (const kafka_error_row *error = event->message->errors; error; error = error->next) {
        const kafka_fetched_partition *partition = error->code == KAFKA_CODE_OFFSET_OUT_OF_RANGE && error->partition
                                                       ? kafka_fetched(event->connection, error->partition)
                                                       : NULL;
        if (partition && partition->fetch_offset >= 0)
            *(refusal *)kafka_table_get(
                &refusals, (kafka_key){ event->connection->client, partition->topic, partition->partition }) =
                (refusal){ kafka_sighting_at(event), partition->fetch_offset, kafka_cluster_at(event->connection) };
    }
}

static void
report(const kafka_event *event, const kafka_partition_row *row, const refusal *refused)
{
    const kafka_topic *topic = kafka_topic_of(row->topic);
    bool is_forward = row->offset > refused->offset;
    total *all = kafka_table_get(&totals, (kafka_key){ event->connection->client, topic, is_forward });

    all->offsets += (uint64_t)ABS(row->offset - refused->offset);

    kafka_occurrence found = kafka_occurrence_at(event, &offset_reset);
    found.subject = (kafka_subject){ event->connection->client, NULL, topic,
                                     kafka_only_group(event->connection->client), is_forward ? NULL : backward_advice };
    found.weight = ++all->resets;
    found.sums_up = true;
    found.advice = is_forward ? NULL : kafka_fit_advice(found.subject.client, backward_advice);
    kafka_add_example(&found, refused->response);
    kafka_add_evidence(&found,
                       "The fetch of %s-%d at offset %" PRId64
                       " was refused with OFFSET_OUT_OF_RANGE in frame %u, and the next one was at %" PRId64 ".%s",
                       kafka_mention_topic(topic), row->partition, refused->offset, refused->response.when.frame,
                       row->offset, all->resets > 1 ? " The count is the sum of several resets." : "");
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_TOPIC, "%s %s %" PRIu64 " offset%s of %s after an offset reset",
                 found.subject.client->label, is_forward ? "skipped" : "went back by", all->offsets,
                 KAFKA_PLURAL(all->offsets), kafka_mention_topic(topic));
}

static void
on_request(const kafka_event *event)
{
    if (event->message->exchange->api_key == KAFKA_API_LIST_OFFSETS) {
        note_starts(event);
        return;
    }
    if (!kafka_table_first(&refusals))
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        refusal *refused = kafka_table_find(&refusals, kafka_key_of_row(event->connection->client, row));
        if (!refused || row->offset < 0)
            continue;
        if (row->offset != refused->offset) {
            if (refused->response.connection.id != event->connection->id &&
                kafka_open_connection(refused->response.connection))
                continue; /* another consumer with the same client ID */
            report(event, row, refused);
        }
        kafka_table_remove(refused);
    }
}

/* With auto.offset.reset=none, as in Spark, the consumer fails instead of fetching at another offset. */
static void
report_deletion(const refusal *refused)
{
    const kafka_topic *topic = kafka_key_of(refused)->second;
    int32_t partition = (int32_t)kafka_key_of(refused)->number;
    const log_start *start = kafka_table_find(&starts, (kafka_key){ refused->cluster, topic, partition });
    const kafka_client *client = refused->response.connection.client;

    /* The consumer may have tried again since the lookup. A much older one may be about a topic that was deleted. */
    if (!start || start->offset <= refused->offset ||
        refused->response.when.ns - start->response.when.ns > KAFKA_MINUTE)
        return;

    kafka_occurrence found = { .cause = &offset_reset,
                               .subject = { client, NULL, topic, kafka_only_group(client), &starts },
                               .connection = refused->response.connection,
                               .when = refused->response.when,
                               .weight = start->offset - refused->offset };
    kafka_add_example(&found, start->response);
    kafka_add_evidence(&found,
                       "The fetch of %s-%d at offset %" PRId64 " was refused with OFFSET_OUT_OF_RANGE in frame %u, and "
                       "the earliest offset is %" PRId64 " in frame %u.",
                       kafka_mention_topic(topic), partition, refused->offset, found.when.frame, start->offset,
                       start->response.when.frame);
    kafka_report(&found, KAFKA_SAYS_CLIENT | KAFKA_SAYS_TOPIC, "Records of %s were deleted before %s had read them",
                 kafka_mention_topic(topic), client->label);
}

static void
on_capture_end(const kafka_event *event _U_)
{
    for (const refusal *refused = kafka_table_first(&refusals); refused; refused = kafka_table_next(refused))
        report_deletion(refused);
}

const kafka_analyzer kafka_offset_reset_analyzer = {
    .causes = KAFKA_CAUSES(&offset_reset),
    .apis = KAFKA_APIS(KAFKA_API_FETCH, KAFKA_API_LIST_OFFSETS),
    .roles = KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_OFFSET, KAFKA_OFFSET_TIME),
    .on_request = on_request,
    .on_response = on_response,
    .on_capture_end = on_capture_end,
};
