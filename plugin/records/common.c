/* common.c
 * What the message formats share: offset and timestamp, CRC, compression
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "common.h"

#include <wsutil/crc32.h>
#include <wsutil/str_util.h>
#include <wsutil/to_str.h>
#include <zlib.h>

#include "compression/budget.h"
#include "compression/signatures.h"
#include "messages.h"
#include "types/json_writer.h"
#include "types/labels.h"
#include "types/number_items.h"
#include "types/selectable_lines.h"
#include "types/summary.h"
#include "types/text.h"
#include "types/wire_view.h"
#include "wireshark/builtin.h"
#include "types/item_label.h"
#include "wireshark/referenced.h"
#include "wireshark/registrar.h"

#define LARGE_DATA (1u << 20)           /* larger data is shown without its bytes or text, which an item would copy */

kafka_pref_bool kafka_check_crc = true;

static int hf_data = -1;
static int hf_record_offset = -1;
static int hf_record_timestamp = -1;
static int hf_key_text = -1;            /* hidden in tshark */
static int hf_value_text = -1;
static int hf_header_text = -1;
static int hf_header_pair = -1;
static int hf_decompressed = -1;
static int hf_large_data = -1;
static int hf_reduction = -1;

int ett_kafka_decompressed = -1;

kafka_pref_bool kafka_headers_only;

kafka_reader
kafka_reader_inside(const kafka_reader *outer, tvbuff_t *tvb, uint32_t offset, uint32_t end,
                    kafka_role_callback on_role, void *context)
{
    kafka_reader r = *outer;

    if (tvb != outer->tvb) {
        kafka_set_buffer(&r, tvb);
        r.observer = NULL;
    }
    r.offset = offset;
    r.end = end;
    r.failure = KAFKA_FINE;
    r.summary = NULL;
    r.references = NULL;
    kafka_tell_roles(&r, on_role, context);
    return r;
}

void
kafka_show_record_data(kafka_reader *r, proto_tree *tree, uint32_t offset, uint32_t end)
{
    if (offset < end && !kafka_headers_only)
        proto_tree_add_item(tree, end - offset > LARGE_DATA ? hf_large_data : hf_data, r->tvb, (int)offset,
                            (int)(end - offset), ENC_NA);
}

void
kafka_mark_no_whole_batch(const kafka_reader *r, proto_item *item, uint32_t size)
{
    kafka_mark_item(item, r->pinfo, KAFKA_NO_WHOLE_BATCH,
                    "No whole batch or message in %u fetched byte%s, so the consumer cannot advance with this response",
                    size, plurality(size, "", "s"));
}

void
kafka_show_record_position(kafka_reader *r, proto_tree *tree, int64_t offset, int64_t timestamp)
{
    static kafka_time_text label;

    if (kafka_has_offsets(r) && proto_field_is_referenced(tree, hf_record_offset))
        proto_item_set_generated(kafka_add_int64(tree, hf_record_offset, r->tvb, r->offset, 0, offset));
    if (timestamp != KAFKA_NO_TIMESTAMP && kafka_wants_detail(tree, hf_record_timestamp))
        proto_item_set_generated(kafka_add_time(tree, hf_record_timestamp, r->tvb, r->offset, timestamp, &label));
}

bool
kafka_append_record_offset(kafka_line *line, const kafka_reader *r, int64_t offset)
{
    if (!kafka_has_offsets(r))
        return false;
    kafka_append_number(line, r->is_produced ? "[offset " : "offset ", offset);
    kafka_append(line, r->is_produced ? "]" : "");
    return true;
}

static void
add_part(kafka_summary *summary, const kafka_reader *r, kafka_role role, kafka_described_part part)
{
    if (part.line)
        kafka_summarize_text(summary, r, role, part.line);
    else if (part.value->length > 0)
        kafka_summarize(summary, r, role, part.value);
}

void
kafka_label_record(const kafka_reader *r, proto_item *item, kafka_line *line, int64_t offset, kafka_described_part key,
                   kafka_described_part value)
{
    kafka_summary summary;

    kafka_begin_summary(&summary, false);
    add_part(&summary, r, KAFKA_RECORD_KEY, key);
    if (!value.line && value.value->length < 0 && key.value->length >= 0)
        value.line = "tombstone";
    add_part(&summary, r, KAFKA_RECORD_VALUE, value);
    if (kafka_has_offsets(r) || summary.fields > 0)
        kafka_append(line, ": ");
    if (kafka_append_record_offset(line, r, offset) && summary.fields > 0)
        kafka_append(line, ", ");
    kafka_append(line, kafka_summary_text(&summary));
    kafka_set_label(item, kafka_line_text(line));
}

