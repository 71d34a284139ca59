/* internals.c
 * The switch for all uses of Wireshark's internals that could crash after a change in Wireshark
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "internals.h"

#include <wsutil/wslog.h>

#include "item_limit.h"

void
kafka_warn_of_missing_feature(const char *feature)
{
    static GSList *logged;

    if (g_slist_find(logged, feature))
        return;
    logged = g_slist_prepend(logged, (void *)feature);
    ws_log(KAFKA_LOG_DOMAIN, LOG_LEVEL_WARNING,
           "This build leaves out %s, because it does not use the internals of Wireshark %d.%d", feature,
           WIRESHARK_VERSION_MAJOR, WIRESHARK_VERSION_MINOR);
}
