/* message_set.c
 * Message sets of Kafka 0.7
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "message_set.h"

#include <wsutil/pint.h>

#include "embedded/embedded.h"
#include "messages.h"
#include "records/batch_json.h"
#include "records/common.h"
#include "records/detail.h"
#include "records/exported.h"
#include "records/legacy_layout.h"
#include "summary/wrapped_records.h"
#include "types/fields.h"
#include "types/item_facts.h"
#include "wireshark/builtin.h"
#include "wireshark/registrar.h"

#define LENGTH_SIZE            4                     /* length of LENGTH */
#define MAGIC_END 5                     /* offset after MAGIC */
#define CHECKSUM_SIZE 4

static int hf_checksum = -1;
static int hf_checksum_status = -1;
static int hf_partial = -1;

static hf_register_info message_fields[] = {
    { &hf_checksum,
      { "CHECKSUM", "kafka.legacy.message.checksum", FT_UINT32, BASE_HEX, NULL, 0, "CRC-32 of the payload", HFILL } },
    { &hf_checksum_status,
      { "CHECKSUM status", "kafka.legacy.message.checksum.status", FT_UINT8, BASE_NONE, VALS(kafka_checksum_statuses), 0,
        "Status of the CRC-32 check", HFILL } },
    { &hf_partial,
      { "Partial MESSAGE", "kafka.legacy.message.partial", FT_BYTES, BASE_NONE, NULL, 0,
        "Incomplete last message: brokers cut off at the maximum fetch size", HFILL } },
};

/* A message set that is being dissected. */
typedef struct {
    const kafka_legacy_origin *origin;
    int64_t offset;                     /* of the next message, or KAFKA_NO_OFFSET */
    unsigned depth;                     /* level of compression */
    kafka_reader *reader;               /* stands at the next message */
} message_set;

/* The current message; the context of its role callback. */
typedef struct {
    const message_set *set;
    unsigned codec;
} message;

static void show_set(proto_tree *tree, void *context);

bool
kafka_legacy_limit(const kafka_reader *r, kafka_reader *part)
{
    if (left(r) < LENGTH_SIZE)
        return false;

    uint32_t length = tvb_get_ntohl(r->tvb, (int)r->offset);
    if (length > left(r) - LENGTH_SIZE)
        return false;
    part->end = r->offset + LENGTH_SIZE + length;
    return true;
}

void
kafka_legacy_read_part(kafka_reader *r, proto_tree *tree, const kafka_message *part, int16_t version,
                       proto_item **item)
{
    uint32_t end = r->end;

    r->version = version;
    r->flexible = false;
    open_item open = kafka_open_struct(r, tree, *part->hf, *part->ett);
    kafka_read_fields(r, open.tree, part);
    uint32_t read = r->failure == KAFKA_FINE ? r->offset : r->failure_offset;
    if (read < end && tree)
        proto_tree_add_item(open.tree, hf_kafka_undecoded, r->tvb, (int)read, (int)(end - read), ENC_NA);
    r->offset = end;
    kafka_close_item(r, &open);
    *item = open.item;
}

/* ------------------------------------------------------------------------------------------------------- messages */

static void
show_compressed(kafka_reader *r, proto_tree *tree, const message *m, const kafka_value *value)
{
    if (m->codec > KAFKA_SNAPPY) {
        kafka_mark_item(value->item, r->pinfo, KAFKA_BAD_COMPRESSION, "Unknown COMPRESSION %u", m->codec);
        return;
    }
    if (m->set->depth == KAFKA_LEGACY_MAX_NESTING) {
        kafka_mark_item(value->item, r->pinfo, KAFKA_NESTED_COMPRESSION,
                        "Too many levels of compression; not decompressed");
        return;
    }

    kafka_opened opened = kafka_open_compressed(r, tree, value->item, m->codec, value->offset, (uint32_t)value->length);
    if (!opened.tvb || opened.is_cut)
        kafka_export_gap(r->pinfo);
    if (!opened.tvb)
        return;

    kafka_legacy_origin origin = { m->set->origin->topic, KAFKA_NO_OFFSET, opened.is_cut };
    kafka_reader inside = kafka_reader_inside(r, opened.tvb, 0, tvb_reported_length(opened.tvb), NULL, NULL);
    show_set(opened.tree, &(message_set){ &origin, KAFKA_NO_OFFSET, m->set->depth + 1, &inside });
}

