/* outline_lines.c
 * tshark -z kafka,outlines: the messages without their contents, for kafkashark story
 *
 * The internal statistic kafka,outlines also changes all other JSON of messages in the same run.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "statistics.h"

#include <stdio.h>

#include "avro/json.h"
#include "conversation/apis.h"
#include "message/selection.h"
#include "message_lines.h"
#include "messages.h"
#include "records/common.h"
#include "records/exported.h"
#include "routine_errors.h"
#include "summary/record_counts.h"
#include "summary/wrapped_records.h"
#include "types/labels.h"
#include "types/text.h"
#include "values/header_evidence.h"
#include "values/versioned_time.h"
#include "wireshark/compat.h"
#include "wireshark/output.h"

/*
 * A line is like that of kafka,messages, with the body as described in types/json_writer.h. It has `ms` on the
 * capture's clock instead of a time, the `number` of the exchange in its connection, and the `size` of the message.
 * `records` has an entry for each partition, with the counts of its batch headers and the shapes of its records.
 * `gap` is the last frame that showed bytes of the connection to be missing, if there is one.
 * A response has `routine` if it has errors, and all of them are routine.
 * The first request of each API in a connection has a line without a body even if it is not selected.
 */

#define MAX_SHAPES    16 /* of a partition in a message; further ones are counted together */
#define MAX_HEADERS   4  /* names in a shape */
#define SCHEMA_HEADER 5  /* Confluent's: a zero byte and the ID */
#define DAY_MS        UINT64_C(86400000)

typedef struct {
    const char *text;
    int64_t count;
    int64_t offset; /* The first record with this shape has this offset. */
    bool is_data;   /* False for transaction markers and aborted records. */
} shape;

/* Returns whether the bytes are a text after its length, like the keys of __transaction_state with their version 0. */
static bool
is_sized_text(const kafka_exported_value *part)
{
    uint32_t length = part->length - (uint32_t)sizeof(int32_t);

    return pntoh32(part->bytes) == length && kafka_is_text(part->bytes + sizeof(int32_t), length);
}

/* A long below 2^32 also begins with zeros, and so does a recent timestamp, as in the keys of Kafka Streams. */
static bool
has_schema_id(const kafka_exported_value *part, int64_t timestamp)
{
    const uint8_t *bytes = part->bytes;

    if (part->length <= SCHEMA_HEADER || part->length == sizeof(int64_t) || pntoh16(bytes) != 0 || !pntoh32(bytes + 1))
        return false;
    if (is_sized_text(part) || kafka_is_versioned_time(bytes, part->length, timestamp / 1000))
        return false;
    return part->length < sizeof(int64_t) || pntoh64(bytes) + DAY_MS - (uint64_t)timestamp > 2 * DAY_MS;
}

/* Kafka's internal topics begin their keys and values with a version of two bytes, which may look like a schema ID. */
static bool
key_has_schema_id(const kafka_exported_record *record)
{
    const kafka_exported_value *value = &record->value;

    if (!has_schema_id(&record->key, record->timestamp))
        return false;
    return value->length == 0 || has_schema_id(value, record->timestamp) || kafka_is_text(value->bytes, value->length);
}

static bool
value_has_schema_id(const kafka_exported_record *record)
{
    if (!has_schema_id(&record->value, record->timestamp) || record->is_like_mirror_record)
        return false;
    return !kafka_is_like_internal_key(record->key.bytes, record->key.length);
}

static void
append_kind(kafka_line *line, const char *name, const kafka_exported_value *part, bool has_schema)
{
    const uint8_t *bytes = part->bytes;
    uint32_t start = 0;

    kafka_append(line, name);
    if (has_schema) {
        kafka_append_number(line, "schema ", pntoh32(bytes + 1));
        kafka_append(line, "?");
        return;
    }
    while (start < part->length && g_ascii_isspace(bytes[start]))
        start++;
    if (part->length == 0)
        kafka_append(line, bytes ? "empty" : "null");
    else if (start < part->length && (bytes[start] == '{' || bytes[start] == '[') &&
             kafka_json_is_valid((const char *)bytes, part->length))
        kafka_append(line, "JSON");
    else
        kafka_append(line, kafka_is_text(bytes, part->length) ? "text" : "binary");
}

