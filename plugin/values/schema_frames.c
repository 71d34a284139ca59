/* schema_frames.c
 * The frames with schemas that an export keeps with records
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "schema_frames.h"

#include "store.h"
#include "wireshark/dependencies.h"

#define MAX_FRAMES 2000 /* they form a chain, which Wireshark follows recursively */

static uint32_t last_frame;
static unsigned frame_count;

size_t
kafka_schema_room(void)
{
    return kafka_schemas_memory(KAFKA_SCHEMAS_OF_CAPTURE)->left;
}

void
kafka_note_schema_frame(packet_info *pinfo, size_t room)
{
    if (room == kafka_schema_room() || pinfo->num <= last_frame || frame_count == MAX_FRAMES)
        return;
    kafka_depend_on_schemas(pinfo);
    last_frame = pinfo->num;
    frame_count++;
}

void
kafka_depend_on_schemas(packet_info *pinfo)
{
    kafka_depend_on(pinfo, last_frame);
}

void
kafka_forget_schema_frames(void)
{
    last_frame = frame_count = 0;
}
