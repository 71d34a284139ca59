/* item_limit.c
 * Wireshark's limit for the number of items in a tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "item_limit.h"

#include <epan/prefs.h>
#include <epan/show_exception.h>
#include <wsutil/wslog.h>

#define ITEMS_OF_MESSAGE 1000 /* more than a message adds outside of arrays and records */

void
kafka_warn_once(kafka_missing what, const packet_info *pinfo)
{
    static const char *const texts[] = {
        [KAFKA_MISSING_FIELDS] = "some records or array elements are left out of filters and output",
        [KAFKA_MISSING_VALUE_FIELDS] =
            "the fields within some keys and values (such as JSON members) are left out of filters and output",
        [KAFKA_MISSING_RECORDS] = "some records are not printed, although filters and -e see them",
        [KAFKA_MISSING_DETAILS] = "some details of records are not printed, although filters and -e see them",
        [KAFKA_MISSING_EXPERT_INFOS] = "the dissectors of some keys and values add no expert infos",
    };
    static bool has_warned[G_N_ELEMENTS(texts)];

    if (has_warned[what])
        return;
    has_warned[what] = true;
    ws_log(KAFKA_LOG_DOMAIN, LOG_LEVEL_WARNING,
           "Frame %u has too many items: %s. This may apply to later frames too. Raise the limit, for example with "
           "-o gui.max_tree_items:%" PRIu64 ", which can take gigabytes of memory. The command \"kafkashark records\" "
           "lists all records with much less.",
           pinfo->num, texts[what], MIN((uint64_t)prefs.gui_max_tree_items * 10, INT32_MAX));
}

static bool
exceeds(const proto_tree *tree, unsigned limit)
{
    if (G_LIKELY(!tree || PTREE_DATA(tree)->count <= limit))
        return false;
    kafka_warn_once(KAFKA_MISSING_FIELDS, PTREE_DATA(tree)->pinfo);
    return true;
}

bool
kafka_tree_is_crowded(const proto_tree *tree)
{
    return exceeds(tree, prefs.gui_max_tree_items / 10 * 9);
}

bool
kafka_tree_is_nearly_full(const proto_tree *tree)
{
    return exceeds(tree, prefs.gui_max_tree_items / 20 * 19);
}

bool
kafka_tree_is_full(const proto_tree *tree)
{
    return exceeds(tree, MAX(prefs.gui_max_tree_items, ITEMS_OF_MESSAGE) - ITEMS_OF_MESSAGE);
}

void
kafka_show_exception(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, unsigned long code, const char *message)
{
    show_exception(tvb, pinfo, kafka_tree_is_full(tree) ? NULL : tree, code, message);
}
