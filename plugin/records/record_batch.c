/* record_batch.c
 * Message format 2: record batches
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "record_batch.h"

#include "batch_json.h"
#include "control_records.h"
#include "detail.h"
#include "exported.h"
#include "messages.h"
#include "observer.h"
#include "packed.h"
#include "types/aliases.h"
#include "types/item_facts.h"
#include "types/lengths.h"
#include "types/summary.h"
#include "types/text.h"
#include "wireshark/builtin.h"
#include "types/item_label.h"
#include "wireshark/needs.h"
#include "wireshark/registrar.h"

#define MIN_RECORD_LENGTH     6         /* minimum length of a record: one byte for each field */
#define MAX_RECORDS_OF_CUT 1000         /* shown if the batch exceeds the decompression limit */
#define MAX_ERRORS 20                   /* records with errors after which the batch is given up */
#define ABORTED " [aborted]"            /* at the end of a line */

static int hf_crc = -1;                 /* from the schema */
static int hf_record_length = -1;       /* from the schema */
static int hf_crc_status = -1;
static int hf_compressed = -1;
int hf_kafka_record_aborted = -1;

/* State of the batch that is being dissected; the context of its role callbacks. */
typedef struct {
    bool opens_records;
    int64_t base_offset;
    int64_t wire_base_offset;           /* the same, unless the batch is on its way to the broker */
    int64_t base_timestamp;
    int64_t max_timestamp;
    int32_t last_offset_delta;
    int32_t records_count;
    unsigned codec;
    bool log_append_time;               /* max_timestamp applies to all records */
    bool is_control;
    bool is_cut;                        /* the records were not captured or decompressed completely */
    unsigned errors;                    /* number of records with errors */
    int64_t next_delta;                 /* the lowest offset delta that the next record may have */
    bool is_sound;                      /* all records were read without a fault, and their offsets ascend */
    wmem_array_t *exported;             /* kafka_exported_record; NULL: nobody exports them */
    int64_t producer_id;
    bool is_transactional;
    bool is_aborted;
    int32_t number;                     /* of the record with which show_remaining_records() begins */
    /* The current record. */
    int64_t timestamp_delta;
    int32_t offset_delta;
    bool has_offset;
    proto_item *offset_item;            /* the item of offset_delta */
    kafka_value key;
    kafka_value value;
    kafka_value header_key;
    const char *key_line;               /* what they are by their schema; NULL: not known */
    const char *value_line;
    int32_t control_type;
    kafka_exported_record *record;      /* NULL: nobody exports it */
} batch;

static void
handle_role(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    batch *b = (batch *)r->context;

    if (G_UNLIKELY(b->record))
        kafka_export_field(b->record, r, role, value);
    switch (role) {
    case KAFKA_BATCH_BASE_OFFSET:
        b->base_offset = r->is_produced ? r->assigned_offset : value->number;
        b->wire_base_offset = value->number;
        break;
    case KAFKA_BATCH_CRC:
        if (r->callback_adds == KAFKA_BATCH_CRC)
            kafka_show_checksum(r, tree, hf_crc, hf_crc_status, value->offset, kafka_crc32c);
        break;
    case KAFKA_BATCH_CODEC:
        b->codec = (unsigned)value->number;
        break;
    case KAFKA_BATCH_TIMESTAMP_TYPE:
        b->log_append_time = value->number != 0;
        break;
    case KAFKA_BATCH_CONTROL:
        b->is_control = value->number != 0;
        break;
    case KAFKA_BATCH_TRANSACTIONAL:
        b->is_transactional = value->number != 0;
        break;
    case KAFKA_PRODUCER_ID:
        b->producer_id = value->number;
        break;
    case KAFKA_BATCH_LAST_OFFSET_DELTA:
        b->last_offset_delta = (int32_t)value->number;
        break;
    case KAFKA_BATCH_BASE_TIMESTAMP:
        b->base_timestamp = value->number;
        break;
    case KAFKA_BATCH_MAX_TIMESTAMP:
        b->max_timestamp = value->number;
        break;
    case KAFKA_BATCH_RECORDS_COUNT:
        b->records_count = (int32_t)value->number;
        break;
    case KAFKA_RECORD_TIMESTAMP_DELTA:
        b->timestamp_delta = value->number;
        break;
    case KAFKA_RECORD_OFFSET_DELTA:
        b->offset_delta = (int32_t)value->number;
        b->has_offset = true;
        b->offset_item = value->item;
        break;
    case KAFKA_RECORD_KEY:
        if (b->is_control)
            b->control_type = kafka_show_control_key(r, tree, value);
        else if (b->opens_records)
            b->key_line = kafka_decode_record_part(r, tree, role, NULL, value);
        if (!b->is_control)
            kafka_show_record_text(r, tree, role, value);
        b->key = *value;
        break;
    case KAFKA_RECORD_VALUE:
        if (b->is_control)
            kafka_show_control_value(r, tree, b->control_type, value);
        else if (b->opens_records)
            b->value_line = kafka_decode_record_part(r, tree, role, &b->key, value);
        if (!b->is_control)
            kafka_show_record_text(r, tree, role, value);
        b->value = *value;
        break;
    case KAFKA_RECORD_HEADER_KEY:
        b->header_key = *value;
        break;
    case KAFKA_RECORD_HEADER_VALUE:
        kafka_count_record_header(&b->header_key, value);
        kafka_show_header_pair(r, tree, &b->header_key, value);
        if (value->item != tree)
            kafka_show_text(value->item, r, value);
        kafka_show_record_text(r, tree, role, value);
        break;
    default:
        break;
    }
}

