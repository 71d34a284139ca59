/* other_protocols.h
 * Other protocols on the ports of Kafka
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_STREAM_OTHER_PROTOCOLS_H
#define KAFKA_STREAM_OTHER_PROTOCOLS_H

#include "conversation/connection.h"

/**
 * Is this direction of the connection a text protocol: HTTP, SSH, Redis? Decided by
 * its first bytes, which would be an impossible size. `sequence` is TCP's, of `tvb`.
 */
bool kafka_is_text_protocol(kafka_direction *direction, tvbuff_t *tvb, packet_info *pinfo, uint32_t sequence);

#endif
