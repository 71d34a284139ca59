/* list_json.c
 * The members of a line of -z kafka,list
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "list_json.h"

#include "cluster/connections.h"
#include "message/selection.h"
#include "message_lines.h"
#include "types/json_line.h"

#define MAX_NAME 1000 /* bytes of a subject's name, which may be repeated for each of many errors */

const char *const kafka_ending_names[KAFKA_ENDINGS] = {
    "ok", "error", "unanswered", "not_due", "no_response_expected", "unknown"
};

char *
kafka_format_settings(wmem_allocator_t *pool, const kafka_message_summary *request)
{
    wmem_strbuf_t *json = wmem_strbuf_new(NULL, "[");
    const kafka_field *name = NULL;

    for (const kafka_field *field = request->fields; field; field = field->next) {
        if (field->role == KAFKA_CONFIG_KEY)
            name = field;
        if (field->role != KAFKA_CONFIG_VALUE)
            continue;
        kafka_add_json(json, NULL, "{");
        kafka_add_json_text(json, "name", kafka_span_text(pool, kafka_span_of(request, name)));
        kafka_add_json_text(json, "value", kafka_span_text(pool, kafka_span_of(request, field)));
        wmem_strbuf_append_c(json, '}');
    }
    wmem_strbuf_append_c(json, ']');
    return wmem_strbuf_finalize(json);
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
    kafka_add_json_text(json, "message",
                        error->message ? kafka_span_text(pool, kafka_span_of(response, error->message)) : NULL);
    kafka_add_json(json, "subjects", "[");
}

bool
kafka_add_list_error(wmem_strbuf_t *json, wmem_allocator_t *pool, const kafka_message_summary *response,
                     const kafka_error_row *error, bool is_narrowed)
{
    static const kafka_error_subject none = { .partition = KAFKA_ABSENT };
    unsigned added = 0;

    for (unsigned i = 0; i < MAX(error->subject_count, 1); i++) {
        const kafka_error_subject *subject = i < error->subject_count ? &error->subjects[i] : &none;
        if (is_narrowed && !kafka_select_subject(subject))
            continue;
        if (added++ == 0)
            begin_error(json, pool, response, error);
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

wmem_strbuf_t *
kafka_begin_list_line(const kafka_list_row *row, kafka_ending ending)
{
    wmem_strbuf_t *line = kafka_new_json_line();
    int64_t timestamp = kafka_timestamp_of(row->began);
    nstime_t when = kafka_nstime(timestamp);
    bool is_join = row->api && !row->is_legacy && kafka_waits_for_group(row->exchange);

    kafka_add_json_text(line, "outcome", kafka_ending_names[ending]);
    kafka_add_json_time(line, &when);
    kafka_add_json_number(line, "elapsed_ns", timestamp - kafka_clock_start);
    kafka_add_connection(line, row->connection, row->exchange);
    kafka_add_api(line, row->api, row->exchange, row->is_legacy);
    kafka_add_json_number_or_null(line, "correlation_id", row->correlation_id, row->api && !row->is_legacy);
    kafka_add_json_number_or_null(line, "request_frame", row->began.frame, row->request != NULL);
    kafka_add_json_text(line, "request", row->request);
    kafka_add_json_number_or_null(line, "max_wait_ms", row->wait_ms, row->wait_ms >= 0 && !is_join);
    kafka_add_json_flag(line, "waits_for_group", is_join);
    kafka_add_json_flag(line, "second_leg", row->connection->is_second_leg);
    return line;
}
