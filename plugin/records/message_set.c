/* message_set.c
 * Message formats 0 and 1
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "message_set.h"

#include <wsutil/pint.h>

#include "batch_json.h"
#include "detail.h"
#include "embedded/internal_topics.h"
#include "exported.h"
#include "messages.h"
#include "observer.h"
#include "types/aliases.h"
#include "types/item_facts.h"
#include "wireshark/builtin.h"
#include "wireshark/registrar.h"

static int hf_crc = -1;                 /* from the schemas, which share it */
static int hf_crc_status = -1;

/* State of the message that is being dissected; the context of its role callback. */
typedef struct {
    bool opens_records;
    int64_t offset;
    int64_t timestamp;
    bool log_append_time;
    kafka_value key;
    kafka_value value;
    const char *key_line;               /* what their schema or format shows; NULL: there is none */
    const char *value_line;
    kafka_value set;                    /* a compressed message set */
    kafka_exported_record *record;      /* NULL: nobody exports it */
} entry;

static void
handle_role(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    entry *e = (entry *)r->context;

    if (G_UNLIKELY(e->record))
        kafka_export_field(e->record, r, role, value);
    switch (role) {
    case KAFKA_MESSAGE_OFFSET:
        e->offset = value->number;
        break;
    case KAFKA_MESSAGE_CRC:
        if (r->callback_adds == KAFKA_MESSAGE_CRC)
            kafka_show_checksum(r, tree, hf_crc, hf_crc_status, value->offset, kafka_crc32);
        break;
    case KAFKA_MESSAGE_TIMESTAMP_TYPE:
        e->log_append_time = value->number != 0;
        break;
    case KAFKA_MESSAGE_TIMESTAMP:
        e->timestamp = value->number;
        break;
    case KAFKA_RECORD_KEY:
        if (e->opens_records)
            e->key_line = kafka_decode_record_part(r, tree, role, NULL, value);
        kafka_show_record_text(r, tree, role, value);
        e->key = *value;
        break;
    case KAFKA_RECORD_VALUE:
        if (e->opens_records)
            e->value_line = kafka_decode_record_part(r, tree, role, &e->key, value);
        kafka_show_record_text(r, tree, role, value);
        e->value = *value;
        break;
    case KAFKA_MESSAGE_SET:
        e->set = *value;
        break;
    default:
        break;
    }
}

/* The offset of the last message in a message set, whether it is complete or not. */
static int64_t
last_offset(const kafka_reader *r)
{
    int64_t last = 0;

    for (uint32_t at = 0; r->end - at >= KAFKA_BATCH_OVERHEAD;) {
        uint32_t size = tvb_get_ntohl(r->tvb, (int)at + KAFKA_BATCH_LENGTH_OFFSET);
        last = tvb_get_ntohi64(r->tvb, (int)at);
        if (size > r->end - at - KAFKA_BATCH_OVERHEAD)
            break;
        at += KAFKA_BATCH_OVERHEAD + size;
    }
    return last;
}

/*
 * The offset of the first message in a compressed set of format 1: inner offsets are relative to it, and the wrapper
 * has the offset of the last message, or 0 if the producer did not set it.
 */
static int64_t
base_offset(const kafka_reader *inside, const entry *e)
{
    if (inside->version == 0 || e->offset == 0)
        return 0;
    return (int64_t)((uint64_t)e->offset - (uint64_t)last_offset(inside));
}

/* Decompresses the set; the caller dissects it. */
static void
open_set(kafka_reader *r, proto_tree *tree, unsigned codec, const entry *e, kafka_compressed_set *set)
{
    kafka_opened opened = kafka_open_compressed(r, tree, e->set.item, codec, e->set.offset, (uint32_t)e->set.length);

    if (!opened.tvb)
        return;
    set->tree = opened.tree;
    set->reader = kafka_reader_inside(r, opened.tvb, 0, tvb_reported_length(opened.tvb), NULL, NULL);
    set->wrapper = (kafka_wrapper){ base_offset(&set->reader, e), e->timestamp, e->log_append_time };
    set->is_open = true;
    set->is_cut = set->reader.quiet = opened.is_cut;
    if (opened.is_cut && !r->is_produced && r->version > 0 && e->offset != 0) {
        set->reader.is_produced = true;         /* the wrapper has the offset of the last message, which is missing */
        set->reader.assigned_offset = KAFKA_NO_OFFSET;
    }
}

static void
show_position(kafka_reader *r, proto_tree *tree, proto_item *item, const entry *e, const kafka_wrapper *wrapper)
{
    int64_t offset = r->is_produced ? r->assigned_offset
                                    : (int64_t)((uint64_t)e->offset + (uint64_t)(wrapper ? wrapper->base_offset : 0));
    bool of_wrapper = wrapper && wrapper->log_append_time && r->version > 0;

    kafka_show_record_position(r, tree, offset, of_wrapper ? wrapper->timestamp : e->timestamp);
    if (e->record) {
        e->record->offset = offset;
        e->record->timestamp = of_wrapper ? wrapper->timestamp : e->timestamp;
        e->record->is_gap = r->failure != KAFKA_FINE;
        wmem_array_append(kafka_exported_values(r->pinfo), e->record, 1);
        if (kafka_json_of_batches(r) && r->failure == KAFKA_FINE)
            kafka_write_json_record(r->json, e->record,
                                    (int64_t)((uint64_t)e->offset + (uint64_t)(wrapper ? wrapper->base_offset : 0)));
    }
    if (is_visible(tree)) {
        kafka_line line;
        kafka_begin_line(&line, kafka_name_of(*kafka_message_set_entry.hf));
        kafka_append_number(&line, " v", r->version);
        kafka_label_record(r, item, &line, offset, (kafka_described_part){ &e->key, e->key_line },
                           (kafka_described_part){ &e->value, e->value_line });
    }
}

