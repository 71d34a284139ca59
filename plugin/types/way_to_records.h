/* way_to_records.h
 * Brings the first record into sight in the compact tree of the window
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_TYPES_WAY_TO_RECORDS_H
#define KAFKA_TYPES_WAY_TO_RECORDS_H

#include <epan/packet.h>

/**
 * The details pane has some twenty lines, and the first record should be among them. So on the way to it, adjacent
 * values share a collapsed line, and a list of one has no line. Returns whether there are records below `node`.
 */
bool kafka_shorten_way_to_records(proto_node *node);

#endif
