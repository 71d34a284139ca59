/* quorum_lines.c
 * The lines of the page that say who leads the KRaft quorum
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "quorum_lines.h"

#include "diagnosis/core/format.h"
#include "diagnosis/model/replication.h"

#define MAX_LINES 5
#define MAX_AGE   (10 * KAFKA_SECOND) /* a leader answers each node's Fetch twice a second, and names itself in it */

static void
append_line(GString *page, const kafka_quorum *quorum, const char *cluster)
{
    const kafka_voters *voters = kafka_voters_of(quorum);

    g_string_append_printf(page, "Controller quorum%s%s: node %d ", cluster ? " of cluster " : "",
                           cluster ? cluster : "", quorum->leader);
    if (quorum->resigned_epoch >= quorum->epoch)
        g_string_append_printf(page, "led in epoch %d and resigned; no successor is seen", quorum->epoch);
    else if (quorum->newest_epoch > quorum->epoch)
        g_string_append_printf(page, "led in epoch %d; no leader of epoch %d is seen", quorum->epoch,
                               quorum->newest_epoch);
    else if (quorum->confirmed.frame == 0)
        g_string_append_printf(page, "was elected in epoch %d, but is not seen to lead", quorum->epoch);
    else if (kafka_end_of_part(quorum->confirmed.frame).ns - quorum->confirmed.ns > MAX_AGE)
        g_string_append_printf(page, "was last seen to lead at %s, in epoch %d",
                               kafka_format_position(quorum->confirmed.ns).text, quorum->epoch);
    else
        g_string_append_printf(page, "leads in epoch %d", quorum->epoch);
    if (voters->count > 0)
        g_string_append(page, voters->count == 1 ? "; the only voter is " : "; the voters are ");
    for (unsigned i = 0; i < voters->count; i++)
        g_string_append_printf(page, i > 0 ? ", %d" : "%d", voters->ids[i]);
    g_string_append(page, ".\n");
}

void
kafka_append_quorum_lines(GString *page)
{
    unsigned count = 0, shown = 0;

    for (const kafka_quorum *quorum = kafka_first_quorum(); quorum; quorum = kafka_table_next(quorum))
        if (quorum->epoch > 0)
            count++;
    for (const kafka_quorum *quorum = kafka_first_quorum(); quorum; quorum = kafka_table_next(quorum)) {
        const kafka_cluster *cluster = kafka_key_of(quorum)->first;
        if (quorum->epoch > 0 && shown < MAX_LINES) {
            append_line(page, quorum, count > 1 ? cluster->id : NULL);
            shown++;
        }
    }
    if (count > MAX_LINES)
        g_string_append_printf(page, "Not shown: the controller quorums of %u more clusters.\n", count - MAX_LINES);
}
