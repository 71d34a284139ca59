/* log_files.c
 * What a broker keeps beside its segments: indexes, producer state, checkpoints
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "log_files.h"

#include <inttypes.h>
#include <wsutil/strtoi.h>

#include "embedded/embedded.h"
#include "conversation/apis.h"
#include "records/common.h"
#include "types/item_facts.h"
#include "types/labels.h"
#include "wireshark/builtin.h"
#include "wireshark/item_limit.h"
#include "wireshark/registrar.h"
#include "wireshark/subdissector.h"
#include "wireshark/tvb_search.h"

#define PRODUCERS_VERSION 1
#define CRC_OFFSET 2                    /* in the file with the producers; of all that follows it */
#define LONGEST_LINE 4096               /* bytes */

static int hf_entry = -1;
static int hf_relative_offset = -1;
static int hf_entry_position = -1;
static int hf_entry_timestamp = -1;
static int hf_entry_offset = -1;
static int hf_line = -1;
static int hf_checkpoint = -1;
static int hf_checkpoint_topic = -1;
static int hf_checkpoint_partition = -1;
static int hf_checkpoint_epoch = -1;
static int hf_checkpoint_offset = -1;
static int hf_property = -1;
static int hf_property_name = -1;
static int hf_property_value = -1;

static int ett_entry = -1;

static hf_register_info fields[] = {
    { &hf_entry, { "Entry", "kafka.log.entry", FT_NONE, BASE_NONE, NULL, 0, "Entry of an index", HFILL } },
    { &hf_relative_offset,
      { "relativeOffset", "kafka.log.entry.relative_offset", FT_INT32, BASE_DEC, NULL, 0,
        "Offset minus that at which the segment begins", HFILL } },
    { &hf_entry_position,
      { "position", "kafka.log.entry.position", FT_INT32, BASE_DEC, NULL, 0,
        "Where the batch with the offset begins in the segment, in bytes", HFILL } },
    { &hf_entry_timestamp,
      { "timestamp", "kafka.log.entry.timestamp", FT_INT64, BASE_CUSTOM, CF_FUNC(kafka_format_timestamp), 0,
        "Largest time of all records up to the offset", HFILL } },
    { &hf_entry_offset,
      { "offset", "kafka.log.entry.offset", FT_INT64, BASE_DEC, NULL, 0, "Offset of the entry in the partition",
        HFILL } },
    { &hf_line, { "Line", "kafka.log.line", FT_STRING, BASE_NONE, NULL, 0, "Line of a text file", HFILL } },
    { &hf_checkpoint,
      { "Checkpoint", "kafka.log.checkpoint", FT_STRING, BASE_NONE, NULL, 0,
        "Line of a checkpoint file: an offset of a partition, or the first one of a leader epoch", HFILL } },
    { &hf_checkpoint_topic,
      { "topic", "kafka.log.checkpoint.topic", FT_STRING, BASE_NONE, NULL, 0, "Topic of the checkpoint", HFILL } },
    { &hf_checkpoint_partition,
      { "partition", "kafka.log.checkpoint.partition", FT_INT32, BASE_DEC, NULL, 0, "Partition of the checkpoint",
        HFILL } },
    { &hf_checkpoint_epoch,
      { "epoch", "kafka.log.checkpoint.epoch", FT_INT32, BASE_DEC, NULL, 0, "Leader epoch", HFILL } },
    { &hf_checkpoint_offset,
      { "offset", "kafka.log.checkpoint.offset", FT_INT64, BASE_DEC, NULL, 0,
        "Offset of the checkpoint, or at which the leader epoch begins", HFILL } },
    { &hf_property,
      { "Property", "kafka.log.property", FT_STRING, BASE_NONE, NULL, 0, "Line with a property", HFILL } },
    { &hf_property_name,
      { "name", "kafka.log.property.name", FT_STRING, BASE_NONE, NULL, 0, "Name of the property", HFILL } },
    { &hf_property_value,
      { "value", "kafka.log.property.value", FT_STRING, BASE_NONE, NULL, 0, "Value of the property", HFILL } },
};

static int *const trees[] = { &ett_entry };

/* ---------------------------------------------------------------------------------------------------------- indexes */

