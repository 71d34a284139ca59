/* records.c
 * Records fields: batches and messages of all formats
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "records.h"

#include <wsutil/pint.h>

#include "batch_json.h"
#include "detail.h"
#include "embedded/topic_dissectors.h"
#include "exported.h"
#include "headers.h"
#include "message_set.h"
#include "messages.h"
#include "observer.h"
#include "record_batch.h"
#include "types/fields.h"
#include "types/item_facts.h"
#include "types/lengths.h"
#include "types/omissions.h"
#include "types/record_lengths.h"
#include "types/summary.h"
#include "types/walk.h"
#include "types/wire_view.h"
#include "values/registry.h"
#include "values/values.h"
#include "wireshark/needs.h"
#include "wireshark/referenced.h"
#include "wireshark/registrar.h"

/* All formats begin with: offset (int64), length of what follows it (int32), 4 bytes that differ, magic (int8). */
#define UP_TO_MAGIC (KAFKA_MAGIC_OFFSET + 1)

static int hf_omitted = -1;
static int hf_partial = -1;
static int hf_truncated = -1;           /* the built-in dissector's name */

static int ett_partial = -1;
static int ett_records = -1;

/* The truncated batch at the end. `length` is its complete length; 0 if that is truncated, too. */
static void
show_partial(kafka_reader *r, proto_tree *tree, int8_t magic, uint64_t length)
{
    uint32_t start = r->offset;
    proto_item *item = proto_tree_add_item(tree, hf_partial, r->tvb, (int)start, (int)left(r), ENC_NA);
    proto_tree *subtree = proto_item_add_subtree(item, ett_partial);

    if (is_visible(tree))
        proto_item_append_text(item, length > 0 ? ": %u of %" PRIu64 " bytes" : ": length %u",
                               kafka_wire_length(r->tvb, start, r->end), length);
    if (kafka_notes_facts(item))
        kafka_note_text(item, wmem_strdup_printf(r->pinfo->pool, length > 0 ? "%u of %" PRIu64 " bytes" : "length %u",
                                                 kafka_wire_length(r->tvb, start, r->end), length));
    if (kafka_wants_hidden(tree, hf_truncated))
        proto_item_set_hidden(proto_tree_add_item(subtree, hf_truncated, r->tvb, (int)start, (int)left(r), ENC_NA));
    if (!r->quiet)                      /* not decompressed to its end */
        kafka_mark_item(item, r->pinfo, KAFKA_PARTIAL_BATCH, "Continues beyond the end of the records");
    if (kafka_is_in_json_header(r))
        wmem_strbuf_append(kafka_begin_json_member(r->json, "partial"), "true");
    if (magic == KAFKA_BATCH_FORMAT)
        kafka_show_cut_batch(r, subtree);
    else if (magic == 0 || magic == 1)
        kafka_show_cut_message(r, subtree);
    else
        kafka_show_record_data(r, subtree, start, r->end);
    r->offset = r->end;
}

