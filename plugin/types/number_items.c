/* number_items.c
 * Adds numbers, strings and times, with their labels if the tree is printed as text
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "number_items.h"

#include <epan/unit_strings.h>

#include "compact_tree.h"
#include "item_label.h"
#include "labels.h"
#include "line.h"

/* The compact tree takes an item with a label for one that says more than its value. Large packets save the memory. */
static bool
is_printed(proto_item *item)
{
    return is_visible(item) && !kafka_has_compact_tree && kafka_omitted_items < KAFKA_OMITS_DETAILS;
}

void
kafka_label_number(proto_item *item, int64_t number)
{
    if (!is_printed(item))
        return;

    const header_field_info *field = PITEM_FINFO(item)->hfinfo;
    bool has_unit = field->display == (BASE_DEC | BASE_UNIT_STRING);
    const char *name = field->strings ? kafka_name_of_number(field, number) : NULL;
    if (field->bitmask || !(name || has_unit || (field->display == BASE_DEC && !field->strings)))
        return;

    kafka_line label;
    kafka_begin_line(&label, field->name);
    kafka_append(&label, ": ");
    if (name) {
        kafka_append(&label, name);
        kafka_append(&label, " (");
    }
    kafka_append_digits(&label, number);
    if (name)
        kafka_append(&label, ")");
    if (has_unit)
        kafka_append(&label, unit_name_string_get_value64((uint64_t)number, (const unit_name_string *)field->strings));
    if (label.length < ITEM_LABEL_LENGTH)
        kafka_copy_label(item, kafka_line_text(&label), label.length);
}

proto_item *
kafka_add_string(proto_tree *tree, int hf, tvbuff_t *tvb, uint32_t start, uint32_t length, const char *text)
{
    proto_item *item = proto_tree_add_string(tree, kafka_counted_field(hf), tvb, (int)start, (int)length, text);

    kafka_restore_field(item, hf);
    if (!kafka_prints_text || !is_printed(item) || PITEM_FINFO(item)->hfinfo->display != BASE_NONE)
        return item;

    kafka_line label;
    kafka_begin_line(&label, PITEM_FINFO(item)->hfinfo->name);
    kafka_append(&label, ": ");
    kafka_append(&label, text);
    if (label.length < ITEM_LABEL_LENGTH - 1 && kafka_is_printable(label.text, label.length))
        kafka_copy_label(item, kafka_line_text(&label), label.length);
    return item;
}

proto_item *
kafka_add_time(proto_tree *tree, int hf, tvbuff_t *tvb, uint32_t start, int64_t ms, kafka_time_text *label)
{
    nstime_t when = kafka_time_of(ms);
    proto_item *item = proto_tree_add_time(tree, hf, tvb, (int)start, 0, &when);

    if (!kafka_prints_text || !is_printed(item))
        return item;
    if (!kafka_update_time_text(label, ms)) {
        kafka_fill_label(PITEM_FINFO(item), label->text);
        kafka_keep_time_text(label, ms);
    }
    kafka_copy_label(item, label->text, strlen(label->text));
    return item;
}