/* ---------------------------------------------------------------------------------------------------------- records */

/* Adds a computed value under the filter names of a role. */
static void
show_as(kafka_reader *r, proto_tree *tree, kafka_role role, int64_t number)
{
    kafka_role_alias(tree, role, r->tvb, &(kafka_value){ r->offset, 0, number, NULL, 0 });
}

/* Offset and timestamp of the current record. Unsigned, since the sum may overflow with invalid deltas. */
static int64_t
offset_of(const batch *b)
{
    return (int64_t)((uint64_t)b->base_offset + (uint64_t)(int64_t)b->offset_delta);
}

static int64_t
timestamp_of(const batch *b)
{
    return b->log_append_time ? b->max_timestamp
                              : (int64_t)((uint64_t)b->base_timestamp + (uint64_t)b->timestamp_delta);
}

/* Offset and timestamp. */
static void
show_position(kafka_reader *r, proto_tree *tree, const batch *b)
{
    int64_t offset = offset_of(b), timestamp = timestamp_of(b);

    kafka_show_record_position(r, tree, offset, timestamp);
    if (kafka_has_offsets(r))
        show_as(r, tree, KAFKA_OFFSET, offset);
    if (timestamp != KAFKA_NO_TIMESTAMP)
        show_as(r, tree, KAFKA_MESSAGE_TIMESTAMP, timestamp);
    if (b->is_aborted && proto_field_is_referenced(tree, hf_kafka_record_aborted))
        proto_item_set_generated(
            proto_tree_add_boolean(tree, hf_kafka_record_aborted, r->tvb, (int)r->offset, 0, true));
    if (b->offset_delta < 0 || b->offset_delta > b->last_offset_delta)
        kafka_mark_item(b->offset_item, r->pinfo, KAFKA_BAD_OFFSET_DELTA,
                        "Offset delta %d is outside the batch, whose last offset delta is %d", b->offset_delta,
                        b->last_offset_delta);
}

static void
read_and_export(kafka_reader *r, proto_tree *tree, batch *b)
{
    kafka_exported_record record = { .producer_id = b->producer_id, .control_type = KAFKA_NO_CONTROL_TYPE,
                                     .is_control = b->is_control, .is_transactional = b->is_transactional,
                                     .is_aborted = b->is_aborted };

    b->record = &record;
    kafka_read_fields(r, tree, &kafka_batch_record);
    b->record = NULL;
    record.offset = offset_of(b);
    record.offset_delta = b->offset_delta;
    record.timestamp = timestamp_of(b);
    if (r->failure == KAFKA_FINE)
        wmem_array_append_one(b->exported, record);
    if (r->failure == KAFKA_FINE && kafka_json_of_batches(r))
        kafka_write_json_record(r->json, &record, (int64_t)((uint64_t)b->wire_base_offset + (uint64_t)b->offset_delta));
}

