/* dependencies.c
 * The frames that an export must keep with a frame
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "dependencies.h"

#include "compat.h"

void
kafka_depend_on(packet_info *pinfo, uint32_t frame)
{
    if (frame != 0 && frame != pinfo->num)
        kafka_depend_on_frame(pinfo, frame);
}