static void
describe_record(kafka_line *line, const kafka_exported_record *record)
{
    unsigned headers = record->headers ? wmem_array_get_count(record->headers) : 0;

    line->length = 0;
    if (record->is_control) {
        kafka_append(
            line, val_to_str_ext_const((uint32_t)record->control_type, &kafka_control_record_type_values, "UNKNOWN"));
        kafka_append(line, " marker");
        return;
    }
    if (record->is_aborted) {
        kafka_append(line, "aborted record");
        return;
    }
    append_kind(line, "key ", &record->key, key_has_schema_id(record));
    append_kind(line, ", value ", &record->value, value_has_schema_id(record));
    for (unsigned i = 0; i < MIN(headers, MAX_HEADERS); i++) {
        const kafka_exported_value *name = &((kafka_exported_header *)wmem_array_index(record->headers, i))->key;
        if (i == 0)
            kafka_append(line, headers > 1 ? ", headers" : ", header");
        kafka_append(line, " ");
        if (kafka_is_text(name->bytes, name->length))
            kafka_append_bytes(line, (const char *)name->bytes, name->length);
        else
            kafka_append(line, "?");
    }
    if (headers > MAX_HEADERS)
        kafka_append(line, " and more");
}

/* The shape at index MAX_SHAPES stands for all further ones, and counts as data. */
static shape
new_shape(wmem_allocator_t *pool, unsigned position, kafka_line *text, const kafka_exported_record *first)
{
    if (position == MAX_SHAPES)
        return (shape){ .text = "other", .offset = first->offset, .is_data = true };
    return (shape){ .text = wmem_strdup(pool, kafka_line_text(text)),
                    .offset = first->offset,
                    .is_data = !first->is_control && !first->is_aborted };
}

/* Adds `shapes`, each as [text, count, offset, is_data], and `timestamp`, which is that of the oldest record. */
static void
add_shapes(wmem_strbuf_t *line, wmem_allocator_t *pool, wmem_array_t *records, const kafka_record_counts *counts)
{
    shape shapes[MAX_SHAPES + 1];
    unsigned count = 0;
    int64_t timestamp = -1;

    for (unsigned i = 0, at; records && i < wmem_array_get_count(records); i++) {
        const kafka_exported_record *record = wmem_array_index(records, i);
        if (record->is_gap || kafka_is_unacquired(counts, record->offset))
            continue;
        kafka_line text;
        bool is_older = timestamp < 0 || record->timestamp < timestamp;
        if (is_older && record->timestamp >= 0 && !record->is_control)
            timestamp = record->timestamp;
        describe_record(&text, record);
        for (at = 0; at < MIN(count, MAX_SHAPES) && strcmp(shapes[at].text, kafka_line_text(&text)) != 0; at++)
            continue;
        if (at == count)
            shapes[count++] = new_shape(pool, at, &text, record);
        shapes[at].count++;
    }
    kafka_add_json_number(line, "timestamp", timestamp);
    kafka_add_json(line, "shapes", "[");
    for (unsigned i = 0; i < count; i++) {
        kafka_add_json(line, NULL, "[");
        kafka_add_json_text(line, NULL, shapes[i].text);
        kafka_add_json_number(line, NULL, shapes[i].count);
        kafka_add_json_number(line, NULL, shapes[i].offset);
        kafka_add_json_flag(line, NULL, shapes[i].is_data);
        wmem_strbuf_append_c(line, ']');
    }
    wmem_strbuf_append_c(line, ']');
}

static void
add_partition(wmem_strbuf_t *line, packet_info *pinfo, const kafka_partition_row *row, bool is_request)
{
    wmem_allocator_t *pool = pinfo->pool;
    kafka_record_counts *counts = row->records;
    char id[KAFKA_UUID_TEXT] = "";

    if (row->topic->id)
        kafka_format_uuid(id, row->topic->id);
    kafka_add_json(line, NULL, "{");
    kafka_add_json_text(line, "topic", row->topic->name.length ? kafka_span_text(pool, row->topic->name) : id);
    kafka_add_json_number(line, "partition", row->partition);
    kafka_add_json_number(line, "count", kafka_delivered_records(counts) + kafka_wrapped_records(counts, pinfo));
    kafka_add_json_number(line, "batches", counts->batches);
    kafka_add_json_number(line, "markers", counts->markers);
    kafka_add_json_number(line, "bytes", counts->bytes);
    kafka_add_json_number(line, "next", counts->next_offset);
    add_shapes(line, pool, row->values, counts);
    if (is_request && counts->batches > 0) {
        kafka_add_json_text(line, "compression", kafka_codec_name((unsigned)g_bit_nth_msf(counts->codecs, -1)));
        kafka_add_json_number(line, "producerId", counts->producer.id);
        kafka_add_json_number(line, "producerEpoch", counts->producer.epoch);
        kafka_add_json_number(line, "baseSequence", counts->producer.sequence);
    }
    wmem_strbuf_append_c(line, '}');
}

