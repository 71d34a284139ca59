/* list_json.c
 * The members of a line of -z kafka,list
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "list_json.h"

#include "cluster/brokers.h"
#include "cluster/connections.h"
#include "conversation/apis.h"
#include "message/selection.h"
#include "message/session_topics.h"
#include "message_lines.h"
#include "routine_errors.h"
#include "types/json_line.h"

#define MAX_NAME 1000 /* bytes of a subject's name, which may be repeated for each of many errors */

const char *const kafka_ending_names[KAFKA_ENDINGS] = {
    "ok", "error", "unanswered", "not_due", "no_response_expected", "unknown"
};

bool
kafka_is_decoded(const kafka_message_summary *message)
{
    if (message->is_partial || message->is_malformed || !message->exchange)
        return false;
    if (!message->api)
        return message->exchange->sasl != NULL;
    return !message->is_unknown;
}

bool
kafka_is_foreign(const kafka_message_summary *message)
{
    return message->api && kafka_schema_file_of(message);
}

bool
kafka_are_settings_known(const kafka_message_summary *request)
{
    return kafka_is_decoded(request) && !kafka_is_foreign(request);
}

void
kafka_print_settings(wmem_allocator_t *pool, const kafka_message_summary *request)
{
    wmem_strbuf_t *json = NULL;
    const kafka_field *name = NULL;

    for (const kafka_field *field = request->fields; field; field = field->next) {
        if (field->role == KAFKA_CONFIG_KEY)
            name = field;
        if (field->role != KAFKA_CONFIG_VALUE)
            continue;
        if (!json) {
            json = kafka_new_typed_line("settings");
            kafka_add_json(json, "settings", "[");
        }
        kafka_add_json(json, NULL, "{");
        kafka_add_json_text(json, "name", kafka_span_text(pool, kafka_span_of(request, name)));
        kafka_add_json_text(json, "value", kafka_span_text(pool, kafka_span_of(request, field)));
        wmem_strbuf_append_c(json, '}');
    }
    if (json) {
        wmem_strbuf_append_c(json, ']');
        kafka_print_json_line(json);
    }
}

static void
add_name(wmem_strbuf_t *json, const char *name)
{
    if (name)
        kafka_append_quoted(kafka_add_json_name(json, NULL), (const uint8_t *)name, strlen(name), MAX_NAME);
    else
        kafka_add_json(json, NULL, "null");
}

static void
begin_error(wmem_strbuf_t *json, wmem_allocator_t *pool, const kafka_message_summary *response,
            const kafka_error_row *error)
{
    const char *name = kafka_error_name(response, error->code);

    kafka_add_json(json, NULL, "{");
    kafka_add_json_text(json, "error", name ? name : wmem_strdup_printf(pool, "%d", error->code));
    kafka_add_json_number(json, "code", error->code);
    kafka_add_json_text(json, "message",
                        error->message ? kafka_span_text(pool, kafka_span_of(response, error->message)) : NULL);
    kafka_add_json_flag(json, "routine", kafka_is_routine_error(response, error->code));
    kafka_add_json_flag(json, "in_topic", error->topic != NULL);
    kafka_add_json(json, "subjects", "[");
}

/* At least one, which may name nothing. An error of a whole Fetch also applies to the other topics of its session. */
static wmem_array_t *
subjects_of(wmem_allocator_t *pool, const kafka_message_summary *response, const kafka_error_row *error)
{
    const kafka_connection *connection = kafka_connection_of(response->conversation);
    wmem_array_t *subjects = wmem_array_new(pool, sizeof(kafka_error_subject));
    kafka_error_subject other = { .partition = KAFKA_ABSENT };

    if (error->subject_count > 0)
        wmem_array_append(subjects, error->subjects, error->subject_count);
    if (error->entry == 0) {
        wmem_map_t *listed = wmem_map_new(pool, wmem_str_hash, g_str_equal);
        for (unsigned i = 0; i < error->subject_count; i++)
            if (error->subjects[i].topic)
                wmem_map_insert(listed, error->subjects[i].topic, NULL);
        for (unsigned next = 0; kafka_next_session_topic(connection, response->exchange, &next, &other);) {
            if (!other.topic)
                other.topic = kafka_topic_label(pool, &(kafka_topic_row){ .id = other.topic_id }, MAX_NAME);
            if (!wmem_map_contains(listed, other.topic))
                wmem_array_append_one(subjects, other);
        }
    }
    if (wmem_array_get_count(subjects) == 0)
        wmem_array_append_one(subjects, other);
    return subjects;
}