/* An entry of an index by offsets or by times. */
static void
show_entry(kafka_reader *r, proto_tree *tree, bool has_time, int64_t base_offset, unsigned number)
{
    open_item open = kafka_open_struct(r, tree, hf_entry, ett_entry);
    int64_t timestamp = has_time ? tvb_get_ntohi64(r->tvb, (int)r->offset) : 0;

    if (has_time)
        kafka_int64(r, open.tree, hf_entry_timestamp, KAFKA_NO_ROLE);
    int64_t offset = (int64_t)((uint64_t)MAX(base_offset, 0) + tvb_get_ntohl(r->tvb, (int)r->offset));
    kafka_int32(r, open.tree, hf_relative_offset, KAFKA_NO_ROLE);
    int32_t position = has_time ? 0 : tvb_get_ntohil(r->tvb, (int)r->offset);
    if (!has_time)
        kafka_int32(r, open.tree, hf_entry_position, KAFKA_NO_ROLE);
    if (base_offset >= 0)
        proto_item_set_generated(proto_tree_add_int64(open.tree, hf_entry_offset, r->tvb, (int)open.start, 0, offset));
    kafka_close_item(r, &open);
    if (!is_visible(tree))
        return;
    kafka_note_index(open.item, (int32_t)number);
    proto_item_set_text(open.item, "Entry[%u]: offset %" PRId64, number, offset);
    if (has_time) {
        char label[ITEM_LABEL_LENGTH];
        kafka_format_timestamp(label, (uint64_t)timestamp);
        proto_item_append_text(open.item, ", %s", label);
    } else
        proto_item_append_text(open.item, ", position %d", position);
}

/* An entry of the index of aborted transactions. */
static void
show_transaction(kafka_reader *r, proto_tree *tree, unsigned number)
{
    open_item open = kafka_open_struct(r, tree, hf_entry, ett_entry);
    int64_t producer = tvb_get_ntohi64(r->tvb, (int)r->offset + 2);
    int64_t first = tvb_get_ntohi64(r->tvb, (int)r->offset + 10);

    kafka_int16(r, open.tree, hf_kafka_content_version, KAFKA_NO_ROLE);
    kafka_read_message(r, open.tree, kafka_current_message(&kafka_aborted_txn), 0);
    kafka_close_item(r, &open);
    kafka_note_index(open.item, (int32_t)number);
    if (is_visible(tree))
        proto_item_set_text(open.item, "Entry[%u]: aborted transaction of producer %" PRId64 " from offset %" PRId64,
                            number, producer, first);
}

static int64_t
show_index(kafka_reader *r, proto_tree *tree, kafka_log_content content, int64_t base_offset)
{
    uint32_t count = left(r) / kafka_log_entry_size(content);

    for (unsigned i = 0; tree && i < count && !kafka_tree_is_crowded(tree); i++)
        if (content == KAFKA_LOG_TRANSACTION_INDEX)
            show_transaction(r, tree, i);
        else
            show_entry(r, tree, content == KAFKA_LOG_TIME_INDEX, base_offset, i);
    kafka_show_undecoded(r, tree, r->offset, r->end);
    return count;
}

/* --------------------------------------------------------------------------------------------------- producer state */

static int64_t
show_producers(kafka_reader *r, proto_tree *tree)
{
    int start = (int)r->offset, covered = start + CRC_OFFSET + 4, length = (int)r->end - covered;

    if (length < 4 || tvb_get_ntohis(r->tvb, start) != PRODUCERS_VERSION) {
        kafka_show_undecoded(r, tree, r->offset, r->end);
        return -1;
    }
    if (kafka_crc32c(tvb_get_ptr(r->tvb, covered, length), (unsigned)length) !=
        tvb_get_ntohl(r->tvb, start + CRC_OFFSET))
        kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset + CRC_OFFSET, 4, KAFKA_BAD_CRC,
                              "Bad CRC: the broker does not use this file");
    kafka_int16(r, tree, hf_kafka_content_version, KAFKA_NO_ROLE);
    kafka_read_message(r, tree, kafka_current_message(&kafka_producer_snapshot), PRODUCERS_VERSION);
    kafka_show_remaining(r, tree);
    return tvb_get_ntohil(r->tvb, covered);
}

/* ------------------------------------------------------------------------------------------------------------- text */

/* A word of a line, and where it lies. */
typedef struct {
    const char *text;
    int start;
    int length;
} word;

/* The text from `start` to `end`, without the spaces around it. */
static word
trimmed_word(const kafka_reader *r, int start, int end)
{
    while (start < end && tvb_get_uint8(r->tvb, start) == ' ')
        start++;
    while (start < end && tvb_get_uint8(r->tvb, end - 1) == ' ')
        end--;
    return (word){ (const char *)tvb_get_string_enc(r->pinfo->pool, r->tvb, start, end - start, ENC_UTF_8), start,
                   end - start };
}

/* Splits a line at a separator, which the last word may contain. */
static unsigned
split(const kafka_reader *r, int start, int length, const char *separators, word *words, unsigned most)
{
    unsigned count = 0;
    int end = start + length;

    while (start < end && count < most) {
        int at = start;
        while (at < end && (count + 1 == most || !strchr(separators, tvb_get_uint8(r->tvb, at))))
            at++;
        words[count++] = trimmed_word(r, start, at);
        start = at + 1;
        while (count > 1 && start < end && tvb_get_uint8(r->tvb, start) == ' ')
            start++;
    }
    return count;
}

