/* tagged_fields.c
 * Reads the tagged fields that end a struct
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tagged_fields.h"

#include <wsutil/str_util.h>
#include <wsutil/utf8_entities.h>

#include "aliases.h"
#include "arrays.h"
#include "compact_tree.h"
#include "fields.h"
#include "item_facts.h"
#include "item_label.h"
#include "json_writer.h"
#include "lengths.h"
#include "number_items.h"
#include "text.h"
#include "tolerance.h"

#define MAX_CREDIBLE_TAGS 32   /* of a struct; a guess reads the header once for each API and version */
#define MAX_BROKEN_TAGS   1000 /* of a message; each has two expert infos */
#define LONGEST_LABEL     120  /* bytes of the label of a tagged field, and of the list of their names */

/* The tagged fields of a struct, while they are read. */
typedef struct {
    kafka_dissect_tagged dissect;
    int64_t previous_tag;
    proto_tree *struct_tree; /* in the compact tree, known fields are shown here, like any other; otherwise NULL */
    kafka_line names;        /* only for a visible tree */
} tagged_fields;

static const char *
within_limit(kafka_line *line)
{
    if (line->length > LONGEST_LABEL) {
        line->length = kafka_length_within(kafka_line_text(line), LONGEST_LABEL);
        kafka_append(line, UTF8_HORIZONTAL_ELLIPSIS);
    }
    return kafka_line_text(line);
}

/* Labels a tagged field as "Tag 0, ClusterId: value", and adds its name to the list. `content` is NULL if unknown. */
static void
label_field(tagged_fields *all, proto_item *field, uint32_t tag, uint32_t size, const proto_item *content)
{
    char shown[ITEM_LABEL_LENGTH];
    kafka_line label;

    label.length = 0;
    kafka_append_number(&label, "Tag ", tag);
    kafka_append(&all->names, all->names.length > 0 ? ", " : "");
    if (content) {
        const char *value;
        kafka_get_label(content, shown);
        const char *name = kafka_split_label(shown, false, &value);
        kafka_append(&all->names, name);
        kafka_append(&label, ", ");
        kafka_append(&label, name);
        if (G_UNLIKELY(kafka_current_wire_view)) {
            kafka_set_label(field, within_limit(&label));
            kafka_keep_wire_row(field);
        }
        if (value) {
            kafka_append(&label, ": ");
            kafka_append(&label, value);
        }
    } else {
        kafka_append_number(&all->names, "unknown tag ", tag);
        kafka_append_number(&label, ", unknown: ", size);
        kafka_append(&label, size == 1 ? " byte" : " bytes");
    }
    kafka_set_label(field, within_limit(&label));
}

int
kafka_misplaced_tag(kafka_reader *r, uint32_t tag)
{
    kafka_note_flaw(r, (kafka_flaw){ KAFKA_MISPLACED_TAG, 0, r->offset - 1, (int32_t)tag });
    return 0;
}

static G_GNUC_NO_INLINE void
check_unsorted_tag(kafka_reader *r, proto_item *item, uint32_t tag, int64_t previous)
{
    kafka_flaw flaw = { KAFKA_UNSORTED_TAG, 0, r->offset, (int32_t)tag };

    if (kafka_tolerates(r, flaw)) {
        kafka_show_tolerated(
            r, item ? proto_item_add_subtree(item, ett_kafka_tagged_field) : NULL, KAFKA_BAD_TAGGED_FIELD,
            "Tag %u after tag %" PRId64 ": tags must ascend, but Kafka reads them in any order", tag, previous);
        return;
    }
    kafka_note_flaw(r, flaw);
    COMPLAIN(r, item, KAFKA_BAD_TAGGED_FIELD, "Tag %u after tag %" PRId64 ": tags must ascend", tag, previous);
}

/* The reader has failed in a known tagged field. Returns whether it goes on, with the rest of that field left. */
static G_GNUC_NO_INLINE bool
survive_failure(kafka_reader *r, proto_tree *tree, int hf, uint32_t tag, uint32_t start, uint32_t size)
{
    if (r->checks.failure_hf == 0) /* a callback has stopped it */
        return false;
    if (!r->quiet)
        kafka_add_expert_info(tree, r->pinfo, r->tvb, r->offset, 0, KAFKA_BAD_TAGGED_FIELD,
                              "Tagged field %u (%s) of size %u %s", tag, kafka_name_of(hf), size,
                              r->failure == KAFKA_TRUNCATED ? "is too short for its content" : "cannot be decoded");

    bool may_skip = r->checks.main_reader == r && (!r->quiet || r->checks.is_tolerant);
    if (!may_skip || r->checks.broken_tags == MAX_BROKEN_TAGS)
        return false;
    r->checks.broken_tags++;
    kafka_note_flaw(r, (kafka_flaw){ KAFKA_BROKEN_TAG, hf, r->offset, (int32_t)size });
    r->failure = KAFKA_FINE;
    r->checks.failure_hf = 0;
    r->end = start + size;
    if (tree)
        kafka_show_undecoded(r, tree, r->offset, r->end);
    take(r, left(r));
    return true;
}

/* Shows the bytes from `start` to the reader's offset. */
static void
show_data(const kafka_reader *r, proto_tree *tree, uint32_t start)
{
    uint32_t length = r->offset - start;
    const proto_item *item = proto_tree_add_item(tree, hf_kafka_tag_data, r->tvb, (int)start, (int)length, ENC_NA);

    if (kafka_notes_facts(item) && isprint_utf8_string((const char *)kafka_bytes_at(r, start, (int32_t)length), length))
        kafka_note_form(item, KAFKA_IS_TEXT);
}

