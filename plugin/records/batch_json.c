/* batch_json.c
 * Batches and records as JSON
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "batch_json.h"

#include "avro/avro_text.h"
#include "common.h"
#include "item_json.h"
#include "messages.h"
#include "types/text.h"

static void
add_suffixed(wmem_strbuf_t *json, const char *name, const char *rest)
{
    wmem_strbuf_append(json, ",\"");
    wmem_strbuf_append(json, name);
    wmem_strbuf_append(json, rest);
}

/* The value of the member `name`. Text stands alone. Anything else also has NAME_format, to restore the bytes. */
static void
add_part(wmem_strbuf_t *json, const char *name, const kafka_exported_value *part)
{
    if (!part->bytes) {
        wmem_strbuf_append(json, "null");
    } else if (part->decoded) {
        wmem_strbuf_append(json, part->decoded->json);
        add_suffixed(json, name, "_format\":\"decoded\"");
        if (part->decoded->schema && *part->decoded->schema) {
            add_suffixed(json, name, "_schema\":");
            kafka_append_json_string(json, part->decoded->schema);
        }
        add_suffixed(json, name, "_base64\":");
        kafka_append_base64(json, part->bytes, part->length);
    } else if (part->length == 0 || kafka_is_text(part->bytes, part->length)) {
        kafka_avro_append_string(json, part->bytes, part->length, SIZE_MAX);
    } else {
        kafka_append_base64(json, part->bytes, part->length);
        add_suffixed(json, name, "_format\":\"base64\"");
    }
}

void
kafka_append_record_content(wmem_strbuf_t *json, const kafka_exported_record *record)
{
    if (record->is_control) {
        wmem_strbuf_append(json, ",\"control\":");
        kafka_append_json_string(
            json, val_to_str_ext_const((uint32_t)record->control_type, &kafka_control_record_type_values, "UNKNOWN"));
    }
    wmem_strbuf_append(json, ",\"key\":");
    add_part(json, "key", &record->key);
    wmem_strbuf_append(json, ",\"headers\":[");
    for (unsigned i = 0; record->headers && i < wmem_array_get_count(record->headers); i++) {
        const kafka_exported_header *header = wmem_array_index(record->headers, i);
        wmem_strbuf_append(json, i == 0 ? "{\"key\":" : ",{\"key\":");
        add_part(json, "key", &header->key);
        wmem_strbuf_append(json, ",\"value\":");
        add_part(json, "value", &header->value);
        wmem_strbuf_append_c(json, '}');
    }
    wmem_strbuf_append(json, "],\"value\":");
    add_part(json, "value", &record->value);
}

void
kafka_begin_json_batch(kafka_json_writer *json)
{
    kafka_open_json(json, NULL, false);
    json->crc_status = "unchecked";
    json->records = 0;
}

void
kafka_begin_json_records(kafka_json_writer *json, unsigned codec)
{
    json->reader = NULL;
    kafka_append_json_string(kafka_begin_json_member(json, "compression"), kafka_codec_name(codec));
    kafka_append_json_string(kafka_begin_json_member(json, "crcStatus"), json->crc_status);
    kafka_open_json(json, "records", true);
}

static void
add_number(wmem_strbuf_t *text, const char *before, int64_t number)
{
    wmem_strbuf_append(text, before);
    if (number == -1)
        wmem_strbuf_append(text, "null");
    else
        kafka_append_json_number(text, number);
}

void
kafka_write_json_record(kafka_json_writer *json, const kafka_exported_record *record, int64_t offset)
{
    wmem_strbuf_t *text = kafka_begin_json_member(json, "record");

    add_number(text, "{\"offset\":", offset);
    add_number(text, ",\"timestamp\":", record->timestamp);
    kafka_append_record_content(text, record);
    wmem_strbuf_append_c(text, '}');
    json->records++;
}

void
kafka_end_json_batch(kafka_json_writer *json)
{
    json->reader = NULL;
    if (json->depth == json->batches_depth + 1)
        kafka_open_json(json, "records", true);
    kafka_close_json(json, json->batches_depth);
}