static void
export_message(kafka_reader *r, const message_set *set, const kafka_value *value)
{
    wmem_array_t *records = kafka_exported_values(r->pinfo);
    kafka_exported_record record = { .offset = set->offset, .timestamp = KAFKA_NO_TIMESTAMP, .producer_id = -1 };

    if (!records)
        return;
    kafka_export_field(&record, r, KAFKA_RECORD_VALUE, value);
    wmem_array_append_one(records, record);
    if (kafka_json_of_batches(r))
        kafka_write_json_record(r->json, &record, set->offset);
}

static void
handle_role(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    message *m = (message *)r->context;

    switch (role) {
    case KAFKA_MESSAGE_CRC:
        kafka_show_checksum(r, tree, hf_checksum, hf_checksum_status, value->offset, kafka_crc32);
        if (kafka_is_in_json_header(r)) {
            kafka_append_json_number(kafka_begin_json_member(r->json, "magic"), r->version);
            kafka_append_json_number(kafka_begin_json_member(r->json, "crc"), value->number);
            kafka_begin_json_records(r->json, m->codec);
        }
        break;
    case KAFKA_MESSAGE_CODEC:
        m->codec = (uint8_t)value->number;
        break;
    case KAFKA_RECORD_VALUE:
        r->topic = m->set->origin->topic;
        kafka_decode_record_part(r, tree, role, NULL, value);
        kafka_show_record_text(r, tree, role, value);
        export_message(r, m->set, value);
        break;
    case KAFKA_MESSAGE_SET:
        show_compressed(r, tree, m, value);
        break;
    default:
        break;
    }
}

/* If LENGTH is too short for the fields, the reader adds the expert info. */
static void
show_message(kafka_reader *r, proto_tree *tree, const message_set *set, unsigned number)
{
    const uint8_t *bytes = tvb_get_ptr(r->tvb, (int)r->offset, (int)left(r));
    uint32_t size = r->end - r->offset, start = r->offset;
    int8_t magic = size >= MAGIC_END ? (int8_t)bytes[LENGTH_SIZE] : 0;
    bool known = magic == 0 || magic == KAFKA_LEGACY_CODEC_MAGIC;
    bool compressed = kafka_legacy_codec(bytes, size) != 0;
    message m = { .set = set };
    proto_item *item;

    kafka_reader reader = *r;
    kafka_tell_roles(&reader, handle_role, &m);
    reader.callback_adds = KAFKA_MESSAGE_CRC;
    if (!known) {                       /* the fields after MAGIC are unknown */
        reader.quiet = true;
        reader.end = start + MAGIC_END;
    }
    kafka_legacy_read_part(&reader, tree, compressed ? &kafka_legacy_compressed_message : &kafka_legacy_message,
                           known ? magic : 0, &item);
    if (item) {
        proto_tree *below = proto_item_get_subtree(item);
        if (is_visible(tree))
            proto_item_append_text(item, set->offset == KAFKA_NO_OFFSET ? "[%u]" : "[%u]: offset %" PRId64, number,
                                   set->offset);
        kafka_note_index(item, (int32_t)number);
        if (!known) {
            proto_item_set_len(item, (int)size);
            kafka_add_expert_info(below, r->pinfo, r->tvb, start + LENGTH_SIZE, 1, KAFKA_UNKNOWN_MAGIC,
                                  "Unknown MAGIC %d", magic);
            kafka_show_record_data(r, below, start + MAGIC_END, r->end);
        }
        if (set->offset != KAFKA_NO_OFFSET)
            kafka_show_record_position(r, below, set->offset, KAFKA_NO_TIMESTAMP);
    }
}

static void
show_last_part(kafka_reader *r, proto_tree *tree, const kafka_legacy_origin *origin)
{
    int32_t length = left(r) < LENGTH_SIZE ? 0 : tvb_get_ntohil(r->tvb, (int)r->offset);

    if (origin->may_be_cut && length >= 0) {
        proto_item *item = proto_tree_add_item(tree, hf_partial, r->tvb, (int)r->offset, (int)left(r), ENC_NA);
        kafka_mark_item(item, r->pinfo, KAFKA_PARTIAL_BATCH, "Continues beyond the end of the message set");
        return;
    }
    if (left(r) < LENGTH_SIZE)
        kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_BAD_BATCH_LENGTH,
                              "Remaining length %u is too short for a message", left(r));
    else
        kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_BAD_BATCH_LENGTH,
                              "Invalid LENGTH %d, remaining length %u", length, left(r) - LENGTH_SIZE);
    kafka_show_record_data(r, tree, r->offset, r->end);
}

