/* wrapped_records.h
 * Counts the records in compressed messages of the formats whose headers have no count
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_SUMMARY_WRAPPED_RECORDS_H
#define KAFKA_SUMMARY_WRAPPED_RECORDS_H

#include "message_summary.h"

/*
 * In message formats 0 and 1, and in Kafka 0.7, a compressed message is a wrapper around further messages. It is
 * decompressed when someone asks for the count, so that the count does not depend on whether a tree shows the records.
 */

/** Adds a wrapper to `records`. It begins at `offset` in the reader's bytes, and has `length` bytes on the wire. */
void kafka_add_wrapper(kafka_record_counts *records, const kafka_reader *r, uint32_t offset, uint32_t length,
                       bool is_legacy);

/** Returns the number of records in the wrappers. It logs a warning, once, if some of them cannot be counted. */
int64_t kafka_wrapped_records(kafka_record_counts *records, packet_info *pinfo);

#endif
