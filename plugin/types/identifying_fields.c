/* identifying_fields.c
 * Chooses the field that a line with a summary stands for
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "identifying_fields.h"

#include "compact_items.h"
#include "fields.h"
#include "selectable_lines.h"
#include "wireshark/private_tree.h"

static GHashTable *summarized; /* the set of the current frame's items that a summary shows; NULL: there are none */

void
kafka_note_summarized(proto_item *item)
{
    if (!kafka_has_selectable_lines(item))
        return;
    if (!summarized)
        summarized = g_hash_table_new(g_direct_hash, g_direct_equal);
    g_hash_table_add(summarized, item);
}

void
kafka_forget_summarized(void)
{
    g_clear_pointer(&summarized, g_hash_table_unref);
}

/*
 * Searches the values of a struct, also those that share a line, but not the structs below it. `name` and `among` each
 * restrict the search unless they are NULL.
 */
static proto_node *
find_value(proto_node *parent, const char *name, GHashTable *among)
{
    for (proto_node *node = visible_from(parent->first_child); node; node = visible_from(node->next)) {
        field_kind kind = kind_of(node);
        if (kind != NUMBER && kind != TEXT && kind != ARRAY)
            continue;

        bool is_wanted = (!name || kafka_item_is(node, name)) && (!among || g_hash_table_contains(among, node));
        if (is_wanted && !kafka_says_nothing(node))
            return node;
        if (kind != ARRAY && node->finfo->tree_type != ett_kafka_folded)
            continue;

        proto_node *below = find_value(node, name, among);
        if (below)
            return below;
    }
    return NULL;
}

/* A produced record has no offset unless the response was captured. */
static proto_node *
field_of_record(proto_node *record)
{
    static const char *const names[] = { "kafka.record.offset", "kafka.record.key.text", "kafka.record.value.text" };
    proto_node *field = NULL;

    for (unsigned i = 0; !field && i < array_length(names); i++)
        field = find_value(record, names[i], NULL);
    return field;
}

static bool
is_produced(const proto_node *batch)
{
    for (const proto_node *node = batch; node->finfo; node = node->parent)
        if (kafka_item_is(node, "kafka.produce_request"))
            return true;
    return false;
}

static proto_node *
first_record(proto_node *parent)
{
    proto_node *record = NULL;

    for (proto_node *node = visible_from(parent->first_child); node && !record; node = visible_from(node->next))
        record = kafka_item_is(node, "kafka.record") ? node : first_record(node);
    return record;
}

/* The line of a produced batch has the offset that the broker has assigned, whereas the producer has sent 0. */
static proto_node *
field_of_batch(proto_node *batch)
{
    if (!is_produced(batch))
        return find_value(batch, "kafka.record_batch.base_offset", NULL);

    proto_node *record = first_record(batch);
    if (record) {
        proto_node *offset = find_value(record, "kafka.record.offset", NULL);
        proto_node *delta = find_value(record, "kafka.record.offset_delta", NULL);
        if (offset && delta && fvalue_get_sinteger(KAFKA_VALUE_OF(delta->finfo)) == 0)
            return offset;
    }
    return find_value(batch, "kafka.record_batch.records_count", NULL);
}

static proto_node *
topic_or_partition(proto_node *node)
{
    proto_node *field = find_value(node, "kafka.topic_name", summarized);

    if (!field && find_value(node, "kafka.topic_id", summarized)) /* a summary has the name in place of the ID */
        field = find_value(node, "kafka.topic_name", NULL);
    if (!field)
        field = find_value(node, "kafka.partition_id", summarized);
    return field;
}

proto_node *
kafka_identifying_field(proto_node *node)
{
    const char *label = node->finfo->rep ? node->finfo->rep->representation : "";
    size_t name_length = strcspn(label, ":");

    if (label[name_length] == '\0') /* it has no summary */
        return NULL;
    if (kafka_item_is(node, "kafka.record_batch"))
        return field_of_batch(node);

    bool is_element = name_length > 0 && label[name_length - 1] == ']';
    proto_node *field = field_of_record(node);
    if (field || !summarized)
        return field;
    field = topic_or_partition(node);
    if (!field && is_element)
        field = find_value(node, NULL, summarized);
    return field;
}