/* The fields of a record that extends to the reader's end. */
static void
show_fields(kafka_reader *r, proto_tree *tree, batch *b)
{
    uint32_t start = r->offset, end = r->end;

    b->has_offset = false;
    b->key.length = b->value.length = -1;
    b->key_line = b->value_line = NULL;
    b->control_type = KAFKA_NO_CONTROL_TYPE;
    if (b->exported)
        read_and_export(r, tree, b);
    else
        kafka_read_fields(r, tree, &kafka_batch_record);
    if (r->failure != KAFKA_FINE) {
        kafka_show_record_data(r, tree, r->failure_offset, end);
        b->errors++;
    } else if (left(r) > 0) {
        kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_BAD_RECORD_LENGTH,
                              "Trailing data after the last field of the record (length %u)", left(r));
        kafka_show_record_data(r, tree, r->offset, end);
        b->errors++;
    }
    r->failure = KAFKA_FINE;
    b->is_sound &= b->has_offset && b->offset_delta >= b->next_delta && b->offset_delta <= b->last_offset_delta;
    b->next_delta = (int64_t)b->offset_delta + 1;
    if (b->has_offset) {
        r->offset = start;
        show_position(r, tree, b);
    }
    r->offset = end;
}

static void
show_label(const kafka_reader *r, proto_item *item, const batch *b, int32_t number)
{
    static const kafka_value nothing = { .length = -1 };
    kafka_line line;

    kafka_begin_line(&line, kafka_name_of(*kafka_batch_record.hf));
    kafka_append_number(&line, "[", number);
    kafka_append(&line, "]");
    kafka_note_index(item, number);
    if (b->has_offset)
        kafka_label_record(r, item, &line, offset_of(b),
                           (kafka_described_part){ b->is_control ? &nothing : &b->key, b->key_line },
                           (kafka_described_part){ b->is_control ? &nothing : &b->value, b->value_line });
    else
        kafka_set_label(item, kafka_line_text(&line));
    if (b->is_aborted)
        proto_item_append_text(item, ABORTED);

    const char *control = b->is_control ? kafka_control_record_name(b->control_type) : NULL;
    if (control)
        proto_item_append_text(item, "%s %s", kafka_has_offsets(r) ? "," : ":", control);
}

/* Dissects the record at the reader's offset; false if the start of the next one is unknown. */
static bool
show_record(kafka_reader *r, proto_tree *tree, batch *b, int32_t number)
{
    uint32_t start = r->offset, end = r->end, raw, prefix;

    r->quiet = b->is_cut;
    bool has_length = peek_uvarint(r, tree, hf_record_length, &raw, &prefix);
    r->quiet = false;
    if (!has_length)
        return false;

    int32_t length = zigzag(raw);
    if (length < MIN_RECORD_LENGTH || (uint32_t)length > left(r) - prefix) {
        if (!b->is_cut || length < MIN_RECORD_LENGTH)
            kafka_add_expert_info(tree, r->pinfo, r->tvb, start, 0, KAFKA_BAD_RECORD_LENGTH,
                                  "Record %d of %d: invalid length %d, remaining length %u", number, b->records_count,
                                  length, left(r) - prefix);
        return false;
    }

    r->end = start + prefix + (uint32_t)length;
    open_item open = { .start = start, .tree = tree };
    if (proto_field_is_referenced(tree, *kafka_batch_record.hf))
        open = kafka_open_struct(r, tree, *kafka_batch_record.hf, *kafka_batch_record.ett);
    show_fields(r, open.tree, b);
    kafka_close_item(r, &open);
    if (is_visible(tree))
        show_label(r, open.item, b, number);
    r->end = end;
    return b->errors < MAX_ERRORS;
}

