/* info_marks.c
 * Where each part of an Info text begins, and what it says
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "info_marks.h"

#include <wsutil/utf8_entities.h>

void
kafka_cut_marks(wmem_array_t *marks, const kafka_line *line)
{
    size_t ellipsis = line->length - strlen(UTF8_HORIZONTAL_ELLIPSIS);

    for (unsigned count = wmem_array_get_count(marks); count > 0; count--) {
        kafka_info_mark *mark = wmem_array_index(marks, count - 1);
        if (mark->start <= ellipsis) {
            mark->kind = KAFKA_MARK_CUT;
            return;
        }
        mark->start = line->length;
    }
}
