/* layout_lines.c
 * tshark -z kafka,layouts: where the records fields are in each message, as JSON lines
 *
 * The internal statistic kafka,layouts is for `kafkashark scan`, which overwrites the records in the frames that it
 * stores. A message gets a line only if it fits its schema, as far as it was captured. `records` has the offset and the
 * length of each records field. The bytes up to `known` have no other such field. Offsets count from the size field,
 * and include the bytes that were lost.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include "conversation/apis.h"
#include "conversation/connection_table.h"
#include "conversation/layout.h"
#include "message/tap.h"
#include "types/json_line.h"
#include "types/omissions.h"

/* Returns the wire offset after the bytes before a kept offset. A run that is omitted there does not count. */
static uint32_t
wire_end(const tvbuff_t *tvb, uint32_t offset)
{
    return kafka_wire_offset(tvb, offset - 1) + 1;
}

/* Adds the members `records` and `known`. Returns false if the message does not fit the layout. */
static bool
add_records_fields(wmem_strbuf_t *line, const kafka_reader *message, const kafka_layout *layout)
{
    kafka_walk walk = { 0 };
    kafka_reader trial;
    bool is_cut;

    kafka_add_json(line, "records", "[");
    for (uint32_t previous = 0;; previous = walk.records_offset) {
        is_cut = kafka_walk_to_records(&trial, message->tvb, message->pinfo, layout, &walk);
        if (walk.records_offset == previous)
            break;
        kafka_add_json(line, NULL, "[");
        kafka_add_json_number(line, NULL, wire_end(message->tvb, walk.records_offset));
        kafka_add_json_number(line, NULL, walk.records_length);
        wmem_strbuf_append_c(line, ']');
    }
    wmem_strbuf_append_c(line, ']');
    kafka_add_json_number(line, "known", wire_end(message->tvb, is_cut ? trial.captured : trial.offset));
    return is_cut || trial.failure == KAFKA_FINE;
}

static void
print_layout(const kafka_message_summary *message, kafka_info *info _U_, const kafka_reader *r, const char *title _U_)
{
    if (!message->conversation || !message->exchange || !message->api || message->is_legacy || message->is_unknown)
        return;

    int16_t version = message->is_in_fallback ? message->api->response->fallback : message->exchange->api_version;
    const kafka_layout layout = kafka_layout_of(message->api, message->is_request, version);
    if (layout.version < 0)
        return;

    const kafka_direction *client = kafka_connection_of(message->conversation)->from_client;
    const kafka_direction *sender = message->is_request ? client : client->peer;
    wmem_strbuf_t *line = kafka_new_typed_line("layout");
    kafka_add_json_number(line, "source_port", sender->source_port);
    kafka_add_json_number(line, "destination_port", sender->peer->source_port);
    kafka_add_json_number(line, "size", message->size);
    kafka_add_json_number(line, "correlation_id", message->correlation_id);
    if (add_records_fields(line, r, &layout))
        kafka_print_json_line(line);
    else
        wmem_strbuf_destroy(line);
}

void
kafka_start_layout_lines(const char *argument, const char *rest)
{
    if (kafka_list_message)
        kafka_refuse_statistic(argument, "it can be given only once, and not with kafka,list or kafka,bytes");
    kafka_list_message = print_layout;
    kafka_listen(argument, rest, "kafka", (void *)&kafka_list_message, TL_REQUIRES_NOTHING, NULL, NULL);
}
