/* record_times.h
 * The timestamps of the records within a batch
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOG_RECORD_TIMES_H
#define KAFKA_LOG_RECORD_TIMES_H

#include "segment.h"

/**
 * Does the batch have a record from `from_ms` to `until_ms`, both inclusive? This reads and decompresses the batch,
 * because its header has no lower bound of the times. Of a damaged batch, the records before the damage count. The
 * result is true if the batch is too large to be searched, or is no longer in the file.
 */
bool record_times_reach(segment *s, const batch *b, int64_t from_ms, int64_t until_ms);

#endif
