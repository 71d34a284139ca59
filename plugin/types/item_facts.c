/* item_facts.c
 * What an item's label says beyond its field and its value, as data for -z kafka,items
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "item_facts.h"

#include <epan/tap.h>

#include "wireshark/compat.h"

static int tap;

/* These are not packet data, because a deferred message is dissected with a copy of packet_info. */
static wmem_map_t *frame_facts;
static bool is_frame_tapped;

void
kafka_register_item_facts(void)
{
    tap = register_tap(KAFKA_ITEMS_TAP);
}

static kafka_pool_result
forget_frame(wmem_allocator_t *pool _U_, wmem_cb_event_t event _U_, void *data _U_)
{
    frame_facts = nullptr;
    is_frame_tapped = false;
    return false;
}

const kafka_item_facts *
kafka_facts_of(const proto_item *item)
{
    return frame_facts ? wmem_map_lookup(frame_facts, item) : nullptr;
}

kafka_item_facts *
kafka_add_item_facts(const proto_item *item)
{
    wmem_allocator_t *pool = PNODE_POOL(item);

    if (!frame_facts) {
        frame_facts = wmem_map_new(pool, g_direct_hash, g_direct_equal);
        wmem_register_callback(pool, forget_frame, nullptr);
    }

    kafka_item_facts *facts = wmem_map_lookup(frame_facts, item);
    if (!facts) {
        facts = wmem_new0(pool, kafka_item_facts);
        wmem_map_insert(frame_facts, item, facts);
    }
    return facts;
}

/* Wireshark drops all but the first 5,000 things that a frame passes to taps, so the tap "frame" would be too late. */
void
kafka_note_message(const proto_item *item, const char *title)
{
    if (!kafka_notes_facts(item))
        return;
    kafka_note_name(item, wmem_strdup(PNODE_POOL(item), title));
    if (!is_frame_tapped)
        tap_queue_packet(tap, PTREE_DATA(item)->pinfo, nullptr);
    is_frame_tapped = true;
}
