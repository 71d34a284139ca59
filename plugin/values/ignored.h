/* ignored.h
 * Reports schemas in a capture that could not be learned
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_IGNORED_H
#define KAFKA_VALUES_IGNORED_H

#include <epan/packet.h>

/** On the first pass: records why schemas of this frame are ignored. `cause` is a static string; NULL: none are. */
void kafka_ignore_schemas(packet_info *pinfo, const char *cause);

/** On every pass: adds the expert info for such a frame, once. `tree` may be NULL. */
void kafka_show_ignored_schemas(proto_tree *tree, packet_info *pinfo, tvbuff_t *tvb);

#endif