static void
show_set(proto_tree *tree, void *context)
{
    message_set *set = (message_set *)context;
    kafka_reader *r = set->reader;
    kafka_json_writer *json = set->depth == 0 ? kafka_json_of_batches(r) : NULL;

    for (unsigned i = 0; left(r) > 0; i++) {
        kafka_reader one = *r;
        if (!kafka_legacy_limit(r, &one)) {
            show_last_part(r, tree, set->origin);
            return;
        }
        if (!kafka_admit_record(r, tree, false)) {
            if (!kafka_omit_records(r, tree, show_set, set))
                kafka_export_gap(r->pinfo);
            return;
        }
        tvb_ensure_bytes_exist(r->tvb, (int)r->offset, (int)(one.end - r->offset));
        if (json)
            kafka_begin_json_batch(json);
        show_message(&one, tree, set, i);
        if (json)
            kafka_end_json_batch(json);
        if (set->offset != KAFKA_NO_OFFSET)
            set->offset = (int64_t)((uint64_t)set->offset + (one.end - r->offset));
        r->offset = one.end;
    }
}

static bool
ends_in_message(const kafka_reader *r, uint32_t offset, uint32_t length)
{
    if (length < LENGTH_SIZE)
        return length > 0;
    return offset + LENGTH_SIZE <= r->captured && pntoh32(r->data + offset) > length - LENGTH_SIZE;
}

/* The consumer has asked for too few bytes, or for an offset within a message. */
static bool
ends_in_first_message(const kafka_reader *r, const kafka_value *value)
{
    return ends_in_message(r, value->offset, (uint32_t)MAX(value->length, 0));
}

void
kafka_legacy_show_messages(kafka_reader *r, proto_tree *tree, const kafka_value *value,
                           const kafka_legacy_origin *origin)
{
    kafka_embedded payload;
    message_set set = { origin, origin->offset, 0, &payload.reader };

    if (origin->may_be_cut && ends_in_first_message(r, value))
        kafka_mark_no_whole_batch(r, value->item, (uint32_t)value->length);
    if ((!tree && !kafka_expert_infos_are_listed() && !kafka_collects_records(r)) ||
        !kafka_embedded_open(&payload, r, tree, value))
        return;
    kafka_embedded_add_subtree(&payload);
    kafka_add_record_items(&payload.reader, payload.tree, KAFKA_COUNT_NOTHING, show_set, &set);
}

kafka_record_counts *
kafka_legacy_count_messages(const kafka_reader *r, const kafka_value *value)
{
    kafka_record_counts *counts = wmem_new0(r->pinfo->pool, kafka_record_counts);
    uint32_t at = value->offset, end = MIN(at + (uint32_t)value->length, r->captured);

    counts->bytes = (uint32_t)value->length;
    counts->first_offset = KAFKA_ABSENT;
    counts->has_no_whole_batch = ends_in_first_message(r, value);
    while (at + KAFKA_LEGACY_CODEC_OFFSET < end && pntoh32(r->data + at) <= end - at - LENGTH_SIZE) {
        uint32_t length = LENGTH_SIZE + pntoh32(r->data + at);
        if (kafka_legacy_codec(r->data + at, length) != 0) {
            counts->compressed_bytes += length;
            kafka_add_wrapper(counts, r, at, length, true);
        } else {
            counts->count++;
        }
        at += length;
    }
    counts->has_partial_end = ends_in_message(r, at, value->offset + (uint32_t)MAX(value->length, 0) - at);
    return counts;
}

bool
kafka_legacy_are_messages(const uint8_t *data, uint32_t length, unsigned *count)
{
    for (uint32_t at = 0; at < length; (*count)++) {
        if (length - at < LENGTH_SIZE)
            return true;                /* the last message is truncated within LENGTH */

        uint32_t size = pntoh32(data + at);
        if (size > INT32_MAX)
            return false;
        if (size > length - at - LENGTH_SIZE)
            return true;

        const uint8_t *bytes = data + at + LENGTH_SIZE;
        uint32_t header = 1 + CHECKSUM_SIZE;
        if (size > 0 && bytes[0] == KAFKA_LEGACY_CODEC_MAGIC)
            header++;
        if (size < header || bytes[0] > KAFKA_LEGACY_CODEC_MAGIC ||
            pntoh32(bytes + header - CHECKSUM_SIZE) != kafka_crc32(bytes + header, size - header))
            return false;
        at += LENGTH_SIZE + size;
    }
    return true;
}

void
kafka_register_legacy_messages(void)
{
    kafka_adopt_fields(proto_kafka, message_fields, array_length(message_fields));
}
