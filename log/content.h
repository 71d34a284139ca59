/* content.h
 * What a file is, by its content
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOG_CONTENT_H
#define KAFKA_LOG_CONTENT_H

#include "logs/packet.h"
#include "segment.h"

/**
 * Tells the files of a broker from each other, whatever their names are: segments, indexes, producer state,
 * checkpoints. KAFKA_LOG_CONTENTS for those of other programs, and for an index without entries.
 */
kafka_log_content content_of(segment *s);

/** Is the file named like one of a broker's text files, so that content_of() should recognize it? */
bool content_is_expected(const char *path);

/**
 * The next bytes for a packet of a file that has no records: all of it, or some entries of an index. False at the end;
 * the zeros of a preallocated index are no entries.
 */
bool content_next(segment *s, kafka_log_content content, uint32_t *length);

#endif
