/* redelivery.c
 * Records of a share group that are delivered again and again, and never accepted
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "diagnosis/core/runs.h"
#include "goals.h"

#define MIN_DELIVERIES 3 /* an application may release a record once or twice */
#define DEFAULT_LIMIT  5 /* group.share.delivery.count.limit */
#define MIN_DROPPED    3 /* records in a row that end at the same delivery count, which show a lower limit */

enum {
    ACCEPT = 1,
    RELEASE,
    REJECT
}; /* AcknowledgeType */

/** Of a partition, only the record with the highest delivery count is followed. */
typedef struct {
    int64_t offset;
    int16_t count; /* of its deliveries; 0: there is no such record */
    bool is_released, is_counted;
    int16_t dropped_at; /* the last delivery of the previous record, if it was released */
    unsigned dropped;   /* records in a row with that number of deliveries */
    kafka_run failed;   /* records that are given up, unless they are accepted after all */
    const kafka_client *client;
} suspect;

static kafka_table suspects = KAFKA_TABLE_OF(suspect, "partitions of share groups");

static kafka_goal
goal_of(const suspect *record)
{
    const kafka_key *key = kafka_key_of(record);

    return (kafka_goal){ KAFKA_READ, record->client, key->second, (int32_t)key->number, KAFKA_GOAL_DELIVERY };
}

static void
give_up(const kafka_event *event, suspect *record)
{
    kafka_failure failure = kafka_failure_of(event, event->message->exchange, KAFKA_IDLE);

    if (record->failed.count == 0)
        record->client = event->connection->client;
    if (!record->is_counted)
        kafka_extend_run(&record->failed, event->connection, event->now, 0);
    record->is_counted = true;
    failure.habit = KAFKA_REDELIVERED;
    failure.subject.topic = kafka_key_of(record)->second;
    failure.subject.group = event->group->name;
    failure.detail = "shows that a record was delivered again and again";
    failure.patience = INT64_MAX;
    failure.is_by_outcome = true;
    failure.offset = record->offset;
    failure.last_offset = record->count;
    failure.series = record->failed;
    kafka_fail_at(goal_of(record), &failure);
}

/* A record that returns without having been released has outlasted its acquisition lock, or its consumer. */
static void
deliver(const kafka_event *event, suspect *record, const kafka_record_counts *records)
{
    bool is_same = record->count > 0 && record->offset == records->most_delivered;
    bool has_expired = is_same && !record->is_released && records->delivery_count == record->count + 1 &&
                       event->connection->from_client->faults.missing.bytes == 0;

    if (!is_same) {
        int16_t last = (int16_t)(record->is_released && event->connection->last_gap == 0 ? record->count : 0);
        record->dropped = last == record->dropped_at ? record->dropped + 1 : 1;
        record->dropped_at = last;
        if (last > 0 && record->dropped >= MIN_DROPPED && !record->is_counted)
            give_up(event, record);
        record->is_counted = false;
    }
    record->offset = records->most_delivered;
    record->count = records->delivery_count;
    record->is_released = false;
    if (has_expired && record->count >= DEFAULT_LIMIT)
        give_up(event, record);
}

static void
acknowledge(const kafka_event *event, suspect *record, int64_t type)
{
    if (type == RELEASE) {
        record->is_released = true;
        if (record->count >= DEFAULT_LIMIT)
            give_up(event, record);
    } else if (type == ACCEPT || type == REJECT) {
        if (record->is_counted && --record->failed.count == 0)
            kafka_succeed_at(goal_of(record), event->now);
        record->count = 0;
        record->is_released = record->is_counted = false;
    }
}

/* A batch has one type for all its offsets, or one for each. Consumes the fields that precede the byte at `end`. */
static int64_t
type_of_offset(const kafka_field **fields, uint32_t end, int64_t offset)
{
    int64_t first = KAFKA_ABSENT, last = KAFKA_ABSENT, position = 0, type = KAFKA_ABSENT;

    for (; *fields && (*fields)->value.offset < end; *fields = (*fields)->next) {
        const kafka_field *field = *fields;
        if (field->role == KAFKA_FIRST_OFFSET) {
            first = field->value.number;
            position = 0;
        } else if (field->role == KAFKA_ACKNOWLEDGED_LAST_OFFSET) {
            last = field->value.number;
        } else if (field->role == KAFKA_ACKNOWLEDGE_TYPE && first >= 0 && first <= offset && offset <= last &&
                   position++ <= offset - first) {
            type = field->value.number;
        }
    }
    return type;
}

static void
on_request(const kafka_event *event)
{
    const kafka_field *fields = event->message->fields;

    if (!event->group || !kafka_table_first(&suspects))
        return;
    for (const kafka_partition_row *row = event->message->partitions; row; row = row->next) {
        suspect *record = kafka_table_find(&suspects, kafka_key_of_row(event->group, row));
        int64_t type = type_of_offset(&fields, row->next ? row->next->at : UINT32_MAX,
                                      record && record->count > 0 ? record->offset : KAFKA_ABSENT);
        if (record)
            acknowledge(event, record, type);
    }
}

static void
on_response(const kafka_event *event)
{
    for (const kafka_partition_row *row = event->message->partitions; row && event->group; row = row->next)
        if (row->records && row->records->delivery_count >= MIN_DELIVERIES && kafka_topic_of(row->topic))
            deliver(event, kafka_table_get(&suspects, kafka_key_of_row(event->group, row)), row->records);
}

const kafka_analyzer kafka_redelivery_analyzer = {
    .apis = KAFKA_APIS(KAFKA_API_SHARE_FETCH, KAFKA_API_SHARE_ACKNOWLEDGE),
    .roles =
        KAFKA_ROLES(KAFKA_PARTITION_ROLES, KAFKA_RECORDS, KAFKA_ACQUIRED_FIRST_OFFSET, KAFKA_ACQUIRED_DELIVERY_COUNT,
                    KAFKA_FIRST_OFFSET, KAFKA_ACKNOWLEDGED_LAST_OFFSET, KAFKA_ACKNOWLEDGE_TYPE),
    .on_request = on_request,
    .on_response = on_response,
};