/* `tree` is the item of the tagged field, if the tree is visible. */
static void
tagged_field(kafka_reader *r, proto_tree *tree, tagged_fields *all)
{
    uint32_t tag, size, tag_length, size_length, start = r->offset, end = r->end;
    proto_item *item = NULL;

    if (!peek_uvarint(r, tree, hf_kafka_tag, &tag, &tag_length))
        return;
    if (tree) /* scripts for the built-in dissector expect a hexadecimal value */
        item =
            proto_tree_add_uint64_format_value(tree, hf_kafka_tag, r->tvb, (int)start, (int)tag_length, tag, "%u", tag);
    if (G_UNLIKELY(tag <= all->previous_tag)) {
        check_unsorted_tag(r, item, tag, all->previous_tag);
        if (r->failure != KAFKA_FINE)
            return;
    }
    r->offset += tag_length;
    all->previous_tag = tag;

    if (!peek_uvarint(r, tree, hf_kafka_tag_size, &size, &size_length))
        return;
    if (size > left(r) - size_length) {
        FAIL(r, tree, hf_kafka_tag_size, KAFKA_BAD_TAGGED_FIELD, "size %u exceeds remaining %s length %u", size,
             kafka_whole_name(r), left(r) - size_length);
        return;
    }
    if (tree)
        kafka_add_uint(tree, hf_kafka_tag_size, r->tvb, r->offset, size_length, size);
    r->offset += size_length;

    start = r->offset;
    r->end = start + size;
    proto_tree *content_tree = tree && all->struct_tree ? all->struct_tree : tree;
    const proto_item *before = is_visible(tree) ? content_tree->last_child : NULL;
    r->checks.open_tags++;
    int hf = all->dissect ? all->dissect(r, content_tree, tag) : 0;
    r->checks.open_tags--;

    bool known = hf != 0;
    if (!known)
        r->checks.unknown_tag_end = r->end;
    if (G_UNLIKELY(r->failure != KAFKA_FINE)) {
        if (survive_failure(r, tree, hf, tag, start, size))
            r->end = end;
        return;
    }
    if (before)
        label_field(all, tree, tag, size, known ? before->next : NULL);
    if (!known && kafka_json_of(r))
        kafka_write_json_tag(r->json, r, tag);
    if (G_UNLIKELY(known && left(r) > 0)) {
        kafka_note_flaw(r, (kafka_flaw){ KAFKA_PADDED_TAG, hf, r->offset, (int32_t)left(r) });
        COMPLAIN(r, item, KAFKA_BAD_TAGGED_FIELD, "%u of %u bytes of tagged field %u (%s) not decoded", left(r), size,
                 tag, kafka_name_of(hf));
        if (r->failure != KAFKA_FINE)
            return;
    }
    if (known && content_tree != tree && !item->first_child) /* nothing is wrong with its framing */
        proto_item_set_hidden(tree);
    if (left(r) > 0) {
        start = r->offset;
        take(r, left(r));
        if (tree)
            show_data(r, tree, start);
    } else {
        kafka_alias(tree, hf_kafka_tag_data, r->tvb,
                    &(kafka_value){ .offset = r->end - size, .length = (int32_t)size });
    }
    r->end = end;
}

static G_GNUC_NO_INLINE void
read_all(kafka_reader *r, proto_tree *struct_tree, open_item *open, kafka_dissect_tagged dissect, uint32_t count)
{
    tagged_fields all;

    r->checks.has_tags = true;
    all.dissect = dissect;
    all.previous_tag = -1;
    all.struct_tree = kafka_is_compact(struct_tree) ? struct_tree : NULL;
    all.names.length = 0;
    for (uint32_t i = 0; i < count && r->failure == KAFKA_FINE; i++) {
        open_item field = { .tree = kafka_tree_of_element(r, open) };
        if (field.tree && proto_field_is_referenced(field.tree, hf_kafka_tagged_field))
            field = kafka_open_struct(r, field.tree, hf_kafka_tagged_field, ett_kafka_tagged_field);
        tagged_field(r, field.tree, &all);
        kafka_close_item(r, &field);
    }
    kafka_close_item(r, open);
    if (all.names.length > 0) {
        kafka_line label;
        kafka_begin_line(&label, kafka_name_of(hf_kafka_tagged_fields));
        kafka_append_number(&label, ": ", count);
        kafka_append(&label, " (");
        kafka_append(&label, within_limit(&all.names));
        kafka_append(&label, ")");
        kafka_set_label(open->item, kafka_line_text(&label));
    }
}

void
kafka_read_tagged_fields(kafka_reader *r, proto_tree *tree, kafka_dissect_tagged tagged)
{
    uint32_t count, prefix;
    open_item open = { .start = r->offset, .tree = tree };

    if (!peek_uvarint(r, tree, hf_kafka_tagged_fields, &count, &prefix))
        return;
    if (count > left(r) - prefix) {
        FAIL(r, tree, hf_kafka_tagged_fields, KAFKA_BAD_TAGGED_FIELD, "%u tagged fields exceed remaining %s length %u",
             count, kafka_whole_name(r), left(r) - prefix);
        return;
    }
    if (count > MAX_CREDIBLE_TAGS && r->checks.limits_tags) {
        kafka_fail(r, KAFKA_BAD_TAGGED_FIELD);
        return;
    }
    r->offset += prefix;
    if (tree) {
        open.item = kafka_add_uint(tree, hf_kafka_tagged_fields, r->tvb, open.start, prefix, count);
        if (count > 0 && is_visible(tree))
            open.tree = proto_item_add_subtree(open.item, ett_kafka_tagged_fields);
        if (count > 0)
            kafka_add_uint(open.tree, hf_kafka_tagged_fields_count, r->tvb, open.start, prefix, count);
    }
    if (count > 0)
        read_all(r, tree, &open, tagged, count);
}
