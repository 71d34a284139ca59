/* relabel.c
 * A plugin that rewords all of Kafka's labels and changes the display format of each field, as a later release may
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <wireshark.h>

#include <epan/packet.h>
#include <epan/unit_strings.h>
#include <gmodule.h>

G_MODULE_EXPORT const char plugin_version[] = "1";
G_MODULE_EXPORT const int plugin_want_major = WIRESHARK_VERSION_MAJOR;
G_MODULE_EXPORT const int plugin_want_minor = WIRESHARK_VERSION_MINOR;

G_MODULE_EXPORT void plugin_register(void);

static const unit_name_string rounds = { " round", " rounds" };
static int proto_relabel;

static bool
is_integer(ftenum_t type)
{
    return type == FT_INT8 || type == FT_INT16 || type == FT_INT32 || type == FT_INT64 || type == FT_UINT8 ||
           type == FT_UINT16 || type == FT_UINT32 || type == FT_UINT64;
}

/* The names of errors and APIs are Kafka's own, and those of kafka.incomplete are values in filters. */
static bool
has_fixed_names(const char *field)
{
    return g_str_equal(field, "kafka.error") || g_str_has_suffix(field, ".api_key") ||
           g_str_equal(field, "kafka.incomplete");
}

static void
relabel_item(proto_item *item, field_info *field)
{
    header_field_info *info = (header_field_info *)(uintptr_t)field->hfinfo;

    if (is_integer(info->type) && g_str_has_prefix(info->abbrev, "kafka.") && !has_fixed_names(info->abbrev)) {
        info->display = BASE_DEC | BASE_UNIT_STRING;
        info->strings = &rounds;
        field->rep = nullptr;
    } else if (g_str_has_prefix(info->abbrev, "kafka")) {
        proto_item_set_text(item, "Reworded = nothing");
    }
}

static void
relabel(proto_node *item, void *data)
{
    if (PITEM_FINFO(item)) /* Since Wireshark 4.6, a node of an invisible tree may have no field. */
        relabel_item(item, PITEM_FINFO(item));
    proto_tree_children_foreach(item, relabel, data);
}

static int
dissect(tvbuff_t *tvb, packet_info *pinfo _U_, proto_tree *tree, void *data _U_)
{
    if (tree) {
        bool was_visible = proto_tree_set_visible(tree, true);
        proto_tree_children_foreach(tree, relabel, nullptr);
        proto_tree_set_visible(tree, was_visible);
    }
    return (int)tvb_captured_length(tvb);
}

static void
register_protocol(void)
{
    proto_relabel = proto_register_protocol("Relabel", "Relabel", "relabel");
}

static void
hand_off(void)
{
    register_postdissector(create_dissector_handle(dissect, proto_relabel));
}

void
plugin_register(void)
{
    static proto_plugin plugin = { register_protocol, hand_off };

    proto_register_plugin(&plugin);
}
