/* list_parts.c
 * What a line of -z kafka,list says about a request or a response
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "list_parts.h"

#include "list_json.h"
#include "message/info_marks.h"
#include "message/selection.h"
#include "message/transport_fields.h"
#include "types/json_line.h"
#include "types/safe_text.h"

#define USUAL_MARKS 16

static void
append_undecoded(kafka_line *line, const kafka_message_summary *message)
{
    if (message->is_malformed)
        kafka_append(line, " [malformed]");
    if (message->is_unknown && message->api) {
        kafka_append(line, " [unknown version]");
    } else if (message->incomplete) {
        kafka_append(line, " [incomplete: ");
        kafka_append(line, kafka_incomplete_name(message->incomplete));
        kafka_append(line, "]");
    } else if (!message->is_malformed && !kafka_is_decoded(message)) {
        kafka_append(line, message->is_partial && !message->is_unknown ? " [decoded in part]" : " [not decoded]");
    }
}

static void
add_part(wmem_strbuf_t *json, wmem_allocator_t *pool, const kafka_info_mark *mark, const char *text)
{
    const char *concealed = kafka_conceal_secrets(pool, text);

    kafka_add_json(json, NULL, "[");
    kafka_add_json_text(json, NULL, mark->kind);
    kafka_add_json_text(json, NULL, concealed ? concealed : text);
    kafka_add_json_number(json, NULL, mark->number);
    wmem_strbuf_append_c(json, ']');
}

static const char *
format_parts(wmem_allocator_t *pool, const kafka_line *line, wmem_array_t *all_marks)
{
    const kafka_info_mark *marks = wmem_array_get_raw(all_marks);
    unsigned count = wmem_array_get_count(all_marks);
    wmem_strbuf_t *json = wmem_strbuf_new(pool, "[");

    for (unsigned i = 0; i < count; i++) {
        size_t start = marks[i].start;
        size_t end = i + 1 < count ? marks[i + 1].start : line->length;
        if (start < end)
            add_part(json, pool, &marks[i], wmem_strndup(pool, line->text + start, end - start));
    }
    wmem_strbuf_append_c(json, ']');
    return wmem_strbuf_get_str(json);
}

const char *
kafka_list_parts(const kafka_message_summary *message, kafka_info *info, const kafka_reader *r, const char *title)
{
    wmem_array_t *marks = wmem_array_sized_new(r->pinfo->pool, sizeof(kafka_info_mark), USUAL_MARKS);
    kafka_line line;

    kafka_begin_line(&line, "");
    if (title) {
        kafka_mark_info_part(marks, &line, KAFKA_MARK_TITLE, 0);
        kafka_append(&line, title);
    }
    kafka_mark_info_part(marks, &line, KAFKA_MARK_UNDECODED, 0);
    append_undecoded(&line, message);

    if (kafka_is_foreign(message)) /* a field without a role may be a secret */
        kafka_begin_summary(&info->fields, true);
    info->omits_client = true;
    info->omits_error_message = true;
    info->marks = marks;
    if (kafka_selection.names[KAFKA_BY_TOPIC].given)
        info->prefers = kafka_may_select_topic;
    if (!message->is_malformed)
        kafka_info_text(info, message, r, &line);
    return format_parts(r->pinfo->pool, &line, marks);
}
