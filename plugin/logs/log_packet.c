/* log_packet.c
 * Packets of kafkashark-log: record batches and other parts of a broker's files
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "log_packet.h"

#include <inttypes.h>

#include <epan/packet.h>
#include <epan/reassemble.h>
#include <wsutil/filesystem.h>

#include "findings.h"
#include "log_files.h"
#include "message/info_column.h"
#include "message/lag.h"
#include "message/tap.h"
#include "message/topic_column.h"
#include "packet.h"
#include "records/exported.h"
#include "records/common.h"
#include "records/headers.h"
#include "records/record_batch.h"
#include "records/records.h"
#include "summary/builder.h"
#include "types/compact_tree.h"
#include "types/item_facts.h"
#include "types/numbers.h"
#include "types/reader.h"
#include "types/strings.h"
#include "types/text.h"
#include "wireshark/builtin.h"
#include "wireshark/compat.h"
#include "wireshark/registrar.h"

#define SMALLEST_PART 131072            /* of a batch in several packets, in bytes; kafkashark-log fills them */

static int hf_version = -1;
static int hf_content = -1;
static int hf_base_offset = -1;
static int hf_topic = -1;
static int hf_partition = -1;
static int hf_position = -1;
static int hf_size = -1;
static int hf_begin = -1;
static int hf_file = -1;
static int hf_reassembled_in = -1;

static int ett_header = -1;

static reassembly_table parts;

static const value_string contents[] = {
    { KAFKA_LOG_RECORDS, "records" },
    { KAFKA_LOG_OFFSET_INDEX, "offset index" },
    { KAFKA_LOG_TIME_INDEX, "time index" },
    { KAFKA_LOG_TRANSACTION_INDEX, "aborted transactions" },
    { KAFKA_LOG_PRODUCERS, "producer state" },
    { KAFKA_LOG_CHECKPOINT, "checkpoint" },
    { KAFKA_LOG_PROPERTIES, "properties" },
    { KAFKA_LOG_JSON, "state" },
    { 0, NULL },
};

static hf_register_info fields[] = {
    { &hf_version,
      { "Version", "kafka.log.version", FT_INT8, BASE_DEC, NULL, 0, "Version of the header of kafkashark-log",
        HFILL } },
    { &hf_content,
      { "Content", "kafka.log.content", FT_INT8, BASE_DEC, VALS(contents), 0, "What the packet holds of the file",
        HFILL } },
    { &hf_base_offset,
      { "Base offset", "kafka.log.base_offset", FT_INT64, BASE_DEC, NULL, 0,
        "Offset at which the segment begins, by the name of the file (-1: not known)", HFILL } },
    { &hf_partition,
      { "Partition", "kafka.log.partition", FT_INT32, BASE_DEC, NULL, 0, "Partition of the log", HFILL } },
    { &hf_position,
      { "Position", "kafka.log.position", FT_INT64, BASE_DEC, NULL, 0,
        "Where in the file that is which the packet holds, in bytes", HFILL } },
    { &hf_size,
      { "Size", "kafka.log.size", FT_INT32, BASE_DEC, NULL, 0,
        "Length of the batch, or of what else the packet holds, in bytes", HFILL } },
    { &hf_begin,
      { "Part from", "kafka.log.part", FT_INT32, BASE_DEC, NULL, 0,
        "Where in the batch this packet begins: large batches are in several", HFILL } },
    { &hf_topic, { "Topic", "kafka.log.topic", FT_STRING, BASE_NONE, NULL, 0, "Topic of the log", HFILL } },
    { &hf_file,
      { "File", "kafka.log.file", FT_STRING, BASE_NONE, NULL, 0, "Path of the file", HFILL } },
    { &hf_reassembled_in,
      { "Reassembled in", "kafka.log.reassembled_in", FT_FRAMENUM, BASE_NONE, NULL, 0,
        "The batch is reassembled in this frame", HFILL } },
};

static int *const trees[] = { &ett_header };

/* What the header says of what follows. */
typedef struct {
    kafka_log_content content;
    int32_t partition;
    int64_t base_offset;                /* of the segment; -1: not known */
    int64_t position;
    int32_t size;
    int32_t begin;                      /* of the packet's part */
    const char *topic;                  /* NULL: not known */
    const char *file;
    const char *text;                   /* for the Info column: what it is, and what is wrong */
} log_place;

static const char *
read_text(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    uint32_t start = r->offset + (uint32_t)sizeof(int16_t);

    kafka_string_int16(r, tree, hf, role);
    if (r->failure != KAFKA_FINE || r->offset <= start)
        return NULL;
    return kafka_string_of(r, &(kafka_value){ .offset = start, .length = (int32_t)(r->offset - start) });
}

