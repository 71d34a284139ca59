/* files.h
 * Finds the log segments below paths
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_LOG_FILES_H
#define KAFKA_LOG_FILES_H

#include <glib.h>
#include <glib/gstdio.h>
#include <stdint.h>

#include "logs/packet.h"

/** A file of a broker, maybe. */
typedef struct {
    char *path;
    bool is_segment;                    /* it was named, or has the name of one; else its content tells */
    char *topic;                        /* by the folder's name, or the content; NULL: not known */
    bool is_copy;                       /* its content names the partition, so its neighbours may be unrelated */
    int32_t partition;                  /* -1: not known */
    int64_t base_offset;                /* of the segment, by the file's name; -1: not known */
    kafka_log_content content;
    bool is_missed;                     /* not all of it could be read, and that was said */
} log_file;

/**
 * Adds a file, or the segments below a folder: those that are in use, or with `all` every file, so that deleted
 * segments, tiered copies and snapshots are found by their content. In the order of topics, partitions and offsets;
 * folders behind links come last. The file that `output` tells of is left out. False if something can't be read, which
 * is printed unless `is_quiet`; the rest is added.
 */
bool files_add(GPtrArray *files, const char *path, const GStatBuf *output, bool all, bool is_quiet);

/**
 * By path, so that the segments of a partition follow each other. If several paths lead to a file, only the first one
 * is kept.
 */
void files_sort(GPtrArray *files);

/**
 * The offset in the name of a broker's file: 00000000000000000042.log, 00000000000000000042-0000000001.checkpoint, and
 * 42_eHDj8IHAQIyC7iuOP3wuJw.index in its cache of tiered indexes. -1 for other names.
 */
int64_t file_number(const char *path);

/** The offset of the newest segment with records in the folder of a file; -1: none has an offset. */
int64_t file_newest(const log_file *f);

/** For the array. */
void log_file_free(void *file);

/** What a file or folder is known by, as Kafka renames those that it deletes. For the caller to free. */
char *file_identity(const GStatBuf *about);

#endif