/* Returns the item in `tree` that shows a key or value. That of a declared format has the bytes below it. */
static proto_item *
line_of(const proto_tree *tree, const kafka_value *value)
{
    return value->item->parent == tree ? value->item : value->item->parent;
}

void
kafka_show_record_text(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    int hf = role == KAFKA_RECORD_KEY ? hf_key_text : role == KAFKA_RECORD_VALUE ? hf_value_text : hf_header_text;

    if (!kafka_wants_hidden(tree, hf))
        return;

    static char text[LARGE_DATA + 1]; /* The item copies it; a copy in the packet's pool would double the memory. */
    int length = value->length <= (int32_t)LARGE_DATA ? MAX(value->length, 0) : 0;
    const uint8_t *bytes = length > 0 ? kafka_bytes_at(r, value->offset, length) : NULL;

    if (bytes && kafka_is_text(bytes, (size_t)length))
        memcpy(text, bytes, (size_t)length);
    else
        length = 0;
    text[length] = '\0';

    proto_item *item = proto_tree_add_string(tree, hf, r->tvb, (int)value->offset, length, text);
    if (length > 0 && value->item != tree && kafka_has_selectable_lines(tree))
        kafka_take_over_line(item, line_of(tree, value), false);
    else
        proto_item_set_hidden(item);
}

/* In hex if it is not text: a string would end at a NUL byte, and lose what is not UTF-8. */
static void
append_text_of(GString *text, kafka_reader *r, const kafka_value *part)
{
    int32_t length = MIN(part->length, (int32_t)LARGE_DATA);

    if (length <= 0)
        return;

    const uint8_t *bytes = kafka_bytes_at(r, part->offset, length);
    if (kafka_is_text(bytes, (size_t)length)) {
        g_string_append_len(text, (const char *)bytes, length);
        return;
    }

    size_t start = g_string_append(text, "0x")->len;
    bytes_to_hexstr(g_string_set_size(text, start + 2 * (size_t)length)->str + start, bytes, (size_t)length);
}

void
kafka_show_header_pair(kafka_reader *r, proto_tree *tree, const kafka_value *key, const kafka_value *value)
{
    bool is_only_item = is_visible(tree) && kafka_omitted_items == KAFKA_OMITS_HEADER_FIELDS;

    if (!is_only_item && !kafka_wants_hidden(tree, hf_header_pair))
        return;

    static GString *pair; /* The item copies it; a copy in the packet's pool would double the memory. */
    pair = pair ? g_string_truncate(pair, 0) : g_string_new(NULL);
    append_text_of(pair, r, key);
    if (value->length >= 0)
        append_text_of(g_string_append_c(pair, '='), r, value);

    proto_item *item = proto_tree_add_string(tree, hf_header_pair, r->tvb, (int)key->offset,
                                             is_only_item ? (int)(r->offset - key->offset) : 0, pair->str);
    if (!is_only_item)
        proto_item_set_hidden(item);
}

/* ------------------------------------------------------------------------------------------------------- checksums */

/* zlib takes several bytes in a step, where Wireshark's function takes one. */
uint32_t
kafka_crc32(const uint8_t *bytes, unsigned length)
{
    return (uint32_t)crc32(0, bytes, length);
}

/* Takes eight bytes in a step ("slicing by 8"), where Wireshark's function takes one. */
uint32_t
kafka_crc32c(const uint8_t *bytes, unsigned length)
{
    static uint32_t slices[8][256];     /* the CRC of a byte that is followed by 0 to 7 zeros */
    uint32_t crc = UINT32_MAX;

    if (slices[0][1] == 0)
        for (unsigned zeros = 0; zeros < 8; zeros++)
            for (unsigned byte = 0; byte < 256; byte++)
                slices[zeros][byte] = crc32c_calculate_no_swap((uint8_t[8]){ (uint8_t)byte }, (int)zeros + 1, 0);
    for (; length >= 8; bytes += 8, length -= 8) {
        crc ^= pletoh32(bytes);
        crc = slices[7][crc & 0xff] ^ slices[6][crc >> 8 & 0xff] ^ slices[5][crc >> 16 & 0xff] ^ slices[4][crc >> 24] ^
              slices[3][bytes[4]] ^ slices[2][bytes[5]] ^ slices[1][bytes[6]] ^ slices[0][bytes[7]];
    }
    return ~crc32c_calculate_no_swap(bytes, (int)length, crc);
}

