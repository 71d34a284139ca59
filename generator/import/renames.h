/* renames.h
 * renames.txt: a maintainer's decisions about names that the import cannot keep by itself
 *
 * The decisions hold for one import, which deletes the file. A later release could otherwise match an old line.
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_RENAMES_H
#define KAFKA_GEN_RENAMES_H

#include "model/diag.h"

typedef struct {
    const char *file; /* it need not exist */
    GPtrArray *lines;
} renames;

/** Reads the file in a folder of schemas. A line that is not understood is an error in `d`. */
renames *renames_read(diag *d, const char *schemas_dir);
void renames_free(renames *all);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(renames, renames_free)

/** The name that a line of this kind gives to a path, or NULL. It is empty for the kind "gone". */
const char *renames_find(const renames *all, const char *kind, const char *path);

/** The same, and the line then counts as used. */
const char *renames_use(const renames *all, const char *kind, const char *path);

/** Adds an error for each line that was not used. */
void renames_check_use(diag *d, const renames *all);

#endif
