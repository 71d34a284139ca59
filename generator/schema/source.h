/* source.h
 * Reads the schema files of a folder
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_SOURCE_H
#define KAFKA_GEN_SOURCE_H

#include <glib.h>

/** The largest of Kafka's schemas has 10 kB, and a checkout has some 300 of them. */
#define SOURCE_MAX_SIZE (1024 * 1024)
#define SOURCE_MAX_TOTAL_SIZE (16 * SOURCE_MAX_SIZE)

typedef struct {
    char *name;                         /* relative to the folder or the jar's root: rpc/FetchRequest.json */
    char *text;                         /* as in the file, and a NUL */
    gsize length;                       /* without that NUL */
} source_file;

/** An empty array of source_file*, for the caller to unref. */
GPtrArray *source_files_new(void);
/** Takes `name` and `text`. */
void source_add_file(GPtrArray *files, char *name, char *text, gsize length);
/** In strcmp order of their names. */
void source_sort_files(GPtrArray *files);

/** Like g_file_get_contents, but a pipe, a device or a folder is an error. */
bool source_read_file(const char *path, char **text, gsize *length, GError **error);

/**
 * All *.json of a folder and the folders in it, in strcmp order of their names.
 * Of source_file*, for the caller to unref. NULL and `error` if something can't be read or is a link to a folder.
 */
GPtrArray *source_read_folder(const char *folder, GError **error);

/** Replaces each byte of a comment with a space. Lines stay where they are. */
void source_blank_comments(char *text, gsize length);

#endif