/* Dissects the records from the offset of the reader, whose context is the batch. */
static void
show_remaining_records(proto_tree *tree, void *reader)
{
    kafka_reader *r = (kafka_reader *)reader;
    batch *b = (batch *)r->context;
    int32_t number = b->number;
    uint32_t end = r->end;
    bool goes_on = true;

    for (; goes_on && number < b->records_count && left(r) > 0; number += goes_on) {
        if (b->is_cut && number == MAX_RECORDS_OF_CUT) {
            kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_TOO_MANY_ITEMS,
                                  "This batch is incomplete, so only the first %d of its %d records are shown; if it "
                                  "is too large, raise the preference kafka.decompress_limit", number, b->records_count);
            goes_on = false;
        } else if (kafka_admit_record(r, tree, false)) {
            goes_on = show_record(r, tree, b, number);
        } else {
            b->number = number;
            if (!kafka_omit_records(r, tree, show_remaining_records, r))
                b->is_sound = false;
            return;
        }
    }
    b->is_sound &= number == b->records_count && r->offset == end && b->errors == 0 && !r->checks.flaw.kind;
    if (goes_on && r->offset < end)
        kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_BAD_RECORDS_COUNT,
                              "Trailing data (length %u) after %d records", end - r->offset, b->records_count);
    else if (goes_on && number != b->records_count && !b->is_cut)
        kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_BAD_RECORDS_COUNT,
                              "Batch contains %d records, but its header says %d", number, b->records_count);
    kafka_show_record_data(r, tree, r->offset, end);
}

static void
show_records(kafka_reader *r, proto_tree *tree, batch *b)
{
    b->is_sound = !b->is_cut;
    if (G_UNLIKELY(kafka_statistic_needs(KAFKA_NEEDS_PACKED_RECORDS)) && is_visible(tree) && !b->is_cut &&
        !b->is_control && !b->exported && b->last_offset_delta + INT64_C(1) == b->records_count &&
        kafka_pack_records(r, tree, b->records_count))
        return;
    show_remaining_records(tree, r);
}

static void
show_compressed_records(kafka_reader *r, proto_tree *tree, batch *b)
{
    uint32_t start = r->offset, length = left(r);
    proto_item *item = proto_tree_add_item(tree, hf_compressed, r->tvb, (int)start, (int)length, ENC_NA);

    if (!b->opens_records)
        return;

    kafka_opened opened = kafka_open_compressed(r, tree, item, b->codec, start, length);
    if (!opened.tvb)
        return;
    b->is_cut = opened.is_cut;
    kafka_reader inside = kafka_reader_inside(r, opened.tvb, 0, tvb_reported_length(opened.tvb), handle_role, b);
    show_records(&inside, opened.tree, b);
}

/* ---------------------------------------------------------------------------------------------------------- batches */

static void
show_summary(const kafka_reader *r, proto_item *item, const batch *b)
{
    kafka_line line;

    kafka_begin_line(&line, kafka_name_of(*kafka_record_batch.hf));
    kafka_append_number(&line, " v", KAFKA_BATCH_FORMAT);
    kafka_note_version(item, KAFKA_BATCH_FORMAT);
    kafka_append(&line, ": ");
    if (kafka_append_record_offset(&line, r, b->base_offset))
        kafka_append(&line, ", ");
    kafka_append_digits(&line, b->records_count);
    kafka_append(&line, b->records_count == 1 ? " record" : " records");
    if (b->codec != KAFKA_UNCOMPRESSED) {
        kafka_append(&line, ", ");
        kafka_append(&line, kafka_codec_name(b->codec));
    }
    kafka_append(&line, b->is_control ? ", control" : "");
    kafka_append(&line, b->is_aborted ? ABORTED : "");
    kafka_set_label(item, kafka_line_text(&line));
}

