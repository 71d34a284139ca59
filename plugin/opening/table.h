/* table.h
 * The openings of all TCP connections, by their endpoints
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_OPENING_TABLE_H
#define KAFKA_OPENING_TABLE_H

#include "record.h"

/*
 * Wireshark's conversations are not the key, because a carrier gives its payload another one, and because looking one
 * up for each segment of every other protocol would cost too much.
 */

/** Returns the record that was the newest with the packet's endpoints at its frame, or NULL. */
kafka_opening *kafka_find_opening(const packet_info *pinfo);

/** Adds an empty record. `earlier` is the result of kafka_find_opening(). */
kafka_opening *kafka_begin_opening(const packet_info *pinfo, kafka_opening *earlier);

/** To be called when a capture is closed. */
void kafka_clear_opening_table(void);

#endif
