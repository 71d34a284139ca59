/* output.h
 * A folder of generated files
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_OUTPUT_H
#define KAFKA_GEN_OUTPUT_H

#include "writer.h"

/**
 * Writes a file, and creates its folder if need be. A file that has this text already keeps its time stamp;
 * *written tells which it was. False with `error` set if that fails.
 */
bool write_file(const char *path, const char *text, bool *written, GError **error);

/** Files to be written into one folder. */
typedef struct output output;

output *output_new(const char *folder);
void output_free(output *o);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(output, output_free)

/** Adds a file with the text of `w`, and takes `w`. `name` is relative to the folder, and unique. */
void output_add(output *o, const char *name, writer *w);

/** The names of all files so far, sorted; the array is for the caller to free, the names are not. */
GPtrArray *output_names(const output *o);

/**
 * Makes the folder hold these files: writes those that are new or differ, and
 * removes files that carry `mark` in their first line but are not among them.
 * Other files are left alone. False with `error` set if a file or folder can't
 * be read, written or removed.
 */
bool output_write(const output *o, const char *mark, GError **error);

#endif