/* The numbers that were just read. */
static int32_t
last_int32(const kafka_reader *r)
{
    return r->failure == KAFKA_FINE ? tvb_get_ntohil(r->tvb, (int)r->offset - 4) : -1;
}

static int64_t
last_int64(const kafka_reader *r)
{
    return r->failure == KAFKA_FINE ? tvb_get_ntohi64(r->tvb, (int)r->offset - 8) : -1;
}

static bool
has_known_version(const kafka_reader *r)
{
    return r->failure == KAFKA_FINE && tvb_get_uint8(r->tvb, 0) == KAFKA_LOG_VERSION;
}

/* Of another version than ours only that is read. */
static log_place
read_header(kafka_reader *r, proto_tree *tree)
{
    log_place place = { .partition = -1 };
    wmem_strbuf_t *text = wmem_strbuf_new(r->pinfo->pool, "Log");
    proto_item *item;
    proto_tree *subtree = proto_tree_add_subtree(tree, r->tvb, 0, 0, ett_header, &item, "Log");

    kafka_note_name(item, "Log");
    kafka_int8(r, subtree, hf_version, KAFKA_NO_ROLE);
    proto_item_set_len(item, (int)r->offset);
    if (!has_known_version(r))
        return place;
    kafka_int8(r, subtree, hf_content, KAFKA_NO_ROLE);
    place.content = r->failure == KAFKA_FINE ? tvb_get_uint8(r->tvb, (int)r->offset - 1) : KAFKA_LOG_CONTENTS;
    kafka_int32(r, subtree, hf_partition, KAFKA_PARTITION);
    place.partition = last_int32(r);
    kafka_int64(r, subtree, hf_base_offset, KAFKA_NO_ROLE);
    place.base_offset = last_int64(r);
    kafka_int64(r, subtree, hf_position, KAFKA_NO_ROLE);
    place.position = last_int64(r);
    kafka_int32(r, subtree, hf_size, KAFKA_NO_ROLE);
    place.size = last_int32(r);
    kafka_int32(r, subtree, hf_begin, KAFKA_NO_ROLE);
    place.begin = last_int32(r);
    place.topic = read_text(r, subtree, hf_topic, KAFKA_TOPIC_NAME);
    kafka_add_to_topic_column(subtree, r->tvb, place.topic);
    place.file = read_text(r, subtree, hf_file, KAFKA_NO_ROLE);
    kafka_read_findings(r, subtree, text);
    if (place.content >= KAFKA_LOG_CHECKPOINT && place.file)
        wmem_strbuf_append_printf(text, " %s", kafka_escape(r, get_basename(place.file), KAFKA_LONGEST_TOPIC));
    else if (place.content != KAFKA_LOG_RECORDS)
        wmem_strbuf_append_printf(text, " %s", val_to_str_const(place.content, contents, "file"));
    place.text = wmem_strbuf_get_str(text);
    proto_item_set_len(item, (int)r->offset);
    return place;
}

/* All of a batch or file, in place of a part; NULL if this is not the last packet, or one before it is missing. */
static tvbuff_t *
put_together(kafka_reader *r, proto_tree *tree, const log_place *place)
{
    uint32_t here = r->end - r->offset;
    unsigned id = wmem_str_hash(place->file ? place->file : "") ^ wmem_int64_hash(&place->position) ^
                  (unsigned)place->size;

    if (place->size < 0 || place->begin < 0 || (uint32_t)place->size <= here ||
        (uint32_t)place->begin > (uint32_t)place->size - here)
        return tvb_new_subset_remaining(r->tvb, (int)r->offset);

    bool more = (uint32_t)place->begin + here < (uint32_t)place->size;
    if (more && here < SMALLEST_PART)
        return tvb_new_subset_remaining(r->tvb, (int)r->offset);
    if (place->begin == 0 && !PINFO_FD_VISITED(r->pinfo)) {     /* not to be mixed with an older one that lacks parts */
        tvbuff_t *older = fragment_delete(&parts, r->pinfo, id, NULL);
        if (older)
            tvb_free(older);
    }
    fragment_head *all = fragment_add_check(&parts, r->tvb, (int)r->offset, r->pinfo, id, NULL,
                                            (uint32_t)place->begin, here, more);
    if (!all)
        return NULL;
    if (all->reassembled_in != r->pinfo->num) {
        proto_item_set_generated(proto_tree_add_uint(tree, hf_reassembled_in, r->tvb, 0, 0, all->reassembled_in));
        return NULL;
    }
    tvbuff_t *whole = tvb_new_chain(r->tvb, all->tvb_data);
    add_new_data_source(r->pinfo, whole, "Reassembled batch");
    return whole;
}

