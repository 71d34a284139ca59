/* dependencies.h
 * The frames that an export must keep with a frame
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_WIRESHARK_DEPENDENCIES_H
#define KAFKA_WIRESHARK_DEPENDENCIES_H

#include <epan/packet.h>

/**
 * Says that the frame of `pinfo` needs an earlier `frame`, and so all that this one needs. Call it on the first pass;
 * later calls do no harm. It ignores 0 and the frame itself, and does nothing in a single pass.
 */
void kafka_depend_on(packet_info *pinfo, uint32_t frame);

#endif
