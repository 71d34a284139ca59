/* tagged_fields.c
 * Reads the tagged fields that end a struct
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tagged_fields.h"

#include "aliases.h"
#include "arrays.h"
#include "fields.h"
#include "json_writer.h"
#include "lengths.h"

#define MAX_CREDIBLE_TAGS 32 /* of a struct; a guess reads the header once for each API and version */

static void
tagged_field(kafka_reader *r, proto_tree *tree, kafka_dissect_tagged tagged, int64_t *previous)
{
    uint32_t tag, size, tag_length, size_length, start = r->offset, end = r->end;
    proto_item *item = NULL;

    if (!peek_uvarint(r, tree, hf_kafka_tag, &tag, &tag_length))
        return;
    if (tree) /* scripts for the built-in dissector expect a hexadecimal value */
        item =
            proto_tree_add_uint64_format_value(tree, hf_kafka_tag, r->tvb, (int)start, (int)tag_length, tag, "%u", tag);
    r->offset += tag_length;
    if (tag <= *previous)
        COMPLAIN(r, item, KAFKA_BAD_TAGGED_FIELD, "Tag %u after tag %" PRId64 ": tags must ascend", tag, *previous);
    *previous = tag;

    if (!peek_uvarint(r, tree, hf_kafka_tag_size, &size, &size_length))
        return;
    if (size > left(r) - size_length) {
        FAIL(r, tree, hf_kafka_tag_size, KAFKA_BAD_TAGGED_FIELD, "size %u exceeds remaining message length %u", size,
             left(r) - size_length);
        return;
    }
    if (tree)
        proto_tree_add_uint(tree, hf_kafka_tag_size, r->tvb, (int)r->offset, (int)size_length, size);
    r->offset += size_length;

    r->end = r->offset + size;
    bool known = tagged && tagged(r, tree, tag);
    if (!known)
        r->unknown_tag_end = r->end;
    if (r->failure != KAFKA_FINE)
        return;
    if (!known && kafka_json_of(r))
        kafka_write_json_tag(r->json, r, tag);
    if (known && left(r) > 0)
        COMPLAIN(r, item, KAFKA_BAD_TAGGED_FIELD, "%u of %u bytes of tagged field %u not decoded", left(r), size, tag);
    if (left(r) > 0) {
        start = r->offset;
        take(r, left(r));
        if (tree)
            proto_tree_add_item(tree, hf_kafka_tag_data, r->tvb, (int)start, (int)(r->offset - start), ENC_NA);
    } else {
        kafka_alias(tree, hf_kafka_tag_data, r->tvb,
                    &(kafka_value){ .offset = r->end - size, .length = (int32_t)size });
    }
    r->end = end;
}

void
kafka_read_tagged_fields(kafka_reader *r, proto_tree *tree, kafka_dissect_tagged tagged)
{
    uint32_t count, prefix;
    open_item open = { .start = r->offset, .tree = tree };
    int64_t previous = -1;

    if (!peek_uvarint(r, tree, hf_kafka_tagged_fields, &count, &prefix))
        return;
    if (count > left(r) - prefix) {
        FAIL(r, tree, hf_kafka_tagged_fields, KAFKA_BAD_TAGGED_FIELD,
             "%u tagged fields exceed remaining message length %u", count, left(r) - prefix);
        return;
    }
    if (count > MAX_CREDIBLE_TAGS && r->limits_tags) {
        kafka_fail(r, KAFKA_BAD_TAGGED_FIELD);
        return;
    }
    r->offset += prefix;
    if (tree) {
        open.item = proto_tree_add_uint(tree, hf_kafka_tagged_fields, r->tvb, (int)open.start, (int)prefix, count);
        if (count > 0 && is_visible(tree))
            open.tree = proto_item_add_subtree(open.item, ett_kafka_tagged_fields);
        if (count > 0)
            proto_tree_add_uint(open.tree, hf_kafka_tagged_fields_count, r->tvb, (int)open.start, (int)prefix, count);
    }
    for (uint32_t i = 0; i < count && r->failure == KAFKA_FINE; i++) {
        open_item field = { .start = r->offset, .tree = kafka_tree_of_element(r, &open) };
        if (is_visible(field.tree))
            field.tree = proto_tree_add_subtree_format(field.tree, r->tvb, (int)r->offset, 0, ett_kafka_tagged_field,
                                                       &field.item, "tagged_field[%u]", i);
        tagged_field(r, field.tree, tagged, &previous);
        kafka_close_item(r, &field);
    }
    if (count > 0)
        kafka_close_item(r, &open);
}
