/* gap_notes.c
 * Moves TCP's notes of missing segments to the end of the Info column
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "gap_notes.h"

#include "frame_parties.h"
#include "wireshark/referenced.h"

/* These are in the order in which packet-tcp.c leaves them. */
static const char *const notes[] = { "[TCP ACKed unseen segment] ", "[TCP Previous segment not captured] " };

void
kafka_move_gap_notes(packet_info *pinfo)
{
    if (!kafka_is_named(hf_kafka_frame_client) || !col_get_writable(pinfo->cinfo, COL_INFO))
        return;

    const char *info = col_get_text(pinfo->cinfo, COL_INFO);
    if (!info || *info != '[')
        return;

    const char *rest = info;
    for (unsigned i = 0; i < G_N_ELEMENTS(notes); i++)
        if (g_str_has_prefix(rest, notes[i]))
            rest += strlen(notes[i]);
    if (rest == info || !proto_is_frame_protocol(pinfo->layers, "kafka"))
        return;

    int notes_length = (int)(rest - info) - 1; /* without the last space */
    const char *moved = wmem_strdup_printf(pinfo->pool, "%s %.*s", rest, notes_length, info);
    col_clear_fence(pinfo->cinfo, COL_INFO);
    col_add_str(pinfo->cinfo, COL_INFO, moved);
    col_set_fence(pinfo->cinfo, COL_INFO);
}
