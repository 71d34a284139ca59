/* log_packet.h
 * Packets of kafkashark-log: record batches and other parts of a broker's files
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOGS_LOG_PACKET_H
#define KAFKA_LOGS_LOG_PACKET_H

#include "types/reader.h"

/**
 * Passes the batches that fill the reader's buffer, and that were just shown, to the taps, and adds their total to
 * `tree` if it is wanted. `tree` and `topic` may be NULL.
 */
void kafka_report_logged_records(const kafka_reader *r, proto_tree *tree, const char *topic, int32_t partition);

/** Registers the fields and the dissector: see packet.h. */
void kafka_register_log_packet(void);

#endif
