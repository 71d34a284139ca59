/* protobuf_value.c
 * Shows a key or value in Protobuf, in the same way for every reader of the tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "protobuf_value.h"

#include <epan/exceptions.h>

#include "compression/budget.h"
#include "protobuf_items.h"
#include "protobuf_json.h"
#include "report.h"
#include "wireshark/private_tree.h"

static bool
has_named_field(kafka_protobuf_message message)
{
    kafka_protobuf_field field;

    while (kafka_next_protobuf_field(&message, &field))
        if (field.name)
            return true;
    return false;
}

static bool
has_untyped_field(kafka_protobuf_message message)
{
    kafka_protobuf_field field;

    while (kafka_next_protobuf_field(&message, &field))
        if (field.type == KAFKA_PB_UNKNOWN || (field.message.type_name && has_untyped_field(field.message)))
            return true;
    return false;
}

bool
kafka_needs_protobuf_dissector(tvbuff_t *tvb, const kafka_protobuf_source *source)
{
    return !kafka_current_report || !source->declared ||
           has_untyped_field(kafka_open_protobuf(tvb, NULL, source->declared));
}

static void
add_json(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, kafka_protobuf_message message, int hf)
{
    size_t *budget = &kafka_budget_of(pinfo)->bytes;

    if (tvb_captured_length(tvb) > *budget || !kafka_protobuf_fits(message, true))
        return;

    wmem_strbuf_t *json = wmem_strbuf_new(pinfo->pool, "");
    kafka_append_protobuf(json, message);
    *budget -= MIN(wmem_strbuf_get_len(json), *budget);
    proto_item_set_hidden(
        proto_tree_add_string(tree, hf, tvb, 0, (int)tvb_captured_length(tvb), wmem_strbuf_get_str(json)));
}

static void
show_message(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, kafka_protobuf_message message, int hf_json)
{
    kafka_check_protobuf(tvb, pinfo, tree, message);
    if (kafka_current_report || (!message.declared && !has_named_field(message)))
        return;
    if (hf_json > 0)
        add_json(tvb, pinfo, tree, message, hf_json);
    if (kafka_protobuf_items_are_wanted(tree)) {
        proto_item_set_hidden(kafka_protobuf_item(tree));
        kafka_add_protobuf_items(tvb, pinfo, tree, message);
    }
}

/* Only the dissector's items have the types of the search path, and an invisible tree lacks those items. */
static void
show_by_search_path(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const kafka_protobuf_source *source,
                    int hf_json)
{
    epan_dissect_t *scratch = kafka_new_private_tree(pinfo);

    TRY
    {
        kafka_call_protobuf(tvb, pinfo, scratch->tree, source);
        show_message(tvb, pinfo, tree, kafka_open_protobuf(tvb, scratch->tree, source->declared), hf_json);
    }
    FINALLY
    {
        kafka_free_private_tree(scratch);
    }
    ENDTRY;
}

void
kafka_show_protobuf(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const kafka_protobuf_source *source,
                    int hf_json)
{
    bool uses_search_path = source->argument && !source->is_other_version;
    kafka_protobuf_message message = kafka_open_protobuf(tvb, uses_search_path ? tree : NULL, source->declared);
    bool is_filtered = !is_visible(tree) && (hf_json > 0 || kafka_protobuf_items_are_wanted(tree));

    if (uses_search_path && is_filtered && has_untyped_field(message))
        show_by_search_path(tvb, pinfo, tree, source, hf_json);
    else
        show_message(tvb, pinfo, tree, message, hf_json);
}