/* Dissects the batch or message at the reader's offset; false if the start of the next one is unknown. */
static bool
show_batch(kafka_reader *r, proto_tree *tree, bool opens_records, const kafka_wrapper *wrapper,
           kafka_compressed_set *set)
{
    uint32_t end = r->end;

    if (left(r) < UP_TO_MAGIC) {
        show_partial(r, tree, -1, 0);
        return false;
    }

    int32_t length = tvb_get_ntohil(r->tvb, (int)r->offset + KAFKA_BATCH_LENGTH_OFFSET);
    int8_t magic = (int8_t)tvb_get_uint8(r->tvb, (int)r->offset + KAFKA_MAGIC_OFFSET);
    int32_t smallest = magic == KAFKA_BATCH_FORMAT ? KAFKA_BATCH_MIN_LENGTH : KAFKA_MESSAGE_MIN_LENGTH;
    if (length < smallest) {
        kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_BAD_BATCH_LENGTH,
                              "Invalid length %d of a batch or message of format %d (minimum: %d)", length, magic,
                              smallest);
        kafka_export_gap(r->pinfo);
        return false;
    }
    if ((uint32_t)length > kafka_wire_length(r->tvb, r->offset, end) - KAFKA_BATCH_OVERHEAD) {
        show_partial(r, tree, magic, (uint64_t)KAFKA_BATCH_OVERHEAD + (uint32_t)length);
        return false;
    }

    r->end = r->offset + kafka_kept_length(r->tvb, r->offset, KAFKA_BATCH_OVERHEAD + (uint32_t)length);
    bool is_abridged = kafka_headers_only || left(r) < KAFKA_BATCH_OVERHEAD + (uint32_t)length;
    if ((magic == 0 || magic == 1) && is_abridged)
        kafka_show_cut_message(r, tree);
    else if (magic == 0 || magic == 1)
        kafka_show_message(r, tree, opens_records, wrapper, set);
    else if (magic == KAFKA_BATCH_FORMAT && !wrapper) {
        if (kafka_show_record_batch(r, tree, opens_records, is_abridged) && r->checks.sound_end == r->offset)
            r->checks.sound_end = r->end;
    } else {
        kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_UNKNOWN_MAGIC,
                              "Unexpected message format %d%s", magic, wrapper ? " inside a compressed message" : "");
        kafka_export_gap(r->pinfo);
        kafka_show_record_data(r, tree, r->offset, r->end);
    }
    r->offset = r->end;
    r->end = end;
    return true;
}

typedef struct {
    kafka_reader *reader;
    bool opens_records;
    const kafka_wrapper *wrapper;       /* the message that contained them, or NULL */
} batches;

/* Dissects all batches or messages from the reader's offset. */
static void
show_batches(proto_tree *tree, void *context)
{
    const batches *all = (const batches *)context;
    kafka_reader *r = all->reader;
    const kafka_wrapper *wrapper = all->wrapper;
    kafka_json_writer *json = wrapper ? NULL : kafka_json_of_batches(r);

    while (left(r) > 0) {
        bool is_batch = !kafka_holds(r, UP_TO_MAGIC) || r->data[r->offset + KAFKA_MAGIC_OFFSET] == KAFKA_BATCH_FORMAT;
        if (!kafka_admit_record(r, tree, is_batch)) {
            if (!kafka_omit_records(r, tree, show_batches, context))
                kafka_export_gap(r->pinfo);
            return;
        }
        kafka_compressed_set set = { .is_open = false };
        if (json)
            kafka_begin_json_batch(json);
        bool has_next = show_batch(r, tree, all->opens_records, wrapper, &set);
        if (set.is_open)
            show_batches(set.tree, &(batches){ &set.reader, all->opens_records, &set.wrapper });
        if (json)
            kafka_end_json_batch(json);
        if (!has_next)
            break;
        if (set.is_compressed && (!set.is_open || set.is_cut))
            kafka_export_gap(r->pinfo);
        if (set.is_open)
            r->assigned_offset = set.is_cut ? KAFKA_NO_OFFSET : set.reader.assigned_offset;
        else if (set.is_compressed)
            r->assigned_offset = KAFKA_NO_OFFSET;       /* nobody knows how many there are */
        else if (r->is_produced && r->assigned_offset >= 0 && r->assigned_offset < INT64_MAX)
            r->assigned_offset++;       /* that was a message; a request has one record batch a partition at most */
    }
    kafka_show_record_data(r, tree, r->offset, r->end);
}

/* Does anything refer to the records in batches, or to what is in them? */
static bool
is_content_wanted(proto_tree *tree)
{
    return kafka_fields_are_referenced(tree, proto_kafka_records) || kafka_topic_dissectors_are_wanted(tree) ||
           kafka_values_are_wanted(tree);
}

bool
kafka_records_are_wanted(proto_tree *tree)
{
    return kafka_fields_are_referenced(tree, proto_kafka_batches) || is_content_wanted(tree);
}

/*
 * Do the batches, and the records in them, have to be dissected? Without a tree only to collect expert infos, to export
 * the records, and to learn the schemas that a registry keeps.
 */
