/* exchange_row.c
 * What a request and its response contribute to a row of kafka,exchanges
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "exchange_row.h"

#include "messages.h"
#include "routine_errors.h"
#include "summary/wrapped_records.h"
#include "types/labels.h"
#include "types/text.h"

#define MAX_LINEAR_SEARCH 8
#define MAX_ERRORS        1000 /* different codes in a row; Kafka has fewer than 200 */

static void
append(GArray **array, const void *element, unsigned size)
{
    if (!*array)
        *array = g_array_new(FALSE, FALSE, size);
    g_array_append_vals(*array, element, 1);
}

static kafka_exchange_topic *
topic_at(const kafka_exchange_row *row, unsigned number)
{
    return &g_array_index(row->topics, kafka_exchange_topic, number - 1);
}

static unsigned
find_topic(kafka_exchange_row *row, const char *name)
{
    unsigned count = kafka_array_length(row->topics);

    if (count <= MAX_LINEAR_SEARCH) {
        while (count > 0 && strcmp(topic_at(row, count)->name, name) != 0)
            count--;
        return count;
    }
    if (!row->topic_index)
        row->topic_index = g_hash_table_new(wmem_str_hash, g_str_equal);
    for (unsigned number = g_hash_table_size(row->topic_index) + 1; number <= count; number++)
        g_hash_table_insert(row->topic_index, (void *)topic_at(row, number)->name, GUINT_TO_POINTER(number));
    return GPOINTER_TO_UINT(g_hash_table_lookup(row->topic_index, name));
}

/* Returns its index plus 1, or 0 if it has neither name nor ID. */
static unsigned
add_topic(kafka_exchange_row *row, wmem_allocator_t *pool, const kafka_topic_row *topic)
{
    char id[KAFKA_UUID_TEXT] = "", *name = id;

    if (topic->id)
        kafka_format_uuid(id, topic->id);
    if (topic->name.length > 0) {
        name = kafka_span_text(pool, topic->name);
        name[kafka_length_within(name, KAFKA_LONGEST_TOPIC)] = '\0';
    }
    if (!*name)
        return 0;

    unsigned number = find_topic(row, name);
    if (number == 0) {
        kafka_exchange_topic added = { .name = g_strdup(name), .lag = KAFKA_ABSENT };
        append(&row->topics, &added, sizeof added);
        number = row->topics->len;
    }
    if (topic->id && !topic_at(row, number)->id)
        topic_at(row, number)->id = g_strdup(id);
    return row->last_topic = number;
}

static void
add_partitions(kafka_exchange_row *row, packet_info *pinfo, unsigned number, const kafka_topic_row *topic)
{
    for (const kafka_partition_row *at = topic->partitions; at && at->topic == topic; at = at->next) {
        kafka_exchange_partition added = { row->last_topic, at->partition };
        append(&row->partitions, &added, sizeof added);
        if (!at->records || !row->counts_records || topic->origin == KAFKA_IN_ENVELOPE || kafka_is_private(row->api))
            continue;
        int64_t records = kafka_delivered_records(at->records) + kafka_wrapped_records(at->records, pinfo);
        row->records += records;
        if (number > 0) {
            topic_at(row, number)->records += records;
            topic_at(row, number)->bytes += at->records->bytes;
        }
    }
}

static void
add_error(kafka_exchange_row *row, const kafka_message_summary *message, int16_t code)
{
    if (!kafka_is_routine_error(message, code))
        row->has_failed = true;
    for (unsigned i = 0; i < kafka_array_length(row->errors); i++)
        if (g_array_index(row->errors, int16_t, i) == code)
            return;
    append(&row->errors, &code, sizeof code);
}

static void
add_response(kafka_exchange_row *row, const packet_info *pinfo, const kafka_message_summary *message)
{
    row->response_time = pinfo->abs_ts;
    row->response_frame = pinfo->num;
    row->response_bytes = message->size;
    for (const kafka_field *field = message->fields; field; field = field->next)
        if (field->role == KAFKA_THROTTLE_TIME)
            row->throttle_ms = field->value.number;
    if (message->has_times)
        memcpy(row->times, message->times, sizeof row->times);
}

void
kafka_add_to_exchange_row(kafka_exchange_row *row, packet_info *pinfo, const kafka_message_summary *message)
{
    unsigned listed = 0;

    for (const kafka_topic_row *topic = message->topics; topic; topic = topic->next, listed++) {
        unsigned number = add_topic(row, pinfo->pool, topic);
        if (!topic->is_forgotten && (number > 0 || !row->is_legacy)) /* there, only the request names them */
            add_partitions(row, pinfo, number, topic);
        if (!message->is_request && number > 0)
            topic_at(row, number)->lag = kafka_topic_lag_of(message->exchange, listed);
    }
    for (const kafka_error_row *at = message->errors; at && kafka_array_length(row->errors) < MAX_ERRORS; at = at->next)
        if (!at->is_forwarded)
            add_error(row, message, at->code);
    row->correlation_id = message->correlation_id;
    row->incomplete = row->incomplete ? row->incomplete : message->incomplete;
    row->is_second_leg = message->is_second_leg;
    row->software = message->conversation->software;
    if (message->is_request) {
        row->request_bytes = message->size;
        row->times[KAFKA_SEND_TIME] = message->exchange ? message->exchange->send_time : KAFKA_ABSENT;
    } else {
        add_response(row, pinfo, message);
    }
}

kafka_exchange_row *
kafka_new_exchange_row(const kafka_message_summary *message)
{
    const kafka_connection *connection = kafka_connection_of(message->conversation);
    kafka_exchange_row *row = g_new(kafka_exchange_row, 1);

    kafka_hold_exchange(message->exchange);

    *row = (kafka_exchange_row){
        .exchange = message->exchange,
        .api = message->api,
        .is_legacy = message->is_legacy,
        .connection = { connection->stream, kafka_host_of(connection->from_client),
                        kafka_host_of(connection->from_broker), connection->from_client->source_port,
                        connection->from_broker->source_port },
        .request_bytes = KAFKA_ABSENT,
        .response_bytes = KAFKA_ABSENT,
        .times = { KAFKA_ABSENT, KAFKA_ABSENT, KAFKA_ABSENT, KAFKA_ABSENT, KAFKA_ABSENT },
    };
    return row;
}

void
kafka_free_exchange_row(void *data)
{
    kafka_exchange_row *row = (kafka_exchange_row *)data;

    for (unsigned number = 1; number <= kafka_array_length(row->topics); number++) {
        g_free((void *)topic_at(row, number)->name);
        g_free((void *)topic_at(row, number)->id);
    }
    g_clear_pointer(&row->topics, g_array_unref);
    g_clear_pointer(&row->topic_index, g_hash_table_unref);
    g_clear_pointer(&row->partitions, g_array_unref);
    g_clear_pointer(&row->errors, g_array_unref);
    kafka_release_exchange(row->exchange);
    g_free(row);
}
