/* value_dissectors.c
 * Decides whether and how another dissector gets the key or the value of a record
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "value_dissectors.h"

#include <epan/exceptions.h>
#include <epan/prefs.h>
#include <epan/proto_data.h>

#include "builtin.h"
#include "expert.h"
#include "internals.h"
#include "item_limit.h"
#include "output.h"
#include "passes.h"
#include "scripts.h"
#include "side_tree.h"
#include "subdissector.h"

#define USAGE_KEY     UINT32_C(0xffffff20) /* key of the packet data */
/* Filters see this multiple of kafka_subdissector_limit(). That is 64 MB by default, and a Fetch has up to 50 MiB. */
#define FILTER_FACTOR (KAFKA_USES_INTERNALS ? 32 : 1)

typedef struct {
    size_t bytes;
    bool is_past_limit, has_noted_expert_infos;
    bool knows_references, has_other_references;
} usage;

static usage *
usage_of(packet_info *pinfo)
{
    usage *used = p_get_proto_data(pinfo->pool, pinfo, proto_kafkashark, USAGE_KEY);

    if (!used)
        p_add_proto_data(pinfo->pool, pinfo, proto_kafkashark, USAGE_KEY, used = wmem_new0(pinfo->pool, usage));
    return used;
}

size_t
kafka_value_bytes(packet_info *pinfo)
{
    return usage_of(pinfo)->bytes;
}

bool
kafka_check_value_bytes(packet_info *pinfo, proto_tree *tree, tvbuff_t *tvb, uint32_t offset, size_t bytes)
{
    uint64_t limit = (uint64_t)kafka_subdissector_limit() * FILTER_FACTOR;

    if (bytes > limit && !usage_of(pinfo)->is_past_limit) {
        usage_of(pinfo)->is_past_limit = true;
        kafka_add_loss(tree, pinfo, tvb, offset,
                       wmem_strdup_printf(pinfo->pool,
                                          "Filters on the fields of other dissectors, such as JSON, see only the first "
                                          "%g MB of this frame's keys and values" KAFKA_RECORDS_REMEDY,
                                          (double)limit / 1e6));
    }
    return bytes <= limit;
}

static bool
is_marked(int hf)
{
    return hf >= 0 && proto_registrar_get_nth((unsigned)hf)->ref_type != HF_REF_TYPE_NONE;
}

/* These have no tap, and is_referenced() knows all their protocols, unless a script extends them. */
static bool
is_self_contained(dissector_handle_t handle)
{
    static const char *const names[] = { "json", "protobuf", "msgpack", "cbor", NULL };
    const char *name = dissector_handle_get_dissector_name(handle);

    return name && g_strv_contains(names, name) && !kafka_dissects_with_lua();
}

/* Could a filter, a column or -e name a field that the dissector adds? Most dissectors may call any other. */
static bool
is_referenced(dissector_handle_t handle, usage *used)
{
    static usage of_only_pass; /* which marks the same fields for each frame */
    usage *known = kafka_is_only_pass ? &of_only_pass : used;

    if (is_marked(dissector_handle_get_protocol_index(handle)) || is_marked(hf_text_only))
        return true;
    if (is_self_contained(handle)) /* JSON shows what it cannot parse as lines of text */
        return is_marked(proto_get_id_by_filter_name("protobuf_json")) ||
               is_marked(proto_get_id_by_filter_name("data-text-lines"));
    if (!known->knows_references)
        known->has_other_references = kafka_refers_to_other_protocols();
    known->knows_references = true;
    return known->has_other_references;
}

static bool
wants_expert_infos(void)
{
    return kafka_expert_infos_are_tapped() || kafka_all_expert_infos_are_referenced();
}

static bool
wants_layers(const proto_tree *tree)
{
    return !PTREE_DATA(tree)->fake_protocols || is_marked(proto_registrar_get_id_byname("frame.protocols"));
}

static void
add_too_large(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree)
{
    kafka_warn_once(KAFKA_MISSING_VALUE_FIELDS, pinfo);
    kafka_add_loss(tree, pinfo, tvb, 0,
                   "This key or value is too large for its dissector, so its fields are not shown and filters miss "
                   "them" KAFKA_RECORDS_REMEDY);
}

static void
call_for_fields(dissector_handle_t handle, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const char *data)
{
    volatile unsigned copies = prefs.gui_max_tree_items;

    TRY
    {
        copies = kafka_call_with_side_tree(handle, tvb, tree, data);
    }
    CATCH_BOUNDS_AND_DISSECTOR_ERRORS
    {
        if (EXCEPT_CODE == DissectorError)
            add_too_large(tvb, pinfo, tree);
        else
            copies = 0;
    }
    ENDTRY;
    PTREE_DATA(tree)->count += MIN(copies, prefs.gui_max_tree_items / 4); /* the rest of the record needs room */
}

static void
note_expert_infos(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, usage *used)
{
    if (!used->has_noted_expert_infos && wants_expert_infos()) {
        kafka_warn_once(KAFKA_MISSING_EXPERT_INFOS, pinfo);
        kafka_add_expert_info(tree, pinfo, tvb, 0, 0, KAFKA_TOO_MANY_ITEMS, KAFKA_NOT_SHOWN,
                              "expert infos of the dissectors of keys and values");
    }
    used->has_noted_expert_infos = true;
}

bool
kafka_call_for_value(dissector_handle_t handle, tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, const char *data,
                     bool is_valid)
{
    if (!handle || !tree)
        return false;

    usage *used = usage_of(pinfo);
    size_t length = tvb_captured_length(tvb);
    bool is_visible = PTREE_DATA(tree)->visible;
    bool is_wanted = is_visible || is_referenced(handle, used) || wants_expert_infos() || wants_layers(tree);
    if (length > kafka_subdissector_limit()) {
        if (is_wanted || kafka_expert_infos_are_wanted(tree))
            add_too_large(tvb, pinfo, tree);
        return false;
    }
    used->bytes += length;
    if (!is_wanted)
        return true;

    bool saves_memory = KAFKA_USES_INTERNALS && used->bytes > kafka_subdissector_limit() / 8 && !is_visible &&
                        is_self_contained(handle) && !wants_expert_infos() && !wants_layers(tree);
    if (!saves_memory && kafka_take_subdissector_room(pinfo, length))
        return kafka_call_handle(handle, tvb, pinfo, tree, data, is_valid);

    if (is_visible) {
        kafka_warn_of_unprinted(KAFKA_MISSING_DETAILS, pinfo);
        kafka_add_expert_info(tree, pinfo, tvb, 0, 0, KAFKA_TOO_MANY_ITEMS, KAFKA_ONLY_FOR_FILTERS,
                              "the fields of this key or value");
    } else {
        note_expert_infos(tvb, pinfo, tree, used);
    }

    bool is_private = is_visible && PTREE_DATA(tree)->pinfo != pinfo;
    if (is_private || !kafka_has_field_readers(tree) || !is_referenced(handle, used))
        return true;
    if (kafka_check_value_bytes(pinfo, tree, tvb, 0, used->bytes) && KAFKA_USES_INTERNALS)
        call_for_fields(handle, tvb, pinfo, tree, data);
    else
        kafka_warn_once(KAFKA_MISSING_VALUE_FIELDS, pinfo);
    return true;
}
