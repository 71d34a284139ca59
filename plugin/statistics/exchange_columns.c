/* exchange_columns.c
 * The columns of kafka,exchanges
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "exchange_columns.h"

#include <stdio.h>
#include <time.h>

#include "cells.h"
#include "cluster/groups.h"
#include "conversation/apis.h"
#include "message/transport_fields.h"
#include "summary/time_parts.h"
#include "wireshark/compat.h"
#include "wireshark/needs.h"

/* Defines the getter of a column, which appends the cell of `row` to `line`. */
#define GETTER(name) static void get_##name(GString *line, const kafka_exchange_row *row)

static const kafka_exchange *
exchange_of(const kafka_exchange_row *row)
{
    static const kafka_exchange unknown = { .api_key = -1 };

    return row->exchange ? row->exchange : &unknown;
}

static bool
has_request(const kafka_exchange_row *row)
{
    if (exchange_of(row)->no_response && row->response_frame != 0) /* the request has had a row of its own */
        return false;
    return exchange_of(row)->request_frame != 0;
}

static const kafka_parties *
parties_of(const kafka_exchange_row *row)
{
    return kafka_parties_of(exchange_of(row));
}

static const kafka_exchange_topic *
topic_at(const kafka_exchange_row *row, unsigned number)
{
    return &g_array_index(row->topics, kafka_exchange_topic, number);
}

static void
put_part(GString *line, const kafka_exchange_row *row, unsigned part)
{
    kafka_put_milliseconds(line, row->times[part], row->times[part] >= 0);
}

/* A value for each topic, separated by commas; nothing if no topic has one. */
static void
put_for_topics(GString *line, const kafka_exchange_row *row, void (*put)(GString *, const kafka_exchange_topic *))
{
    size_t start = line->len;
    unsigned count = kafka_array_length(row->topics);

    for (unsigned i = 0; i < count; i++) {
        put(line, topic_at(row, i));
        g_string_append_c(line, ',');
    }
    g_string_truncate(line, line->len - start == count ? start : line->len - 1);
}

/* clang-format off */
static void name_of(GString *line, const kafka_exchange_topic *topic)    { kafka_put_name(line, topic->name, ','); }
static void id_of(GString *line, const kafka_exchange_topic *topic)      { kafka_put_name(line, topic->id, ','); }
static void records_of(GString *line, const kafka_exchange_topic *topic) { kafka_put_count(line, topic->records); }
static void bytes_of(GString *line, const kafka_exchange_topic *topic)   { kafka_put_count(line, topic->bytes); }
static void lag_of(GString *line, const kafka_exchange_topic *topic)     { kafka_put_count(line, topic->lag); }

GETTER(request_time)     { kafka_put_time(line, &exchange_of(row)->request_time, has_request(row)); }
GETTER(response_time)    { kafka_put_time(line, &row->response_time, row->response_frame != 0); }
GETTER(stream)           { kafka_put_count(line, row->connection.stream); }
GETTER(client)           { g_string_append(line, row->connection.client); }
GETTER(client_port)      { kafka_put_count(line, row->connection.client_port); }
GETTER(server)           { g_string_append(line, row->connection.server); }
GETTER(server_port)      { kafka_put_count(line, row->connection.server_port); }
GETTER(version)          { kafka_put_number(line, exchange_of(row)->api_version, row->exchange && !row->is_legacy); }
GETTER(correlation_id)   { kafka_put_number(line, row->correlation_id, !row->is_legacy); }
GETTER(client_id)        { kafka_put_name(line, parties_of(row)->client_id, 0); }
GETTER(group)            { kafka_put_name(line, parties_of(row)->group_id, 0); }
GETTER(transactional_id) { kafka_put_name(line, parties_of(row)->transactional_id, 0); }
GETTER(topics)           { put_for_topics(line, row, name_of); }
GETTER(topic_ids)        { put_for_topics(line, row, id_of); }
GETTER(records)          { kafka_put_count(line, row->records); }
GETTER(throttle_ms)      { kafka_put_number(line, row->throttle_ms, row->response_frame != 0 && !row->is_legacy); }
GETTER(request_bytes)    { kafka_put_count(line, row->request_bytes); }
GETTER(response_bytes)   { kafka_put_count(line, row->response_bytes); }
GETTER(request_frame)    { kafka_put_number(line, exchange_of(row)->request_frame, has_request(row)); }
GETTER(response_frame)   { kafka_put_number(line, row->response_frame, row->response_frame != 0); }
GETTER(unpaired)         { g_string_append(line, row->unpaired); }
GETTER(send_ms)          { put_part(line, row, KAFKA_SEND_TIME); }
GETTER(queue_ms)         { put_part(line, row, KAFKA_QUEUE_TIME); }
GETTER(broker_ms)        { put_part(line, row, KAFKA_BROKER_TIME); }
GETTER(receive_ms)       { put_part(line, row, KAFKA_RECEIVE_TIME); }
GETTER(retransmit_ms)    { put_part(line, row, KAFKA_RETRANSMIT_TIME); }
GETTER(client_software)  { kafka_put_name(line, row->software, 0); }
GETTER(topic_records)    { put_for_topics(line, row, records_of); }
GETTER(topic_bytes)      { put_for_topics(line, row, bytes_of); }
GETTER(topic_lag)        { put_for_topics(line, row, lag_of); }
/* clang-format on */