static bool
is_looked_into(const kafka_reader *r, proto_tree *tree, bool *opens_records)
{
    *opens_records = !tree ? kafka_expert_infos_are_listed() || kafka_has_schemas(r)
                           : is_visible(tree) || is_content_wanted(tree) || kafka_expert_infos_are_wanted(tree) ||
                                 kafka_has_schemas(r);
    *opens_records = *opens_records || kafka_collects_records(r);

    bool shows_batches = *opens_records || kafka_fields_are_referenced(tree, proto_kafka_batches);
    *opens_records = *opens_records && !kafka_headers_only;
    return shows_batches;
}

/* Returns the offset after the first batches whose records were all read without a fault. */
static uint32_t
show_content(const kafka_reader *r, proto_tree *tree, uint32_t offset, uint32_t length, kafka_record_count count)
{
    bool opens_records;

    if (!is_looked_into(r, tree, &opens_records))
        return offset;
    if (opens_records && r->topic)
        kafka_set_decode_as_topic(r->pinfo, r->topic);
    kafka_reader inside = kafka_reader_inside(r, r->tvb, offset, offset + length, NULL, NULL);
    inside.checks.sound_end = offset;
    kafka_add_record_items(&inside, tree, count, show_batches, &(batches){ &inside, opens_records, NULL });
    return inside.checks.sound_end;
}

/* The same while the message is written as JSON. */
static void
write_content(kafka_reader *r, proto_tree *tree, const kafka_value *value)
{
    kafka_json_writer *json = r->json;

    if (value->length == NULL_LENGTH) {
        kafka_write_json_null(json, value->hf);
        return;
    }

    unsigned depth = kafka_open_json_batches(json, value->hf);
    json->lacks_records |= value->length < value->number || (kafka_headers_only && value->length > 0);
    if (value->length > 0)
        r->checks.sound_end = show_content(r, tree, value->offset, (uint32_t)value->length, KAFKA_COUNT_MESSAGE);
    kafka_close_json(json, depth);
    kafka_attach_json(r);
}

void
kafka_show_records(const kafka_reader *r, proto_tree *tree, uint32_t offset, uint32_t length)
{
    kafka_begin_export(r);
    show_content(r, tree, offset, length, KAFKA_COUNT_FIELD);
}

/* The length of a records field counts omitted bytes, too. */
static bool
peek_wire_length(kafka_reader *r, proto_tree *tree, int hf, int32_t *length, uint32_t *prefix)
{
    uint32_t end = r->end;

    r->end = r->offset + kafka_wire_length(r->tvb, r->offset, end);
    if (!kafka_peek_length(r, tree, hf, usual_length(r), KAFKA_BAD_BYTES_LENGTH, length, prefix))
        return false;
    r->end = end;
    return true;
}

static void
report_records(kafka_reader *r, proto_tree *tree, kafka_role role, const kafka_value *value)
{
    uint32_t length = (uint32_t)MAX(value->length, 0);

    if (r->summary && !kafka_hides_batches(r->tvb, value->offset + length)) {
        int64_t markers;
        int64_t count = kafka_count_records(r, value->offset, length, &markers);
        kafka_summarize_records(r->summary, count, markers);
    }
    kafka_report_role(r, tree, role, value);
}