static void
show_number(const kafka_reader *r, proto_tree *tree, int hf, const word *w)
{
    int64_t number;

    if (!ws_strtoi64(w->text, NULL, &number))
        kafka_show_undecoded(r, tree, (uint32_t)w->start, (uint32_t)(w->start + w->length));
    else if (proto_registrar_get_ftype((unsigned)hf) == FT_INT64)
        proto_tree_add_int64(tree, hf, r->tvb, w->start, w->length, number);
    else
        proto_tree_add_int(tree, hf, r->tvb, w->start, w->length, (int32_t)number);
}

/* "orders 0 140", or "3 140" for a leader epoch. */
static void
show_checkpoint(const kafka_reader *r, proto_tree *tree, int start, int length)
{
    word words[3];
    unsigned count = split(r, start, length, " ", words, array_length(words));
    proto_tree *subtree = proto_item_add_subtree(
        proto_tree_add_item(tree, hf_checkpoint, r->tvb, start, length, ENC_UTF_8), ett_entry);

    if (count == 3) {
        proto_tree_add_item(subtree, hf_checkpoint_topic, r->tvb, words[0].start, words[0].length, ENC_UTF_8);
        show_number(r, subtree, hf_checkpoint_partition, &words[1]);
        show_number(r, subtree, hf_checkpoint_offset, &words[2]);
    } else if (count == 2) {
        show_number(r, subtree, hf_checkpoint_epoch, &words[0]);
        show_number(r, subtree, hf_checkpoint_offset, &words[1]);
    }
}

/* "broker.id=0" or "version: 0" */
static void
show_property(const kafka_reader *r, proto_tree *tree, int start, int length)
{
    word words[2];
    unsigned count = split(r, start, length, "=:", words, array_length(words));
    proto_tree *subtree =
        proto_item_add_subtree(proto_tree_add_item(tree, hf_property, r->tvb, start, length, ENC_UTF_8), ett_entry);

    if (count < 2)
        return;
    proto_tree_add_item(subtree, hf_property_name, r->tvb, words[0].start, words[0].length, ENC_UTF_8);
    proto_tree_add_item(subtree, hf_property_value, r->tvb, words[1].start, words[1].length, ENC_UTF_8);
}

/* Two lines with numbers before the checkpoints; comments between properties. */
static int64_t
show_lines(kafka_reader *r, proto_tree *tree, bool has_checkpoints)
{
    int64_t count = 0;

    for (unsigned number = 0; left(r) > 0 && !kafka_tree_is_crowded(tree); number++) {
        int start = (int)r->offset, next;
        int length = kafka_line_length(r->tvb, start, (int)left(r), &next);
        int first = tvb_skip_wsp(r->tvb, start, length);
        bool is_entry =
            first < start + length && (has_checkpoints ? number >= 2 : tvb_get_uint8(r->tvb, first) != '#');
        count += is_entry;
        if (!is_entry || length > LONGEST_LINE)
            proto_tree_add_item(tree, hf_line, r->tvb, start, length, ENC_UTF_8);
        else if (has_checkpoints)
            show_checkpoint(r, tree, start, length);
        else
            show_property(r, tree, start, length);
        r->offset = (uint32_t)next;
    }
    kafka_show_undecoded(r, tree, r->offset, r->end);
    return count;
}

/* ------------------------------------------------------------------------------------------------------------------ */

int64_t
kafka_show_log_file(kafka_reader *r, proto_tree *tree, kafka_log_content content, int64_t base_offset)
{
    if (content >= KAFKA_LOG_CHECKPOINT &&
        tvb_strneql(r->tvb, (int)r->offset, KAFKA_LOG_BOM, strlen(KAFKA_LOG_BOM)) == 0)
        r->offset += (uint32_t)strlen(KAFKA_LOG_BOM);
    switch (content) {
    case KAFKA_LOG_OFFSET_INDEX:
    case KAFKA_LOG_TIME_INDEX:
    case KAFKA_LOG_TRANSACTION_INDEX:
        return show_index(r, tree, content, base_offset);
    case KAFKA_LOG_PRODUCERS:
        return show_producers(r, tree);
    case KAFKA_LOG_CHECKPOINT:
    case KAFKA_LOG_PROPERTIES:
        return show_lines(r, tree, content == KAFKA_LOG_CHECKPOINT);
    case KAFKA_LOG_JSON:
        if (kafka_call_subdissector("json", tvb_new_subset_remaining(r->tvb, (int)r->offset), r->pinfo, tree, NULL))
            return -1;
        /* FALL THROUGH */
    default:
        kafka_show_undecoded(r, tree, r->offset, r->end);
        return -1;
    }
}

void
kafka_register_log_files(void)
{
    kafka_adopt_fields(proto_kafka, fields, array_length(fields));
    proto_register_subtree_array(trees, array_length(trees));
}
