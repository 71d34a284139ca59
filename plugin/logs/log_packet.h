/* log_packet.h
 * Packets of kafkashark-log: record batches and other parts of a broker's files
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOGS_LOG_PACKET_H
#define KAFKA_LOGS_LOG_PACKET_H

#include "types/reader.h"

/** Passes the batches that fill the reader's buffer, and that were just shown, to the taps. `topic` may be NULL. */
void kafka_tap_logged_records(const kafka_reader *r, const char *topic, int32_t partition);

/** Registers the fields and the dissector: see packet.h. */
void kafka_register_log_packet(void);

#endif