/* The records of an incomplete message have not arrived, or the capture does not show it. */
static void
add_records(wmem_strbuf_t *line, packet_info *pinfo, const kafka_message_summary *message)
{
    bool is_open = false;

    for (const kafka_partition_row *row = message->partitions; row; row = row->next) {
        bool is_counted = row->records && row->records->bytes > 0 && !message->incomplete;
        if (!is_open && (is_counted || row->has_records_field)) {
            kafka_add_json(line, "records", "[");
            is_open = true;
        }
        if (is_counted)
            add_partition(line, pinfo, row, message->is_request);
    }
    if (is_open)
        wmem_strbuf_append_c(line, ']');
}

static bool
has_only_routine_errors(const kafka_message_summary *response)
{
    for (const kafka_error_row *error = response->errors; error; error = error->next)
        if (!kafka_is_routine_error(response, error->code))
            return false;
    return response->errors != NULL;
}

static tap_packet_status
print_outlines(void *data _U_, packet_info *pinfo, epan_dissect_t *edt _U_, const void *tapped, tap_flags_t flags _U_)
{
    for (const kafka_message_json *message = tapped; message; message = message->next) {
        const kafka_message_summary *summary = &message->summary;
        const kafka_exchange *exchange = summary->exchange;
        kafka_moment end = summary->last_segment.frame ? summary->last_segment : kafka_now;
        bool is_selected = kafka_select_message(pinfo->pool, message);
        bool is_first_request = summary->is_request && exchange && (exchange->first_of_api || exchange->number == 1);
        if (!is_selected && !is_first_request)
            continue;
        wmem_strbuf_t *line = wmem_strbuf_new(pinfo->pool, "{\"type\":\"outline\"");
        const kafka_connection *connection = kafka_connection_of(summary->conversation);
        kafka_add_connection(line, connection, summary->exchange);
        if (connection->last_gap != 0)
            kafka_add_json_number(line, "gap", connection->last_gap);
        kafka_add_json_number(line, "ms", (end.ns - kafka_clock_start) / KAFKA_MILLISECOND);
        kafka_add_json_number(line, "timestamp", kafka_timestamp_of(end) / KAFKA_MILLISECOND);
        kafka_add_json_number(line, "number", exchange && exchange->request_frame ? (int64_t)exchange->number : -1);
        kafka_add_json_number(line, "size", KAFKA_SIZE_LENGTH + MAX((int64_t)summary->size, 0));
        kafka_add_message_kind(line, summary);
        kafka_add_times(line, pinfo, summary);
        if (exchange && exchange->no_response)
            kafka_add_json_flag(line, "is_one_way", true);
        if (exchange && exchange->sasl)
            kafka_add_json_text_if_any(line, "user", exchange->sasl->user);
        if (!summary->is_request)
            kafka_add_json_text_if_any(line, "refusal", kafka_sasl_refusal_in(exchange));
        if (!summary->is_request && has_only_routine_errors(summary))
            kafka_add_json_flag(line, "routine", true);
        add_records(line, pinfo, summary);
        kafka_print_members(line, pinfo->pool, is_selected ? message->text : "{\"selected\":false}", NULL);
        puts("}");
    }
    kafka_flush_lines();
    return TAP_PACKET_DONT_REDRAW;
}

/* A summary has its records only while the tap "kafka" has a listener. */
void
kafka_start_outline_lines(const char *argument, const char *rest _U_)
{
    static char listeners[2];

    kafka_listen(argument, "", "kafka", listeners, TL_REQUIRES_NOTHING, NULL, NULL);
    kafka_listen(argument, "", KAFKA_JSON_TAP, listeners + 1, TL_REQUIRES_NOTHING, print_outlines, NULL);
}