void
kafka_show_checksum(kafka_reader *r, proto_tree *tree, int hf, int hf_status, uint32_t offset, kafka_checksum checksum)
{
    uint32_t behind = offset + (uint32_t)sizeof(uint32_t), computed = 0;
    bool computes =
        kafka_check_crc && tvb_bytes_exist(r->tvb, (int)behind, (int)(r->end - behind)) &&
        (is_visible(tree) || proto_field_is_referenced(tree, hf_status) || kafka_expert_infos_are_wanted(tree));

    if (computes)
        computed = checksum(kafka_bytes_at(r, behind, (int)(r->end - behind)), r->end - behind);

    bool is_good = !computes || computed == pntoh32(kafka_bytes_at(r, offset, sizeof computed));
    if (!is_good || kafka_wants_detail(tree, hf) || kafka_wants_detail(tree, hf_status))
        proto_tree_add_checksum(tree, r->tvb, offset, hf, hf_status, kafka_expert_field(KAFKA_BAD_CRC), r->pinfo,
                                computed, ENC_BIG_ENDIAN, computes ? PROTO_CHECKSUM_VERIFY : PROTO_CHECKSUM_NO_FLAGS);
    if (!is_good)
        kafka_add_expert_message(tree, KAFKA_BAD_CRC,
                                 wmem_strdup_printf(r->pinfo->pool, "Bad CRC [should be 0x%08x]", computed));
    if (computes && r->json) {
        r->json->crc_status = is_good ? "good" : "bad";
        if (!is_good)
            kafka_tell_expert_listener(KAFKA_BAD_CRC,
                                       wmem_strdup_printf(r->pinfo->pool, "Bad checksum [should be 0x%08x]", computed));
    }
}

/* ----------------------------------------------------------------------------------------------------- compression */

const char *
kafka_codec_name(unsigned codec)
{
    return val_to_str_ext_const(codec, &kafka_compression_type_values, "unknown codec");
}

static void
report_result(kafka_reader *r, proto_item *item, unsigned codec, kafka_codec_result result, size_t made)
{
    switch (result) {
    case KAFKA_DECOMPRESSED:
        if (made == 0)
            kafka_mark_item(item, r->pinfo, KAFKA_EMPTY_COMPRESSION, "Empty %s data", kafka_codec_name(codec));
        break;
    case KAFKA_CORRUPT:
        kafka_mark_item(item, r->pinfo, KAFKA_BAD_COMPRESSION,
                        "Invalid or incomplete %s data; length after decompression: %zu", kafka_codec_name(codec),
                        made);
        break;
    case KAFKA_TOO_LARGE:
        kafka_mark_item(
            item, r->pinfo, KAFKA_DECOMPRESSION_LIMIT,
            "%s data exceeds the decompression limit (%u MiB for a batch, see the preferences; %u times that "
            "for a packet; 1000 times its own size); only the first %zu bytes are shown",
            kafka_codec_name(codec), kafka_decompress_limit, KAFKA_LIMITS_OF_PACKET, made);
        break;
    case KAFKA_UNKNOWN_CODEC:
        kafka_mark_item(item, r->pinfo, KAFKA_BAD_COMPRESSION, "Unknown compression type %u", codec);
        break;
    }
}

/* What another statistic decompresses is left out, so that kafka,tree is the same alone and beside it. */
static bool
is_ratio_measured(proto_tree *tree)
{
    bool is_shown = kafka_current_wire_view ? kafka_current_wire_view->was_visible : is_visible(tree);

    return is_shown || kafka_fields_are_referenced(tree, proto_kafka_records);
}