static void
records(kafka_reader *r, proto_tree *tree, int hf, kafka_role role, bool nullable)
{
    uint32_t start = r->offset, prefix;
    int32_t length;

    if (!peek_wire_length(r, tree, hf, &length, &prefix))
        return;
    if (r->checks.walk && length > 0 && start + prefix > r->checks.walk->records_offset) {
        r->checks.walk->records_offset = start + prefix;
        r->checks.walk->records_length = (uint32_t)length;
        kafka_fail(r, KAFKA_TRUNCATED); /* ends the trial */
        return;
    }

    uint32_t on_wire = (uint32_t)MAX(length, 0);
    uint32_t whole = MAX(kafka_kept_length(r->tvb, start, prefix + on_wire), prefix), kept = whole - prefix;
    kafka_value value = { start + prefix, length < 0 ? length : (int32_t)kept, on_wire, NULL, hf };
    proto_tree *subtree = NULL;
    if (tree) {
        value.item = proto_tree_add_item(tree, hf, r->tvb, (int)start, (int)MIN(whole, r->captured - start), ENC_NA);
        subtree = proto_item_add_subtree(value.item, ett_records);
        kafka_show_length(r, subtree, usual_length(r), start, prefix, length);
        if (length == NULL_LENGTH) {
            proto_item_append_text(value.item, ": null");
            kafka_note_form(value.item, KAFKA_IS_NULL);
        }
        if (G_UNLIKELY(kafka_current_wire_view))
            kafka_set_wire_type(value.item,
                                (kafka_wire_type){ .name = "records", .form = KAFKA_WIRE_RECORDS, .length = length });
        if (kept < on_wire)
            proto_item_set_generated(proto_tree_add_uint(subtree, hf_omitted, r->tvb, (int)start, 0, on_wire - kept));
    }
    if (role == KAFKA_RECORDS && !r->is_produced && !r->quiet && kafka_lacks_first_batch(r, start + prefix, on_wire))
        kafka_mark_no_whole_batch(r, value.item, on_wire);
    if (length > 0 && !r->quiet)
        kafka_begin_export(r);          /* before the role is reported, which gives the list to the partition */
    if (role == KAFKA_RECORDS && r->observer && kept > 0)
        r->observer->on_records(r->observer->context, r, start + prefix, kept);
    if (role == KAFKA_RECORDS && whole > r->captured - start)
        report_records(r, NULL, role, &value);          /* the batches with a captured header count */
    if (kafka_json_of(r) && !kafka_statistic_needs(KAFKA_NEEDS_OUTLINES))
        write_content(r, subtree, &value);
    else if (kept > 0 && !r->quiet)
        r->checks.sound_end = show_content(r, subtree, start + prefix, kept, KAFKA_COUNT_MESSAGE);
    take(r, whole);                     /* throws only now, so that batches are shown as far as they were captured */
    if (length == NULL_LENGTH)
        kafka_check_null(r, value.item, hf, nullable);
    report_records(r, tree, role, &value);
}

void
kafka_records(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    records(r, tree, hf, role, false);
}

void
kafka_nullable_records(kafka_reader *r, proto_tree *tree, int hf, kafka_role role)
{
    records(r, tree, hf, role, true);
}

static hf_register_info fields[] = {
    { &hf_omitted,
      { "Bytes omitted", "kafka.records.omitted", FT_UINT32, BASE_DEC, NULL, 0,
        "Bytes of this records field that were skipped or not captured", HFILL } },
    { &hf_partial,
      { "Partial batch", "kafka.records.partial", FT_NONE, BASE_NONE, NULL, 0,
        "Incomplete last batch: brokers cut off at the maximum fetch size", HFILL } },
    { &hf_truncated,
      { "Truncated content", "kafka.truncated_content", FT_BYTES, BASE_NONE, NULL, 0,
        "Alias of kafka.records.partial", HFILL } },
};

static int *const trees[] = { &ett_partial, &ett_records };

int
kafka_protocol_of(const kafka_message *message)
{
    if (message == &kafka_record_batch || message == &kafka_message_set_wrapper)
        return proto_kafka_batches;
    return message->is_stored ? proto_kafka_records : proto_kafka;
}

void
kafka_register_records(void)
{
    const int in_records_too[] = {
        hf_kafka_length, hf_kafka_compact_length, hf_kafka_struct_marker, hf_kafka_tagged_fields,
        hf_kafka_tagged_fields_count, hf_kafka_tag, hf_kafka_tag_size, hf_kafka_tag_data, hf_kafka_undecoded,
        hf_kafka_tagged_field, hf_kafka_string_length, hf_kafka_compact_string_length,
    };

    kafka_adopt_fields(proto_kafka_batches, fields, array_length(fields));
    for (unsigned i = 0; i < array_length(in_records_too); i++)
        kafka_share_field(proto_kafka_records, in_records_too[i]);
    proto_register_subtree_array(trees, array_length(trees));
    kafka_register_record_parts();
    kafka_register_record_lengths();
    kafka_register_record_batch();
    kafka_register_message_set();
}

void
kafka_expand_records(void)
{
    tree_expanded_set(ett_records, true);
    tree_expanded_set(*kafka_record_batch.ett, true);
    tree_expanded_set(ett_kafka_decompressed, true);
}