/* What can be counted in: of cut packets there is at least the header, as --headers writes it. */
static uint32_t
length_by_headers(const kafka_reader *r)
{
    return r->captured >= KAFKA_BATCH_OVERHEAD + KAFKA_BATCH_MIN_LENGTH ? r->end : r->captured;
}

static void
summarize(kafka_summary_builder *builder, const kafka_reader *r, const char *topic, int32_t partition, bool has_records)
{
    *builder = (kafka_summary_builder){ .summary.is_logged = true, .pool = r->pinfo->pool };
    kafka_add_implied_partition(builder, topic, partition);
    if (has_records) {
        int32_t length = (int32_t)length_by_headers(r);
        kafka_add_to_summary(builder, r, KAFKA_RECORDS, &(kafka_value){ .length = length, .number = length });
    }
}

void
kafka_report_logged_records(const kafka_reader *r, proto_tree *tree, const char *topic, int32_t partition)
{
    bool is_tapped = kafka_is_tapped();
    bool wants_total = tree && kafka_is_named(hf_kafka_records_total);
    kafka_summary_builder builder;

    if (!is_tapped && !wants_total)
        return;
    summarize(&builder, r, topic, partition, true);
    if (is_tapped) {
        builder.partition->values = kafka_exported_values(r->pinfo);
        kafka_tap(r->pinfo, &builder.summary);
    }
    if (wants_total)
        kafka_show_totals(tree, r->tvb, &builder.summary);
}

/*
 * Behind what it is "orders-0: 225 records from 17", as in the Info column of messages, "orders-0: 4 entries", or, for
 * one of several packets, "orders-0: part of 700000 bytes".
 */
static void
show_info(kafka_reader *r, const log_place *place, bool is_part, int64_t entries)
{
    const char *name = place->topic || place->content >= KAFKA_LOG_CHECKPOINT ? place->topic
                       : place->file ? place->file : "?";
    kafka_summary_builder builder;
    kafka_info info;
    kafka_line line;

    kafka_begin_info(&info);
    summarize(&builder, r, name, place->topic ? (int32_t)place->partition : KAFKA_ABSENT,
              place->content == KAFKA_LOG_RECORDS && !is_part);
    kafka_begin_line(&line, place->text);
    kafka_info_text(&info, &builder.summary, r, &line);
    if (is_part) {
        kafka_append_number(&line, ": part of ", place->size);
        kafka_append(&line, " bytes");
    } else if (entries >= 0) {
        kafka_append_number(&line, ": ", entries);
        kafka_append(&line, entries == 1 ? " entry" : " entries");
    }
    kafka_info_show(r->pinfo, kafka_line_text(&line));
}

static int
dissect_log(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, void *data _U_)
{
    kafka_reader r;

    col_set_str(pinfo->cinfo, COL_PROTOCOL, "Kafka log");
    col_clear(pinfo->cinfo, COL_INFO);
    kafka_reader_init(&r, tvb, pinfo);
    kafka_show_tree_for_facts(tree);

    proto_tree *subtree =
        proto_item_add_subtree(proto_tree_add_item(tree, proto_kafka, tvb, 0, -1, ENC_NA), ett_kafka);
    kafka_note_message(subtree, "Kafka");
    log_place place = read_header(&r, subtree);
    if (!has_known_version(&r)) {
        kafka_show_undecoded(&r, subtree, r.failure == KAFKA_FINE ? r.offset : r.failure_offset, r.end);
        return (int)tvb_captured_length(tvb);
    }

    tvbuff_t *whole = put_together(&r, subtree, &place);
    if (!whole) {
        show_info(&r, &place, true, -1);
        return (int)tvb_captured_length(tvb);
    }

    kafka_reader_init(&r, whole, pinfo);
    if (place.content != KAFKA_LOG_RECORDS) {
        show_info(&r, &place, false, kafka_show_log_file(&r, subtree, place.content, place.base_offset));
        return (int)tvb_captured_length(tvb);
    }
    r.topic = place.topic;
    show_info(&r, &place, false, -1);
    kafka_show_records(&r, subtree, 0, r.captured);
    kafka_report_logged_records(&r, subtree, place.topic, place.partition);
    if (kafka_is_compact(subtree))
        kafka_compact_tree(subtree);
    tvb_ensure_bytes_exist(whole, 0, (int)r.end);       /* if not, Wireshark tells that the packet was cut */
    return (int)tvb_captured_length(tvb);
}

void
kafka_register_log_packet(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
    proto_register_subtree_array(trees, array_length(trees));
    kafka_register_findings();
    kafka_register_log_files();
    reassembly_table_register(&parts, &addresses_reassembly_table_functions);
    register_dissector(KAFKA_LOG_DISSECTOR, dissect_log, proto_kafka);
}