kafka_opened
kafka_open_compressed(kafka_reader *r, proto_tree *tree, proto_item *item, unsigned codec, uint32_t offset,
                      uint32_t length)
{
    kafka_opened opened = { .tree = tree };
    kafka_decompressed made;

    if (!kafka_decompress_records)
        return opened;

    const uint8_t *data = kafka_bytes_at(r, offset, (int)length);
    kafka_codec_result result = kafka_decompress_in_packet(r->pinfo, (kafka_codec)codec, data, length, &made);
    const char *actual = result == KAFKA_CORRUPT ? kafka_other_signature((kafka_codec)codec, data, length) : NULL;
    if (actual)
        kafka_mark_item(item, r->pinfo, KAFKA_BAD_COMPRESSION, "Invalid %s data: it has the signature of %s data",
                        kafka_codec_name(codec), actual);
    else
        report_result(r, item, codec, result, made.length);
    opened.is_cut = result != KAFKA_DECOMPRESSED;
    if (!opened.is_cut && is_ratio_measured(tree)) {
        kafka_budget *budget = kafka_budget_of(r->pinfo);
        budget->compressed += length;
        budget->decompressed += made.length;
    }
    if (made.length == 0)
        return opened;

    opened.tvb = tvb_new_child_real_data(r->tvb, made.data, (unsigned)made.length, (int)made.length);
    tvb_set_free_cb(opened.tvb, g_free);
    kafka_add_data_source(r->pinfo, opened.tvb, "Decompressed records");
    float ratio = (float)length / (float)made.length;
    if (kafka_wants_detail(tree, hf_reduction))
        proto_item_set_generated(
            proto_tree_add_float_format_value(tree, hf_reduction, r->tvb, (int)offset, 0, ratio, "%.2f", ratio));
    item = proto_tree_add_item(tree, hf_decompressed, opened.tvb, 0, (int)made.length, ENC_NA);
    if (is_visible(tree))
        proto_item_set_text(item, "Decompressed records: %zu bytes, %s", made.length, kafka_codec_name(codec));
    opened.tree = proto_item_add_subtree(item, ett_kafka_decompressed);
    return opened;
}

/* ------------------------------------------------------------------------------------------------------------------ */

static hf_register_info fields[] = {
    { &hf_data,
      { "data", "kafka.records.data", FT_BYTES, BASE_NONE, NULL, 0,
        "Undecoded data of a records field", HFILL } },
    { &hf_record_offset,
      { "offset", "kafka.record.offset", FT_INT64, BASE_DEC, NULL, 0,
        "Offset of the record in its partition", HFILL } },
    { &hf_record_timestamp,
      { "timestamp", "kafka.record.timestamp", FT_ABSOLUTE_TIME, ABSOLUTE_TIME_UTC, NULL, 0,
        "Create time or log append time of the record", HFILL } },
    { &hf_key_text,
      { "key as text", "kafka.record.key.text", FT_STRING, BASE_NONE, NULL, 0,
        "Key of the record; empty if it is not text", HFILL } },
    { &hf_value_text,
      { "value as text", "kafka.record.value.text", FT_STRING, BASE_NONE, NULL, 0,
        "Value of the record; empty if it is not text", HFILL } },
    { &hf_header_text,
      { "header value as text", "kafka.record.header.value.text", FT_STRING, BASE_NONE, NULL, 0,
        "Value of the record header; empty if it is not text", HFILL } },
    { &hf_header_pair,
      { "header as text", "kafka.record.header.pair", FT_STRING, BASE_NONE, NULL, 0,
        "Record header as key=value; the key alone if the value is null, and 0x with hex digits for what is not text", HFILL } },
    { &hf_decompressed,
      { "Decompressed records", "kafka.records.decompressed", FT_NONE, BASE_NONE, NULL, 0,
        "Records after decompression", HFILL } },
    { &hf_reduction,
      { "Compression ratio", "kafka.message_compression_reduction", FT_FLOAT, BASE_NONE, NULL, 0,
        "Compressed size divided by decompressed size", HFILL } },
    { &hf_large_data,
      { "data (more than 1 MiB)", "kafka.records.much_data", FT_NONE, BASE_NONE, NULL, 0,
        "Undecoded data of a records field, too long to be shown", HFILL } },
};

static int *const trees[] = { &ett_kafka_decompressed };

void
kafka_register_record_parts(void)
{
    kafka_adopt_fields(proto_kafka_records, fields, array_length(fields));
    proto_register_subtree_array(trees, array_length(trees));
}
