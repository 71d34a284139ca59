/* writer.h
 * Text with indentation
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#ifndef KAFKA_GEN_WRITER_H
#define KAFKA_GEN_WRITER_H

#include <glib.h>

#define WRITER_WIDTH 120                /* columns that a wrapped line keeps to */

/** Text to which lines are appended. */
typedef struct writer writer;

writer *writer_new(void);
void writer_free(writer *w);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(writer, writer_free)

/** The text so far; belongs to `w`. */
const char *writer_text(const writer *w);

/** Indents the following lines by four more or four fewer spaces. */
void writer_indent(writer *w);
void writer_outdent(writer *w);

/** A line, indented and without trailing blanks. The format's text may have several lines; each is indented. */
void writer_line(writer *w, const char *format, ...) G_GNUC_PRINTF(2, 3);
void writer_blank(writer *w);

/**
 * `head`, the items with ", " between them, and `tail`. Breaks the line between
 * items where it would be longer than WRITER_WIDTH; the next one begins below
 * the first item, or with one more step of indentation if an item would not fit
 * there. `items` ends with NULL.
 */
void writer_list(writer *w, const char *head, const char *const *items, const char *tail);

/** `text` as a C string literal with its quotes, for the caller to free. */
char *writer_quote(const char *text);

/** `text` as a JSON string with its quotes, for the caller to free. */
char *writer_json_string(const char *text);

#endif
