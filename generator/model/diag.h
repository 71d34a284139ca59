/* diag.h
 * Errors and warnings about schemas, collected until all files are read
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_DIAG_H
#define KAFKA_GEN_DIAG_H

#include <stdarg.h>
#include <glib.h>

/** A place in a file. `file` lives as long as the diag that made it (diag_file). */
typedef struct {
    const char *file;
    int line;                           /* from 1; 0: the file as a whole */
} place;

typedef struct diag diag;

diag *diag_new(void);
void diag_free(diag *d);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(diag, diag_free)

/** From now on every warning is an error. */
void diag_set_strict(diag *d);

/** A copy of a file's name that lives as long as `d`. */
const char *diag_file(diag *d, const char *file);

/**
 * Notes an error. `where` names the message and the struct ("FetchRequest.FetchTopic"), or is NULL for an error
 * about a file as a whole.
 */
void diag_error(diag *d, place at, const char *where, const char *format, ...) G_GNUC_PRINTF(4, 5);
void diag_verror(diag *d, place at, const char *where, const char *format, va_list arguments) G_GNUC_PRINTF(4, 0);

/** The same for what does not keep the code from being generated. */
void diag_warning(diag *d, place at, const char *where, const char *format, ...) G_GNUC_PRINTF(4, 5);

/** The number of errors, without warnings. */
unsigned diag_count(const diag *d);

/**
 * Writes errors and warnings to standard error, sorted by file and line:
 *     In FetchRequest.FetchTopic:
 *     schemas/rpc/FetchRequest.json:12: error: unknown type "int31"
 * The first line is written once for consecutive errors in one struct.
 */
void diag_print(const diag *d);

/** The same text, but of only the first `limit` problems, and their number if there are more. The caller frees it. */
char *diag_text(const diag *d, unsigned limit);

#endif