bool
kafka_add_list_error(wmem_strbuf_t *json, wmem_allocator_t *pool, const kafka_message_summary *response,
                     const kafka_error_row *error, bool is_narrowed)
{
    wmem_array_t *subjects = subjects_of(pool, response, error);
    unsigned added = 0;

    for (unsigned i = 0; i < wmem_array_get_count(subjects); i++) {
        const kafka_error_subject *subject = wmem_array_index(subjects, i);
        if (is_narrowed && !kafka_select_subject(subject))
            continue;
        if (added == 0)
            begin_error(json, pool, response, error);
        added++;
        kafka_add_json(json, NULL, "[");
        add_name(json, subject->topic);
        kafka_add_json_number_or_null(json, NULL, subject->partition, subject->partition >= 0);
        add_name(json, subject->group);
        wmem_strbuf_append_c(json, ']');
    }
    if (added > 0)
        wmem_strbuf_append(json, "]}");
    return added > 0;
}

const char *
kafka_format_list_refusal(wmem_allocator_t *pool, const char *refusal, bool is_narrowed)
{
    if (is_narrowed && !kafka_select_subject(&(kafka_error_subject){ .partition = KAFKA_ABSENT }))
        return NULL;
    return wmem_strdup_printf(pool,
                              "[{\"error\":\"%s\",\"code\":0,\"message\":null,\"routine\":false,\"in_topic\":false,"
                              "\"subjects\":[[null,null,null]]}]",
                              refusal);
}

wmem_strbuf_t *
kafka_begin_list_line(const kafka_list_row *row, kafka_ending ending)
{
    wmem_strbuf_t *line = kafka_new_typed_line("exchange");
    int64_t timestamp = kafka_timestamp_of(row->began);
    nstime_t when = kafka_nstime(timestamp);
    bool is_join = row->api && !row->is_legacy && kafka_waits_for_group(row->exchange);

    kafka_add_json_text(line, "outcome", kafka_ending_names[ending]);
    kafka_add_json_time(line, &when);
    kafka_add_json_number(line, "elapsed_ns", timestamp - kafka_clock_start);
    kafka_add_connection(line, row->connection, row->exchange);
    if (row->connection->broker && kafka_node_of(row->connection))
        kafka_add_json_number(line, "node_id", kafka_node_of(row->connection)->id);
    kafka_add_api(line, row->api, row->exchange, row->is_legacy);
    kafka_add_assumed_version(line, row->api, row->exchange, kafka_is_assumed(row->exchange, true));
    kafka_add_json_number_or_null(line, "correlation_id", row->correlation_id, row->api && !row->is_legacy);
    if (!row->request && row->exchange && row->exchange->no_response) /* the request has had a line of its own */
        kafka_add_json_number(line, "request_frame", row->exchange->request_frame);
    else
        kafka_add_json_number_or_null(line, "request_frame", row->began.frame, row->request != NULL);
    kafka_add_json(line, "request", row->request ? row->request : "null");
    kafka_add_json_number_or_null(line, "max_wait_ms", row->wait_ms, row->wait_ms >= 0 && !is_join);
    kafka_add_json_flag(line, "waits_for_group", is_join);
    kafka_add_json_flag(line, "second_leg", row->connection->is_second_leg);
    return line;
}