GETTER(response_ms)
{
    int64_t elapsed = kafka_response_time(row->exchange, row->response_frame, &row->response_time);

    kafka_put_milliseconds(line, elapsed, elapsed != KAFKA_ABSENT && has_request(row));
}

GETTER(api)
{
    if (row->api)
        g_string_append(line, row->api->name);
    else
        kafka_put_number(line, exchange_of(row)->api_key, row->exchange != NULL);
}

GETTER(partitions)
{
    G_STATIC_ASSERT(sizeof(kafka_exchange_partition) == sizeof(int64_t));
    if (!row->partitions)
        return;

    GHashTable *printed = g_hash_table_new(kafka_int64_hash, g_int64_equal);
    for (unsigned i = 0; i < row->partitions->len; i++) {
        kafka_exchange_partition *partition = &g_array_index(row->partitions, kafka_exchange_partition, i);
        if (!g_hash_table_add(printed, partition))
            continue;
        if (i > 0)
            g_string_append_c(line, ',');
        if (partition->topic > 0) {
            name_of(line, topic_at(row, partition->topic - 1));
            g_string_append_c(line, '-');
        }
        kafka_put_number(line, partition->partition, true);
    }
    g_hash_table_destroy(printed);
}

GETTER(errors)
{
    for (unsigned i = 0; i < kafka_array_length(row->errors); i++) {
        int16_t code = g_array_index(row->errors, int16_t, i);
        const char *name =
            row->is_legacy ? try_val_to_str_ext((uint32_t)code, &kafka_legacy_error_values) : kafka_name_of_error(code);
        if (i > 0)
            g_string_append_c(line, ',');
        kafka_put_name(line, name, ',');
        kafka_put_number(line, code, !name);
    }
}

GETTER(rebalance)
{
    int64_t generation = parties_of(row)->group_id ? kafka_group_change_of(row->exchange).generation : 0;

    kafka_put_number(line, generation, generation > 0);
}

GETTER(second_leg)
{
    kafka_put_number(line, 1, row->is_second_leg);
}

GETTER(incomplete)
{
    if (row->incomplete)
        g_string_append(line, kafka_incomplete_name(row->incomplete));
}

GETTER(probable_api)
{
    if (exchange_of(row)->is_probable)
        g_string_append_c(line, '1');
}

GETTER(routine)
{
    kafka_put_number(line, !row->has_failed, row->errors != NULL);
}

#define COLUMN(name) { #name, get_##name }

/* New columns go after the released ones (see docs/upgrading.md), but `routine` must stay the last. */
static const struct {
    const char *name;
    void (*get)(GString *line, const kafka_exchange_row *row);
} columns[] = {
    COLUMN(request_time),  COLUMN(response_time),    COLUMN(response_ms),    COLUMN(stream),
    COLUMN(client),        COLUMN(client_port),      COLUMN(server),         COLUMN(server_port),
    COLUMN(api),           COLUMN(version),          COLUMN(correlation_id), COLUMN(client_id),
    COLUMN(group),         COLUMN(transactional_id), COLUMN(topics),         COLUMN(topic_ids),
    COLUMN(partitions),    COLUMN(errors),           COLUMN(records),        COLUMN(throttle_ms),
    COLUMN(request_bytes), COLUMN(response_bytes),   COLUMN(request_frame),  COLUMN(response_frame),
    COLUMN(unpaired),      COLUMN(send_ms),          COLUMN(queue_ms),       COLUMN(broker_ms),
    COLUMN(receive_ms),    COLUMN(client_software),  COLUMN(topic_records),  COLUMN(topic_bytes),
    COLUMN(topic_lag),     COLUMN(rebalance),        COLUMN(second_leg),     COLUMN(incomplete),
    COLUMN(retransmit_ms), COLUMN(probable_api),     COLUMN(routine),
};

static unsigned
column_count(void)
{
    if (kafka_statistic_needs(KAFKA_NEEDS_ROUTINE_COLUMN))
        return array_length(columns);
    return array_length(columns) - 1;
}

void
kafka_print_exchange_header(void)
{
    unsigned count = column_count();

    for (unsigned i = 0; i < count; i++)
        fprintf(stdout, "%s%c", columns[i].name, i + 1 < count ? '\t' : '\n');
}

void
kafka_print_exchange_row(const kafka_exchange_row *row)
{
    GString *line = g_string_sized_new(500);
    unsigned count = column_count();

    for (unsigned i = 0; i < count; i++) {
        columns[i].get(line, row);
        g_string_append_c(line, i + 1 < count ? '\t' : '\n');
    }
    fwrite(line->str, 1, line->len, stdout);
    g_string_free(line, TRUE);
}
