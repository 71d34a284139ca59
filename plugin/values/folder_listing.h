/* folder_listing.h
 * Lists the schema files in a folder and its subfolders
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_VALUES_FOLDER_LISTING_H
#define KAFKA_VALUES_FOLDER_LISTING_H

#include <glib.h>

#define KAFKA_INDEX_FILE "index.json"

/** The schema folder or one of its subfolders. */
typedef struct kafka_directory kafka_directory;
struct kafka_directory {
    const kafka_directory *parent;
    char *path;       /* relative to the schema folder, with a final slash; "" for the folder itself */
    GPtrArray *files; /* names, without the index; shorter ones first, so that IDs ascend */
    bool has_index;
};

typedef struct {
    const char *folder;
    GPtrArray *directories; /* of kafka_directory; parents come first */
    GChecksum *state;       /* of the folder's path, and the names, sizes and times of its files */
    GString *errors;        /* a line for each of the first errors, each after a newline */
    unsigned error_count;
} kafka_listing;

kafka_listing kafka_list_schema_folder(const char *folder);
void kafka_free_listing(kafka_listing *listing);

/** Adds an error about a file to the listing. */
void kafka_listing_error(kafka_listing *listing, const char *file, const char *format, ...) G_GNUC_PRINTF(3, 4);

/**
 * The extension of a schema file in lower case (".avsc", ".proto", ".json"), "" if the name is only a number, or NULL
 * for other files. `stem` is set to the length of the name before it. A final ".txt", which editors add, is ignored.
 */
const char *kafka_schema_extension(const char *name, size_t *stem);

#endif
