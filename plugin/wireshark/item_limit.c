/* item_limit.c
 * Wireshark's limit for the number of items in a tree
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "item_limit.h"

#include <epan/exceptions.h>
#include <epan/prefs.h>
#include <epan/proto_data.h>
#include <epan/show_exception.h>
#include <wsutil/wslog.h>

#include "builtin.h"

#define ITEMS_OF_MESSAGE 1000 /* more than a message adds outside of arrays and records */
#define RECORD_ITEMS_KEY UINT32_C(0xffffff00) /* key of the packet data: the number of items in records fields */

void
kafka_warn_of_item_limit(const packet_info *pinfo)
{
    static bool has_warned;

    if (has_warned)
        return;
    has_warned = true;
    ws_log(KAFKA_LOG_DOMAIN, LOG_LEVEL_WARNING,
           "Frame %u has too many items: some records or array elements are left out of filters and output, possibly "
           "in later frames too. Raise the limit, for example with -o gui.max_tree_items:%" PRIu64,
           pinfo->num, MIN((uint64_t)prefs.gui_max_tree_items * 10, INT32_MAX));
}

static bool
exceeds(const proto_tree *tree, unsigned limit)
{
    if (G_LIKELY(!tree || PTREE_DATA(tree)->count <= limit))
        return false;
    kafka_warn_of_item_limit(PTREE_DATA(tree)->pinfo);
    return true;
}

static unsigned
limit_of_batches(void)
{
    return prefs.gui_max_tree_items / 20 * 19;
}

bool
kafka_tree_is_crowded(const proto_tree *tree)
{
    return exceeds(tree, prefs.gui_max_tree_items / 10 * 9);
}

bool
kafka_tree_has_room_for_batch(const proto_tree *tree)
{
    return !exceeds(tree, limit_of_batches());
}

bool
kafka_tree_is_full(const proto_tree *tree)
{
    return exceeds(tree, MAX(prefs.gui_max_tree_items, ITEMS_OF_MESSAGE) - ITEMS_OF_MESSAGE);
}

static void
count_apart(tree_data_t *data, void (*add_records)(void *context), void *context)
{
    packet_info *pinfo = data->pinfo;
    const unsigned others = data->count;
    const unsigned earlier = GPOINTER_TO_UINT(p_get_proto_data(pinfo->pool, pinfo, proto_kafkashark, RECORD_ITEMS_KEY));

    data->count = MIN(others + earlier, limit_of_batches() + 1); /* leaves room to say that records are missing */
    TRY {
        add_records(context);
    }
    FINALLY {
        /* Wireshark resets the count when it throws at the limit, which another dissector can reach. */
        unsigned records = data->count >= others ? MAX(data->count - others, earlier) : limit_of_batches();
        p_set_proto_data(pinfo->pool, pinfo, proto_kafkashark, RECORD_ITEMS_KEY, GUINT_TO_POINTER(records));
        data->count = others;
    }
    ENDTRY;
}

void
kafka_add_record_items(proto_tree *tree, void (*add_records)(void *context), void *context)
{
    if (tree)
        count_apart(PTREE_DATA(tree), add_records, context);
    else
        add_records(context);
}

void
kafka_show_exception(tvbuff_t *tvb, packet_info *pinfo, proto_tree *tree, unsigned long code, const char *message)
{
    show_exception(tvb, pinfo, kafka_tree_is_full(tree) ? NULL : tree, code, message);
}
