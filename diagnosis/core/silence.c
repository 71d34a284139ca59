/* silence.c
 * Whether a live capture has been silent after the current frame
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "silence.h"

#include <wiretap/wtap.h>

#include "wireshark/needs.h"

#define BEFORE_SILENCE "kafkashark: silence follows"

static bool precedes_silence;

void
kafka_note_silence(const packet_info *pinfo)
{
    char *comment;

    precedes_silence = false;
    if (!kafka_statistic_needs(KAFKA_NEEDS_LIVE_LINES) || !pinfo->rec->block)
        return;
    if (wtap_block_get_nth_string_option_value(pinfo->rec->block, OPT_COMMENT, 0, &comment) == WTAP_OPTTYPE_SUCCESS)
        precedes_silence = strcmp(comment, BEFORE_SILENCE) == 0;
}

bool
kafka_precedes_silence(void)
{
    return precedes_silence;
}
