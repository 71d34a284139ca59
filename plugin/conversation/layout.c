/* layout.c
 * Finds the records fields of a message by its schemas
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "layout.h"

#include <epan/exceptions.h>

bool
kafka_walk_to_records(kafka_reader *r, tvbuff_t *tvb, packet_info *pinfo, const kafka_layout *layout, kafka_walk *walk)
{
    volatile bool needs_more = false;

    kafka_reader_init(r, tvb, pinfo);
    r->quiet = true;
    r->offset = KAFKA_SIZE_LENGTH;
    r->checks.walk = walk;
    walk->depth = 0;
    walk->jumped = 0;
    TRY
    {
        kafka_read_layout(r, layout);
    }
    CATCH_BOUNDS_ERRORS
    {
        needs_more = true;
    }
    ENDTRY;
    return needs_more;
}
