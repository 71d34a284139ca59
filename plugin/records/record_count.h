/* record_count.h
 * Tells in advance how many records will be dissected, by the headers of their batches
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_RECORDS_RECORD_COUNT_H
#define KAFKA_RECORDS_RECORD_COUNT_H

#include "types/reader.h"

#define KAFKA_SHORTEST_RECORD 7 /* bytes */

/** Counts a records field. A compressed message of format 0 or 1 does not say how many it holds, and counts as one. */
uint64_t kafka_expect_records(const kafka_reader *r, uint32_t offset, uint32_t end);

/** Counts the records fields from `offset` on in the message that `r` is reading. This never throws. */
uint64_t kafka_expect_later_records(const kafka_reader *r, uint32_t offset);

#endif