static bool
show_batch(const kafka_reader *outer, proto_tree *tree, bool opens_records, bool is_whole, bool is_abridged)
{
    batch b = { .opens_records = opens_records, .is_cut = is_abridged, .control_type = KAFKA_NO_CONTROL_TYPE };
    kafka_reader r = kafka_reader_inside(outer, outer->tvb, outer->offset, outer->end, handle_role, &b);
    open_item open = kafka_open_struct(&r, tree, *kafka_record_batch.hf, *kafka_record_batch.ett);

    if (opens_records)
        b.exported = kafka_exported_values(outer->pinfo);
    r.version = KAFKA_BATCH_FORMAT;
    r.flexible = false;
    r.quiet = !is_whole;
    r.callback_adds = !is_abridged ? KAFKA_BATCH_CRC : KAFKA_NO_ROLE;
    if (kafka_is_in_json_header(&r))
        kafka_attach_json(&r);
    kafka_read_fields(&r, open.tree, &kafka_record_batch);
    if (kafka_json_of(&r))
        kafka_begin_json_records(r.json, b.codec);
    b.is_aborted = is_whole && kafka_observe_batch(outer, open.tree);
    if (is_visible(tree) && is_whole)
        show_summary(&r, open.item, &b);
    if (!is_whole || (is_abridged && b.codec != KAFKA_UNCOMPRESSED))
        kafka_show_record_data(&r, open.tree, r.offset, outer->end);
    else if (b.codec != KAFKA_UNCOMPRESSED && left(&r) > 0)
        show_compressed_records(&r, open.tree, &b);
    else if (opens_records)
        show_records(&r, open.tree, &b);
    if (b.is_control && b.records_count == 1 && is_visible(tree) && kafka_marker_name(b.control_type))
        proto_item_append_text(open.item, ", %s", kafka_marker_name(b.control_type));
    if (kafka_json_of_batches(&r) && is_whole)
        r.json->lacks_records |= r.json->records < b.records_count;
    r.offset = outer->end;
    kafka_close_item(&r, &open);
    return b.is_sound;
}

bool
kafka_show_record_batch(const kafka_reader *outer, proto_tree *tree, bool opens_records, bool is_abridged)
{
    return show_batch(outer, tree, opens_records, true, is_abridged);
}

void
kafka_show_cut_batch(const kafka_reader *outer, proto_tree *tree)
{
    show_batch(outer, tree, false, false, true);
}

/* ------------------------------------------------------------------------------------------------------------------ */

static hf_register_info fields[] = {
    { &hf_crc_status,
      { "CRC status", "kafka.record_batch.crc.status", FT_UINT8, BASE_NONE, VALS(kafka_checksum_statuses), 0,
        "Status of the CRC-32C check", HFILL } },
    { &hf_compressed,
      { "compressed records", "kafka.record_batch.compressed", FT_BYTES, BASE_NONE, NULL, 0,
        "Records of the batch before decompression", HFILL } },
};

static hf_register_info record_fields[] = {
    { &hf_kafka_record_aborted,
      { "Aborted", "kafka.record.aborted", FT_BOOLEAN, BASE_NONE, NULL, 0,
        "The transaction of this record was aborted: consumers with read_committed skip it", HFILL } },
};

void
kafka_register_record_batch(void)
{
    static const kafka_role batch_roles[] = {
        KAFKA_BATCH_BASE_OFFSET, KAFKA_BATCH_LENGTH, KAFKA_LEADER_EPOCH, KAFKA_BATCH_MAGIC, KAFKA_BATCH_CRC,
        KAFKA_BATCH_CODEC, KAFKA_BATCH_TIMESTAMP_TYPE, KAFKA_BATCH_TRANSACTIONAL, KAFKA_BATCH_CONTROL,
        KAFKA_BATCH_LAST_OFFSET_DELTA, KAFKA_BATCH_BASE_TIMESTAMP, KAFKA_BATCH_MAX_TIMESTAMP, KAFKA_PRODUCER_ID,
        KAFKA_PRODUCER_EPOCH, KAFKA_BATCH_BASE_SEQUENCE, KAFKA_BATCH_RECORDS_COUNT,
    };
    static const kafka_role record_roles[] = {
        KAFKA_RECORD_ATTRIBUTES, KAFKA_RECORD_KEY, KAFKA_RECORD_VALUE, KAFKA_RECORD_HEADER_KEY,
        KAFKA_RECORD_HEADER_VALUE, KAFKA_OFFSET, KAFKA_MESSAGE_TIMESTAMP,
    };

    kafka_adopt_fields(proto_kafka_batches, fields, array_length(fields));
    kafka_adopt_fields(proto_kafka_records, record_fields, array_length(record_fields));
    hf_crc = proto_registrar_get_id_byname("kafka.record_batch.crc");
    hf_record_length = proto_registrar_get_id_byname("kafka.record.length");
    for (unsigned i = 0; i < array_length(batch_roles); i++)
        kafka_share_role(proto_kafka_batches, batch_roles[i]);
    for (unsigned i = 0; i < array_length(record_roles); i++)
        kafka_share_role(proto_kafka_records, record_roles[i]);
}
