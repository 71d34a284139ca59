/* record_json.c
 * The members of a line of -z kafka,records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "record_json.h"

#include <epan/to_str.h>

#include "cells.h"
#include "records/batch_json.h"
#include "records/item_json.h"
#include "types/safe_text.h"
#include "types/text.h"

static void
begin_member(wmem_strbuf_t *json, const char *name)
{
    if (wmem_strbuf_get_str(json)[MAX(wmem_strbuf_get_len(json), 1) - 1] != '{')
        wmem_strbuf_append_c(json, ',');
    wmem_strbuf_append_c(json, '"');
    wmem_strbuf_append(json, name);
    wmem_strbuf_append(json, "\":");
}

static void
add_string(wmem_strbuf_t *json, const char *name, const char *text)
{
    begin_member(json, name);
    if (text)
        kafka_append_json_string(json, text);
    else
        wmem_strbuf_append(json, "null");
}

static void
add_number(wmem_strbuf_t *json, const char *name, int64_t number, bool is_known)
{
    begin_member(json, name);
    if (is_known)
        wmem_strbuf_append_printf(json, "%" PRId64, number);
    else
        wmem_strbuf_append(json, "null");
}

/* Some readers of JSON lines would end a line at a Unicode separator. */
static char *
finish(wmem_allocator_t *scope, wmem_strbuf_t *json)
{
    char *escaped = kafka_escape_separators(scope, wmem_strbuf_get_str(json));

    if (!escaped)
        return wmem_strbuf_finalize(json);
    wmem_strbuf_destroy(json);
    return escaped;
}

static void
add_parties(wmem_strbuf_t *json, const packet_info *pinfo, const kafka_message_summary *message)
{
    const address *broker = message->is_request ? &pinfo->dst : &pinfo->src;
    const char *client_id = message->exchange ? kafka_parties_of(message->exchange)->client_id : NULL;

    add_string(json, "client", address_to_str(pinfo->pool, message->is_request ? &pinfo->src : &pinfo->dst));
    add_string(json, "client_id", client_id);
    add_string(json, "broker",
               wmem_strdup_printf(pinfo->pool, broker->type == AT_IPv6 ? "[%s]:%u" : "%s:%u",
                                  address_to_str(pinfo->pool, broker),
                                  message->is_request ? pinfo->destport : pinfo->srcport));
    add_string(json, "direction", message->is_request ? "produced" : "fetched");
    if (message->is_second_leg)
        wmem_strbuf_append(json, ",\"second_leg\":true");
    if (message->incomplete)
        wmem_strbuf_append(json, ",\"incomplete\":true");
}

char *
kafka_format_record_origin(wmem_allocator_t *scope, const packet_info *pinfo, const kafka_message_summary *message,
                           const kafka_partition_row *row)
{
    wmem_strbuf_t *json = wmem_strbuf_new(scope, "{");
    kafka_moment moment = message->last_segment;
    nstime_t when = moment.frame ? kafka_nstime(moment.ns) : pinfo->abs_ts;
    GString *text = g_string_new("");

    kafka_put_time(text, &when, true);
    add_string(json, "time", text->str);
    g_string_free(text, true);
    add_number(json, "frame", moment.frame ? moment.frame : pinfo->num, true);
    if (message->is_logged)
        add_string(json, "direction", "stored");
    else
        add_parties(json, pinfo, message);
    add_string(json, "topic",
               row->topic->name.length > 0 ? kafka_span_text(pinfo->pool, row->topic->name)
                                           : kafka_topic_label(pinfo->pool, row->topic, KAFKA_LONGEST_TOPIC));
    if (row->topic->id) {
        const kafka_topic_row unnamed = { .id = row->topic->id };
        add_string(json, "topic_id", kafka_topic_label(pinfo->pool, &unnamed, KAFKA_LONGEST_TOPIC));
    }
    add_number(json, "partition", row->partition, row->partition >= 0);
    return finish(scope, json);
}

char *
kafka_format_record_content(wmem_allocator_t *scope, const kafka_exported_record *record)
{
    wmem_strbuf_t *json = wmem_strbuf_new(scope, "");

    add_number(json, "timestamp", record->timestamp, record->timestamp != -1);
    if (record->producer_id >= 0)
        add_number(json, "producer_id", record->producer_id, true);
    if (record->is_transactional)
        wmem_strbuf_append(json, ",\"transactional\":true");
    if (record->is_aborted)
        wmem_strbuf_append(json, ",\"aborted\":true");
    kafka_append_record_content(json, record);
    wmem_strbuf_append_c(json, '}');
    return finish(scope, json);
}
