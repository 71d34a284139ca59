/* tap.c
 * Passes message summaries to Wireshark's taps "kafka" and "kafka_eo" (Export Objects)
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "tap.h"

#include <epan/tap.h>
#include <wsutil/wslog.h>

#include "records/exported.h"
#include "wireshark/item_limit.h"

#define MOST_MESSAGES 4000 /* of a packet: Wireshark passes on 5000 from all protocols, and then complains */

kafka_message_listener *kafka_list_message;

static int tap = -1;

void
kafka_register_tap(void)
{
    tap = register_tap("kafka");
}

bool
kafka_is_tapped(void)
{
    return have_tap_listener(tap) || kafka_has_export_listener();
}

void
kafka_tap(packet_info *pinfo, const kafka_message_summary *message)
{
    if (message->ordinal == MOST_MESSAGES)
        ws_log(KAFKA_LOG_DOMAIN, LOG_LEVEL_WARNING,
               "Frame %u completes more than %u messages. Statistics and lists of records lack the further ones.",
               pinfo->num, MOST_MESSAGES);
    if (message->ordinal >= MOST_MESSAGES || (message->is_request && !message->exchange && !message->is_malformed))
        return;

    const void *copy = wmem_memdup(pinfo->pool, message, sizeof *message);
    if (have_tap_listener(tap))
        tap_queue_packet(tap, pinfo, copy);
    if (message->partitions && kafka_has_export_listener())
        tap_queue_packet(find_tap_id(KAFKA_EXPORT_TAP), pinfo, copy);
}
