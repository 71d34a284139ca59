/* record_json.c
 * The members of a line of -z kafka,records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "record_json.h"

#include <epan/to_str.h>

#include "lookahead.h"
#include "message_lines.h"
#include "records/batch_json.h"
#include "types/json_line.h"
#include "types/text.h"

static void
add_parties(wmem_strbuf_t *json, const packet_info *pinfo, const kafka_message_summary *message)
{
    const address *broker = message->is_request ? &pinfo->dst : &pinfo->src;
    const char *client_id = message->exchange ? kafka_parties_of(message->exchange)->client_id : NULL;

    kafka_add_json_text(json, "client", address_to_str(pinfo->pool, message->is_request ? &pinfo->src : &pinfo->dst));
    kafka_add_json_text(json, "client_id", client_id);
    if (message->conversation && kafka_connection_of(message->conversation)->opening->target_host)
        kafka_add_broker_of(json, kafka_connection_of(message->conversation));
    else
        kafka_add_broker(json, broker, message->is_request ? pinfo->destport : pinfo->srcport);
    kafka_add_json_text(json, "direction",
                        kafka_is_private(message->api) ? "private"
                        : message->is_request          ? "produced"
                                                       : "fetched");
    if (kafka_is_second_leg_in_hindsight(message))
        kafka_add_json_flag(json, "second_leg", true);
    if (message->incomplete)
        kafka_add_json_flag(json, "incomplete", true);
}

char *
kafka_format_record_origin(wmem_allocator_t *scope, const packet_info *pinfo, const kafka_message_summary *message,
                           const kafka_partition_row *row)
{
    wmem_strbuf_t *json = wmem_strbuf_new(scope, "{");

    kafka_add_time_and_frame(json, pinfo, message);
    if (message->is_logged)
        kafka_add_json_text(json, "direction", "stored");
    else
        add_parties(json, pinfo, message);
    kafka_add_json_text(json, "topic",
                        row->topic->name.length > 0 ? kafka_span_text(pinfo->pool, row->topic->name)
                                                    : kafka_topic_label(pinfo->pool, row->topic, KAFKA_LONGEST_TOPIC));
    if (row->topic->id) {
        const kafka_topic_row unnamed = { .id = row->topic->id };
        kafka_add_json_text(json, "topic_id", kafka_topic_label(pinfo->pool, &unnamed, KAFKA_LONGEST_TOPIC));
    }
    kafka_add_json_number_or_null(json, "partition", row->partition, row->partition >= 0);
    return kafka_finish_json(scope, json);
}

char *
kafka_format_record_content(wmem_allocator_t *scope, const kafka_exported_record *record)
{
    wmem_strbuf_t *json = wmem_strbuf_new(scope, "");

    kafka_add_json_number_or_null(json, "timestamp", record->timestamp, record->timestamp != -1);
    if (record->producer_id >= 0)
        kafka_add_json_number(json, "producer_id", record->producer_id);
    if (record->is_transactional)
        kafka_add_json_flag(json, "transactional", true);
    if (record->is_aborted)
        kafka_add_json_flag(json, "aborted", true);
    kafka_append_record_content(json, record);
    wmem_strbuf_append_c(json, '}');
    return kafka_finish_json(scope, json);
}

bool
kafka_lacks_records(const kafka_partition_row *row)
{
    unsigned count = row->values ? wmem_array_get_count(row->values) : 0;

    for (unsigned i = 0; i < count; i++)
        if (((const kafka_exported_record *)wmem_array_index(row->values, i))->is_gap)
            return true;
    return row->records && (row->records->count > count || (row->records->is_count_partial && count == 0));
}
