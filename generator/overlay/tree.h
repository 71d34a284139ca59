/* tree.h
 * Finds the schemas in a checkout of Kafka, in an unpacked jar, or in a plain folder
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_TREE_H
#define KAFKA_GEN_TREE_H

#include "model/diag.h"
#include "schema/source.h"

/** The files of a jar that may have the error codes. The list ends with NULL. */
extern const char *const tree_jar_files[];

/**
 * Returns the text of a regular file of at most `max_size` bytes, or NULL and the cause. A cause beside a text is a
 * warning. The caller frees both.
 */
typedef char *(*tree_reader)(const char *path, size_t max_size, char **cause);

/**
 * Returns the schemas and error codes as source_file*, for the caller to unref. Only fixed subfolders are read, because
 * a checkout also has schemas for tests. Whatever is left out, and a folder without schemas, is an error in `d`.
 */
GPtrArray *tree_read(diag *d, const char *folder, tree_reader read);

/** The internal topic whose records Kafka defines in the folder of this file, or NULL. */
const char *tree_topic_of(const source_file *file);

#endif