void
kafka_show_message(const kafka_reader *outer, proto_tree *tree, bool opens_records, const kafka_wrapper *wrapper,
                   kafka_compressed_set *set)
{
    unsigned codec = tvb_get_uint8(outer->tvb, (int)outer->offset + KAFKA_MESSAGE_CODEC_OFFSET) & KAFKA_CODEC_MASK;
    const kafka_message *message = codec == KAFKA_UNCOMPRESSED ? &kafka_message_set_entry : &kafka_message_set_wrapper;
    entry e = { .opens_records = opens_records, .timestamp = KAFKA_NO_TIMESTAMP };
    kafka_reader r = kafka_reader_inside(outer, outer->tvb, outer->offset, outer->end, handle_role, &e);
    open_item open = { .start = r.offset, .tree = tree };
    kafka_exported_record record;

    if (opens_records && codec == KAFKA_UNCOMPRESSED && kafka_exported_values(r.pinfo)) {
        record = (kafka_exported_record){ .producer_id = -1, .offset_delta = -1 };
        e.record = &record;
    }
    if (codec != KAFKA_UNCOMPRESSED || proto_field_is_referenced(tree, *message->hf))
        open = kafka_open_struct(&r, tree, *message->hf, *message->ett);
    set->is_compressed = codec != KAFKA_UNCOMPRESSED;
    r.version = (int8_t)tvb_get_uint8(r.tvb, (int)r.offset + KAFKA_MAGIC_OFFSET);
    r.flexible = false;
    r.callback_adds = KAFKA_MESSAGE_CRC;
    if (is_visible(tree))
        proto_item_append_text(open.item, " v%d", r.version);
    kafka_note_version(open.item, r.version);
    if (kafka_is_in_json_header(&r))
        kafka_attach_json(&r);
    kafka_read_fields(&r, open.tree, message);
    if (kafka_json_of(&r))
        kafka_begin_json_records(r.json, codec);
    if (r.failure != KAFKA_FINE) {
        kafka_show_record_data(&r, open.tree, r.failure_offset, outer->end);
    } else if (left(&r) > 0) {
        kafka_add_expert_info(open.tree, r.pinfo, r.tvb, r.offset, 0, KAFKA_BAD_RECORD_LENGTH,
                              "Trailing data after the value of the message (length %u)", left(&r));
        kafka_show_record_data(&r, open.tree, r.offset, outer->end);
    }
    r.offset = outer->offset;
    kafka_observe_batch(outer, open.tree);
    if (codec == KAFKA_UNCOMPRESSED)
        show_position(&r, open.tree, open.item, &e, wrapper);
    else if (wrapper)
        kafka_mark_item(open.item, r.pinfo, KAFKA_NESTED_COMPRESSION,
                        "%s-compressed message inside a compressed message; not decompressed", kafka_codec_name(codec));
    else if (e.set.length > 0 && opens_records)
        open_set(&r, open.tree, codec, &e, set);
    r.offset = outer->end;
    kafka_close_item(&r, &open);
}

void
kafka_show_cut_message(const kafka_reader *outer, proto_tree *tree)
{
    entry e = { .opens_records = false };
    kafka_reader r = kafka_reader_inside(outer, outer->tvb, outer->offset, outer->end, handle_role, &e);
    open_item open = kafka_open_struct(&r, tree, *kafka_message_set_entry.hf, *kafka_message_set_entry.ett);

    r.version = (int8_t)tvb_get_uint8(r.tvb, (int)r.offset + KAFKA_MAGIC_OFFSET);
    r.flexible = false;
    r.quiet = true;
    r.callback_adds = KAFKA_NO_ROLE;
    r.end = MIN(r.end, r.offset + KAFKA_MESSAGE_KEY_OFFSET(r.version));
    if (kafka_is_in_json_header(&r))
        kafka_attach_json(&r);
    kafka_read_fields(&r, open.tree, &kafka_message_set_entry);
    kafka_show_record_data(&r, open.tree, r.failure_offset, outer->end);
    r.offset = outer->end;
    kafka_close_item(&r, &open);
}

static hf_register_info fields[] = {
    { &hf_crc_status,
      { "CRC status", "kafka.message.crc.status", FT_UINT8, BASE_NONE, VALS(kafka_checksum_statuses), 0,
        "Status of the CRC-32 check (message formats 0 and 1)", HFILL } },
};

void
kafka_register_message_set(void)
{
    static const kafka_role roles[] = {
        KAFKA_MESSAGE_OFFSET, KAFKA_MESSAGE_SIZE, KAFKA_MESSAGE_CRC, KAFKA_MESSAGE_MAGIC, KAFKA_MESSAGE_CODEC,
        KAFKA_MESSAGE_TIMESTAMP_TYPE, KAFKA_MESSAGE_TIMESTAMP,
    };

    kafka_adopt_fields(proto_kafka_records, fields, array_length(fields));
    hf_crc = proto_registrar_get_id_byname("kafka.message.crc");
    for (unsigned i = 0; i < array_length(roles); i++)
        kafka_share_role(proto_kafka_records, roles[i]);
}
