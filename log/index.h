/* index.h
 * Compares an index with its log
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOG_INDEX_H
#define KAFKA_LOG_INDEX_H

#include "history.h"
#include "output.h"

/** The log of an index, read as far as the index was. */
typedef struct index_log index_log;

/**
 * Opens the log of an index: the file beside it that has its name, or, if it has no such name, the only segment in the
 * folder; that one tells the index's base offset, too. NULL if there is none. `only` keeps the path of the only segment
 * for other indexes in the folder: NULL before the first one, empty if there is none; for the caller to free.
 */
index_log *index_open_log(log_file *index, char **only);
void index_close_log(index_log *log);

/** Adds the entries in a part of an offset index that do not match the batches at their position. Parts in order. */
void index_compare(index_log *log, segment *index, const part *p, GArray *findings);

#endif
